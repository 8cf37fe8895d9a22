import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import type { Part } from '../../../setup/parts.mjs';
import { installDebianPackages } from '../../../setup/apt.mjs';
import { buildFromModules } from '../../../setup/go-build.mjs';
import type { Go } from '../../../setup/go-toolchain.mjs';
import { runCommand, tryCommand } from '../../../setup/run-command.mjs';
import { cacheDir, partDir, platformOf } from '../../../config/tool-paths.mjs';
import { createCondaEnvironment } from '../../conda.ts';
import { note } from '../../e2e/harness/note.ts';

/** Installs the programs that docker-compose.yml runs, such as Temporal's server, into set-up's cache at their first use. */

export const composeFile = readFileSync(new URL('../../../docker-compose.yml', import.meta.url), 'utf8');
export const newestTemporal = /temporalio\/server:\$\{\w+:-([\d.]+)/.exec(composeFile)?.[1] ?? '';

/** The Go modules of the images in docker-compose.yml. */
const temporalModules = {
  'temporal-server': {
    module: 'go.temporal.io/server',
    programs: { 'temporal-server': 'cmd/server', 'temporal-sql-tool': 'cmd/tools/sql' },
  },
  'temporal-ui': { module: 'github.com/temporalio/ui-server/v2', programs: { 'ui-server': 'cmd/server' } },
};
type Name = keyof typeof temporalModules;

const go: Go = (args, options) => runCommand('go', args, { ...options, timeoutMs: 120 * 60_000 });

/** Builds a module's programs unless they are in the cache, and returns their folder. `tag` is that of the image, such as 1.32.4. */
export async function buildTemporal(name: Name, tag: string): Promise<string> {
  const { module, programs } = temporalModules[name];
  const version = `v${tag}`;
  const packages = Object.fromEntries(Object.entries(programs).map(([program, path]) => [program, `${module}/${path}`]));
  const bin = join(partDir({ part: `${name}-image`, version }), 'bin');
  if (existsSync(bin)) return bin;
  // Not every module proxy has the version of this library that later patches of 1.31 name. Slipway does not use its feature.
  const pins = tag.startsWith('1.31.') ? { 'go.temporal.io/auto-scaled-workers': 'v0.0.0-20260407181057-edd947d743d2' } : {};
  const build = { set: { modules: { ...(await sharedLibraries()), [module]: version }, pins }, packages, linkerFlags: ['-s', '-w'] };
  const part: Part = { name, version, platform: platformOf(), programs: Object.keys(programs), released: [], build };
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

/** Returns the newest server's versions of third-party libraries. Every build uses them, so that they are compiled only once. */
async function sharedLibraries(): Promise<Record<string, string>> {
  const goMod = readFileSync(join(await sourceOf('temporal-server', newestTemporal), 'go.mod'), 'utf8');
  const required = [...goMod.matchAll(/^\t(\S+) (v\S+)/gm)].map(([, path = '', version = '']) => [path, version] as const);
  return Object.fromEntries(required.filter(([path]) => !/temporal|nexus/.test(path)));
}

/** Returns the source folder of one of Temporal's Go modules, which contains its configuration files and database schemas. */
export async function sourceOf(name: Name, tag: string): Promise<string> {
  const answer = await runCommand('go', ['mod', 'download', '-json', `${temporalModules[name].module}@v${tag}`]);
  return z.object({ Dir: z.string() }).parse(JSON.parse(answer)).Dir;
}

export async function installPrometheus(): Promise<void> {
  if ((await tryCommand('promtool', ['--version'])) !== undefined) return;
  await installDebianPackages({ packages: ['prometheus'], ...reporting('prometheus') });
}

/** Returns the path of Compose from conda-forge. Without `wanted`, returns undefined if `docker compose` works already. */
export async function installCompose(wanted?: string): Promise<string | undefined> {
  if (wanted === undefined && (await tryCommand('docker', ['compose', 'version'])) !== undefined) return undefined;
  const version = wanted ?? '2.40.1';
  const folder = join(cacheDir(), 'docker-compose', version);
  const program = join(folder, 'bin', 'docker-compose');
  if (!existsSync(program)) await createCondaEnvironment(folder, `docker-compose=${version}`);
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
