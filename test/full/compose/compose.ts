import { execFile } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { findPostgresql } from '../../../node-image/setup/postgresql.mjs';
import { toolPath } from '../../../node-image/tool-paths.mjs';
import { haproxyImage } from '../../../node-image/versions.mjs';
import { docker } from '../../e2e/harness/docker.ts';
import { note } from '../../e2e/harness/note.ts';
import { buildTemporal, installCompose, sourceOf } from './programs.ts';

const checkout = fileURLToPath(new URL('../../../', import.meta.url));
const standInLabel = 'dev.slipway.test.stand-in';

export const composeFile = readFileSync(join(checkout, 'docker-compose.yml'), 'utf8');

/** Runs a shell script and returns its standard output. @throws with its standard error if it fails */
export type Shell = (script: string, ...args: readonly string[]) => Promise<string>;

export function shellIn(cwd: string, env: NodeJS.ProcessEnv): Shell {
  return async (script, ...args) => {
    const running = promisify(execFile)('sh', ['-euc', script, 'sh', ...args], { cwd, env, maxBuffer: Infinity });
    running.child.stdin?.end();
    return (await running).stdout;
  };
}

/** Copies the files of a fresh clone to `home`/clone, and returns a shell there in which `docker compose` works. */
export async function cloneInto(home: string, env: NodeJS.ProcessEnv): Promise<Shell> {
  const files = (await shellIn(checkout, env)('git ls-files -z --cached --others --exclude-standard')).split('\0');
  for (const file of files.filter((name) => name !== '' && existsSync(join(checkout, name)))) {
    cpSync(join(checkout, file), join(home, 'clone', file));
  }
  const program = await installCompose();
  if (program === undefined) return shellIn(join(home, 'clone'), env);
  mkdirSync(join(home, 'docker', 'cli-plugins'), { recursive: true });
  symlinkSync(program, join(home, 'docker', 'cli-plugins', 'docker-compose'));
  return shellIn(join(home, 'clone'), { ...env, DOCKER_CONFIG: join(home, 'docker') });
}

/** Builds a substitute for each image of the compose file that Docker lacks. To test the real images, run `docker compose pull` first. */
export async function makeStandIns(): Promise<void> {
  await removeStandIns();
  const present = new Set((await docker.listImages()).flatMap(({ RepoTags }) => RepoTags ?? []));
  const missing = [...new Set(composeFile.match(/(?<=image: (?:&\w+ )?|FROM )[\w/-]+:\S+/g))].filter((image) => !present.has(image));
  if (missing.length === 0) return;
  const shell = shellIn(import.meta.dirname, {
    ...process.env,
    BASE: haproxyImage,
    LABEL: `${standInLabel}=true`,
    NODE: process.execPath,
    POSTGRESQL: findPostgresql({}),
    SERVER: await buildTemporal('temporal-server'),
    SERVER_SOURCE: await sourceOf('temporal-server'),
    TEMPORAL_CLI: toolPath('temporal'),
    UI: await buildTemporal('temporal-ui'),
    UI_SOURCE: await sourceOf('temporal-ui'),
  });
  for (const image of missing) await shell('./stand-in.sh "$1"', image);
  note(`made stand-ins for ${missing.join(', ')}`);
}

/** Removes the test's substitute Docker images and the images built from them, because they would hide the real images. */
export async function removeStandIns(): Promise<void> {
  const images = await docker.listImages({ filters: { label: [standInLabel] } });
  for (const { Id } of images.toSorted((a, b) => b.Created - a.Created)) await docker.getImage(Id).remove({ force: true });
}
