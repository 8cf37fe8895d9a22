import { readFileSync, statSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { defined } from '../../api/defined.ts';
import { readVariable } from '../../api/environment.mjs';
import { ConflictError } from '../../client/errors.ts';
import { localHome, type LocalHome } from '../../client/local/home.ts';
import type { Moved } from '../../client/moved/move-record.ts';
import { judgeVariables } from '../../domain/move/judge-move.ts';
import { hostedHome } from '../../domain/move/move-scripts.ts';
import { knownVariables, lastingVariables, mergeVariables, saveLasting, saveVariables, type Variables } from '../local/saved-variables.ts';
import { isInstalled } from '../service/service-manager.ts';
import { refuseObstacles } from './refuse-move.ts';

/** @throws ConflictError if the shell names another store than the installation's, which a move would then take or replace */
export function requireOwnStore(home: LocalHome): void {
  if (home.store === localHome({ ...knownVariables(home), SLIPWAY_HOME: home.root }).store) return;
  const next = ['unset SLIPWAY_STORE, then run the command again'];
  throw new ConflictError({ what: "SLIPWAY_STORE names another store than this installation's", unchanged: 'nothing was changed', next });
}

/** Saves the worker's variables that the shell has changed. The host gets them from this computer at each `up`. */
export function saveShellVariables(home: LocalHome): void {
  requireOwnStore(home);
  const known = knownVariables(home);
  const wanted = mergeVariables(known, process.env);
  if (isDeepStrictEqual(lastingVariables(known), lastingVariables(wanted))) return;
  refuseObstacles(judgeVariables(movingOf(wanted)));
  if (isInstalled(home)) saveVariables(home, mergeVariables(known, { ...process.env, PATH: known['PATH'] }), known);
  else saveLasting(home, known, wanted);
}

/** Returns this computer's directory for backups. With a bucket, it has those from before. */
export function backupFolder(home: LocalHome): string {
  const chosen = knownVariables(home)['SLIPWAY_BACKUPS'];
  return chosen !== undefined && isAbsolute(chosen) ? chosen : join(home.root, 'backups');
}

/** Returns the worker's variables, without those that name this computer's folders and Web UI. */
export const listMovingVariables = (home: LocalHome): Variables => movingOf(knownVariables(home));

const stays = (name: string, value: string): boolean =>
  /^(SLIPWAY_(STORE|WEB_UI|SIMULATOR)|SSL_CERT_DIR)$/.test(name) || (name === 'SLIPWAY_BACKUPS' && !value.startsWith('s3:'));

function movingOf(all: Variables): Variables {
  const lasting = { ...lastingVariables(all), ...defined({ SLIPWAY_MIRROR: all['SLIPWAY_MIRROR'] ?? readVariable('SLIPWAY_MIRROR') }) };
  return Object.fromEntries(Object.entries(lasting).filter(([name, value]) => !stays(name, value)));
}

/** Returns the host's variables.json and a copy of each file that a variable names, by their paths there. */
export function renderSettings(home: LocalHome, { ports, mirror }: Moved): ReadonlyMap<string, Buffer> {
  const files = new Map<string, Buffer>();
  const moved = Object.entries({
    ...listMovingVariables(home),
    ...defined({ SLIPWAY_MIRROR: readVariable('SLIPWAY_MIRROR') ?? mirror }),
  }).map(([name, value]) => {
    if (!isAbsolute(value) || statSync(value, { throwIfNoEntry: false })?.isFile() !== true) return [name, value];
    files.set(`${hostedHome}/${name}`, readFileSync(value));
    return [name, `${hostedHome}/${name}`];
  });
  const variables = { ...Object.fromEntries(moved), SLIPWAY_TEMPORAL_PORT: `${ports.port}`, SLIPWAY_UI_PORT: `${ports.uiPort}` };
  return files.set(`${hostedHome}/variables.json`, Buffer.from(JSON.stringify({ version: 1, variables }, undefined, 2)));
}
