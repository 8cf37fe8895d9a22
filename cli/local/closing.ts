import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readVariable } from '../../api/environment.mjs';
import { UsageError } from '../../client/errors.ts';
import type { LocalHome } from '../../client/local/home.ts';
import { readRecord, runningRecord } from '../../client/local/process-record.ts';
import { isConfigured, resolveTarget } from '../../client/temporal/target.ts';
import { asTyped } from '../render/next.ts';
import { writeWarning } from '../terminal.ts';
import { rememberedPorts } from './ports.ts';
import { downloadServer, requireCli, requireServer } from './temporal-programs.ts';

export type ClosingFlags = { readonly close?: true; readonly open?: true };

/** The choice has a file of its own, so that lost credentials never open an installation. */
const markOf = (home: LocalHome): string => join(home.root, 'closed');

/** True if the server that `slipway up` starts must ask for credentials. */
export function isClosed(home: LocalHome): boolean {
  return existsSync(markOf(home));
}

/**
 * Records whether the installation is closed. A new one is, and an existing one stays as it is, unless a flag says otherwise.
 * @param mayCompile false leaves a new installation open if Temporal's server cannot be downloaded
 * @throws UsageError or SetupError
 */
export async function chooseClosing(home: LocalHome, flags: ClosingFlags, { mayCompile }: { readonly mayCompile: boolean }): Promise<void> {
  if (isConfigured()) {
    if ((flags.close ?? flags.open) === undefined) return;
    throw new UsageError({
      what: "--close and --open are for the server that `slipway up` starts, and Temporal's configuration names another one",
      unchanged: 'nothing was started or stopped',
      next: ['unset TEMPORAL_ADDRESS and TEMPORAL_PROFILE, then run the command again', 'for Docker Compose: deploy/start.sh --close'],
    });
  }
  if (flags.open === true) return rmSync(markOf(home), { force: true });
  const isNew = !existsSync(home.database) && (rememberedPorts(home) ?? readRecord(home, 'temporal')) === undefined;
  if (flags.close !== true && (!isNew || readVariable('SLIPWAY_OPEN') === '1')) return;
  await requireCli();
  if (mayCompile) await requireServer();
  else if (!(await downloadServer())) return;
  writeFileSync(markOf(home), 'Only the holders of a token can use this installation. `slipway up --open` changes that.\n');
}

/** Prints one line if this installation's server lets everybody in. */
export function warnIfOpen(home: LocalHome): void {
  const server = runningRecord(home, 'temporal');
  const risk = 'every user of this computer, and pages in its browsers, can command all clusters and hosts';
  if (server !== undefined && server.isClosed !== true) {
    writeWarning(asTyped(`this installation is open: it uses Temporal's development server, so ${risk}. To close it: slipway up --close`));
  } else if (server === undefined && isConfigured() && !hasLogin()) {
    writeWarning(`this installation is open: Temporal needs no credentials, so ${risk}. To close Docker Compose: deploy/start.sh --close`);
  }
}

function hasLogin(): boolean {
  const { apiKey, tls, metadata = {} } = resolveTarget().connection;
  return apiKey !== undefined || Object.keys(metadata).length > 0 || (typeof tls === 'object' && Boolean(tls?.clientCertPair));
}
