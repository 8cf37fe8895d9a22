import { execFile } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { toolPath } from '../../../config/tool-paths.mjs';
import { haproxyImage } from '../../../api/versions.mjs';
import { docker } from '../../e2e/harness/docker.ts';
import { note } from '../../e2e/harness/note.ts';
import { installFromConda } from '../../conda.ts';
import { buildTemporal, installCompose, sourceOf } from './programs.ts';

const checkout = fileURLToPath(new URL('../../../', import.meta.url));
const standInLabel = 'dev.slipway.test.stand-in';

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
export async function cloneInto(home: string, env: NodeJS.ProcessEnv, composeVersion?: string): Promise<Shell> {
  const files = (await shellIn(checkout, env)('git ls-files -z --cached --others --exclude-standard')).split('\0');
  for (const file of files.filter((name) => name !== '' && existsSync(join(checkout, name)))) {
    cpSync(join(checkout, file), join(home, 'clone', file));
  }
  const program = await installCompose(composeVersion);
  if (program === undefined) return shellIn(join(home, 'clone'), env);
  mkdirSync(join(home, 'docker', 'cli-plugins'), { recursive: true });
  symlinkSync(program, join(home, 'docker', 'cli-plugins', 'docker-compose'));
  return shellIn(join(home, 'clone'), { ...env, DOCKER_CONFIG: join(home, 'docker') });
}

/** Returns the images that a compose file uses if no variable is set. */
export function imagesOf(composeFile: string): string[] {
  return composeFile.replaceAll(/\$\{\w+:-([^}]*)\}/g, '$1').match(/(?<=image: (?:&[\w-]+ )?|FROM )[\w/-]+:\S+/g) ?? [];
}

/** Builds a substitute for each of these images that Docker lacks. To test the real images, pull them first. */
export async function makeStandIns(images: readonly string[]): Promise<void> {
  await removeStandIns();
  const present = new Set((await docker.listImages()).flatMap(({ RepoTags }) => RepoTags ?? []));
  for (const image of new Set(images.filter((name) => !present.has(name)))) {
    const folder = mkdtempSync(join(tmpdir(), 'slipway-stand-in-'));
    try {
      const env = { ...process.env, BASE: haproxyImage, LABEL: `${standInLabel}=true`, ...(await programsOf(image, folder)) };
      await shellIn(import.meta.dirname, env)('./stand-in.sh "$1"', image);
    } finally {
      rmSync(folder, { recursive: true });
    }
    note(`made a stand-in for ${image}`);
  }
}

/** Returns the variables with which stand-in.sh finds the programs of an image, in the version of its tag. */
async function programsOf(image: string, folder: string): Promise<NodeJS.ProcessEnv> {
  const [name, version = ''] = image.split(/:|-(?=tctl)/);
  if (name === 'node') return { NODE: process.execPath };
  if (name === 'postgres') return { PROGRAMS: await installFromConda(folder, `postgresql=${version}`) };
  const module = name === 'temporalio/ui' ? 'temporal-ui' : 'temporal-server';
  return { PROGRAMS: await buildTemporal(module, version), SOURCE: await sourceOf(module, version), TEMPORAL_CLI: toolPath('temporal') };
}

/** Removes the test's substitute Docker images and the images built from them, because they would hide the real images. */
export async function removeStandIns(): Promise<void> {
  const images = await docker.listImages({ filters: { label: [standInLabel] } });
  for (const { Id } of images.toSorted((a, b) => b.Created - a.Created)) await docker.getImage(Id).remove({ force: true });
}
