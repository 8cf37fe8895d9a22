import { realpathSync } from 'node:fs';
import { copyFile, mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import { z } from 'zod';
import { cacheDir } from '../../config/tool-paths.mjs';
import type { CliOptions, CliResult } from './harness/cli.ts';
import { findFreePorts } from './harness/free-ports.ts';
import { createInstallation, type Installation } from './harness/installation.ts';
import { installPackage } from './harness/installed-package.ts';
import { requireProcess } from './harness/local-processes.ts';

/** Tests the packages that npm makes from the checkout and from its git URL, installed elsewhere with an empty home. */

let installation: Installation;
let options: CliOptions & { readonly command: string };

beforeAll(async () => {
  installation = await createInstallation('package');
  const { root } = installation.home;
  const [home, cwd] = [join(root, 'empty-home'), join(root, 'elsewhere')];
  await Promise.all([mkdir(home), mkdir(cwd)]);
  const [port, uiPort] = await findFreePorts(2);
  options = {
    command: await installPackage(join(root, 'package')),
    cwd,
    env: { HOME: home, SLIPWAY_CACHE: cacheDir(), SLIPWAY_TEMPORAL_PORT: String(port), SLIPWAY_UI_PORT: String(uiPort) },
  };
});
afterAll(() => installation?.remove());

const read = (name: string) => readFile(join(dirname(realpathSync(options.command)), '..', 'dist', name), 'utf8');
const slipway = (args: readonly string[], stdin = ''): Promise<CliResult> => installation.run(args, { ...options, stdin });

test('the installed slipway command prints its version and its help, and runs setup --check', async () => {
  const { version } = z
    .object({ version: z.string() })
    .parse(JSON.parse(await readFile(new URL('../../package.json', import.meta.url), 'utf8')));
  expect(JSON.parse((await slipway(['version', '-o', 'json'])).stdout)).toMatchObject({ slipway: version });
  expect((await slipway(['--help'])).stdout).toContain('Usage: slipway');
  const setup = await slipway(['setup', '--check', '--only', 'packages', '--only', 'tools']);
  expect(setup).toMatchObject({ code: 0, stdout: expect.stringMatching(/^present +npm packages/) });
  expect((await slipway(['setup', '--', '--help'])).stdout).toContain('usage: slipway setup [flags]');
});

test('the installed command generates a manifest, and refuses an invalid one with the name of the field', async () => {
  const manifest = await slipway(['generate', 'cluster', 'packed']);
  expect(parse(manifest.stdout.split('\n---\n')[0] ?? '')).toMatchObject({ kind: 'Cluster', metadata: { name: 'packed' } });
  const wrong = await slipway(['apply', '-f', '-'], manifest.stdout.replace('replicas: 1', 'replicas: 2'));
  expect(wrong).toMatchObject({ code: 10, stderr: expect.stringContaining('must be odd') });
});

test('the package lists its libraries, with their licences', async () => {
  expect(await read('sbom.cdx.json')).toContain('"purl": "pkg:npm/%40temporalio/client@');
  expect(await read('THIRD-PARTY-LICENSES.txt')).toMatch(/^commander [\d.]+ \(MIT\)\n\n\(The MIT License\)/m);
});

test('the installed command finds the recipes of add-ons', async () => {
  const { stdout } = await slipway(['generate', 'addon', 'local-path', '--cluster', 'packed']);
  expect(parse(stdout)).toMatchObject({ kind: 'HelmChartProxy', metadata: { name: 'local-path' } });
});

test('the installed package can start a worker with its bundled workflows and the simulator, and a program can use its client', async () => {
  const up = await slipway(['up', '--simulator']);
  expect(up).toMatchObject({ code: 0 });
  const product = join(options.command, '../../lib/node_modules/slipway/dist');
  expect(await programOf('worker')).toBe(join(product, 'workers', 'main.js'));
  expect(await programOf('simulator')).toBe(join(product, 'simulator', 'main.js'));
  expect((await slipway(['status'])).code).toBe(0);
  expect(await slipway(['describe', 'cluster', 'nobody'])).toMatchObject({ code: 11 });
  // The program lies beside node_modules, as in a user's project.
  const [program, manifest] = [join(product, '../../../client.mjs'), join(options.cwd ?? '', 'small.yaml')];
  await copyFile(join(product, 'examples', 'client.mjs'), program);
  await writeFile(manifest, (await readFile(join(product, 'examples', 'in-memory.yaml'), 'utf8')).replaceAll('replicas: 3', 'replicas: 1'));
  expect(await installation.run([manifest], { ...options, command: program })).toMatchObject({
    code: 0,
    stdout: 'in-memory-scale-2 Succeeded\n',
  });
  expect((await slipway(['down'])).code).toBe(0);
});

test('npm can build and install a working package from a git URL', async () => {
  const command = await installPackage(join(installation.home.root, 'from-git'), 'git URL');
  const manifest = await installation.run(['generate', 'cluster', 'cloned'], { ...options, command });
  expect(manifest).toMatchObject({ code: 0, stdout: expect.stringContaining('name: cloned') });
  const up = await installation.run(['up', '--simulator'], { ...options, command });
  expect(up).toMatchObject({ code: 0 });
  expect((await installation.run(['down'], { ...options, command })).code).toBe(0);
});

async function programOf(name: 'worker' | 'simulator'): Promise<string | undefined> {
  const { pid } = requireProcess(installation.home, name);
  const [, ...args] = (await readFile(`/proc/${pid}/cmdline`, 'utf8')).split('\0');
  return args.find((argument) => argument.endsWith('/main.js'));
}
