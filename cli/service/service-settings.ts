import { join } from 'node:path';
import { SetupError } from '../../client/errors.ts';
import type { LocalHome } from '../../client/local/home.ts';
import { readJsonFields } from '../../client/local/read-files.ts';

/** Content of `$SLIPWAY_HOME/service.json`. `node` and `program` are the paths of Node.js and of the CLI that the service runs. */
export type ServiceSettings = { readonly version: 1; readonly node: string; readonly program: string };

export function settingsFile(home: LocalHome): string {
  return join(home.root, 'service.json');
}

/** @throws SetupError if the file is missing or invalid */
export function readSettings(home: LocalHome): ServiceSettings {
  const { version, node, program } = readJsonFields(settingsFile(home));
  if (version === 1 && typeof node === 'string' && typeof program === 'string') return { version, node, program };
  throw new SetupError({
    what: "the service's settings are missing, damaged, or from a newer version of Slipway",
    where: settingsFile(home),
    unchanged: 'nothing was started',
    next: ['slipway up --service   (with your variables set)'],
  });
}
