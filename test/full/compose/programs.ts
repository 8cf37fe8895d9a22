import { existsSync, mkdirSync } from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import type { Part } from '../../../node-image/parts.mjs';
import { installDebianPackages } from '../../../node-image/setup/apt.mjs';
import { buildFromModules } from '../../../node-image/setup/go-build.mjs';
import type { Go } from '../../../node-image/setup/go-toolchain.mjs';
import { runCommand, tryCommand } from '../../../node-image/setup/run-command.mjs';
import { cacheDir, partDir, platformOf } from '../../../node-image/tool-paths.mjs';
import { note } from '../../e2e/harness/note.ts';

/** Installs the programs that docker-compose.yml runs, such as Temporal's server, into set-up's cache at their first use. */

/** The Go modules of the images in docker-compose.yml. */
export const temporalModules = {
  'temporal-server': {
    module: 'go.temporal.io/server',
    version: 'v1.29.1',
    programs: { 'temporal-server': 'cmd/server', 'temporal-sql-tool': 'cmd/tools/sql' },
  },
  'temporal-ui': { module: 'github.com/temporalio/ui-server/v2', version: 'v2.42.1', programs: { 'ui-server': 'cmd/server' } },
};
type Name = keyof typeof temporalModules;

const go: Go = (args, options) => runCommand('go', args, { ...options, timeoutMs: 120 * 60_000 });

/** Builds a module's programs unless they are in the cache, and returns their folder. */
export async function buildTemporal(name: Name): Promise<string> {
  const { module, version, programs } = temporalModules[name];
  const packages = Object.fromEntries(Object.entries(programs).map(([program, path]) => [program, `${module}/${path}`]));
  // Every build includes the Go module of Temporal's server. That pins shared libraries to one version, so they are compiled only once.
  const server = temporalModules['temporal-server'];
  const build = { set: { modules: { [server.module]: server.version, [module]: version } }, packages, linkerFlags: ['-s', '-w'] };
  const part: Part = { name, version, platform: platformOf(), programs: Object.keys(programs), released: [], build };
  const bin = join(partDir({ part: name, version }), 'bin');
  if (existsSync(bin)) return bin;
  // Builds in a private folder, because a concurrent `npm run setup` would delete the shared work folder.
  const work = `${bin}-${process.pid}`;
  try {
    await rename(await buildFromModules({ part, build, sources: '', go, work, ...reporting(name) }), bin);
  } catch (error) {
    // The rename may fail because another test file has finished the same build first, which is harmless.
    if (!existsSync(bin)) throw error;
  } finally {
    await rm(work, { recursive: true, force: true });
  }
  return bin;
}

/** Returns the source folder of one of Temporal's Go modules, which contains its configuration files and database schemas. */
export async function sourceOf(name: Name): Promise<string> {
  const { module, version } = temporalModules[name];
  return z.object({ Dir: z.string() }).parse(JSON.parse(await runCommand('go', ['mod', 'download', '-json', `${module}@${version}`]))).Dir;
}

export async function installPrometheus(): Promise<void> {
  if ((await tryCommand('promtool', ['--version'])) !== undefined) return;
  await installDebianPackages({ packages: ['prometheus'], ...reporting('prometheus') });
}

/** Returns the path of Compose from conda-forge; undefined if `docker compose` works already. */
export async function installCompose(): Promise<string | undefined> {
  if ((await tryCommand('docker', ['compose', 'version'])) !== undefined) return undefined;
  const version = '2.40.1';
  const folder = join(cacheDir(), 'docker-compose', version);
  const program = join(folder, 'bin', 'docker-compose');
  if (!existsSync(program)) {
    await runCommand('micromamba', ['create', '-y', '-p', folder, '-c', 'conda-forge', `docker-compose=${version}`]);
  }
  return program;
}

/** Prints the build's progress once a minute, because test/run.mjs ends a run that prints nothing. */
function reporting(name: string) {
  let notedAt = 0;
  const detail = (text: string): void => {
    if (Date.now() - notedAt < 60_000) return;
    notedAt = Date.now();
    note(`${name}: ${text}`);
  };
  mkdirSync(join(cacheDir(), 'logs'), { recursive: true });
  return { log: join(cacheDir(), 'logs', `${name}.log`), detail };
}
