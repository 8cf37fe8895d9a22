import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { scratchOfFile } from '../../scratch.ts';

/** Path of the CLI's unbundled entry point, because a bundle does not show which packages are loaded. */
const program = fileURLToPath(new URL('../../../cli/main.ts', import.meta.url));
const recorder = new URL('support/record-modules.mjs', import.meta.url).href;
const scratch = scratchOfFile();

/** Packages that load so slowly that quick commands must not import them. */
const heavy = [
  '@temporalio/',
  '@grpc/',
  'protobufjs',
  '@kubernetes/client-node',
  'zod',
  'yaml',
  'log-update',
  '@clack/prompts',
  '@peculiar/x509',
  'ssh2',
  'dockerode',
];

it.each([
  [['--help']],
  [['--version']],
  [['help', 'exit-codes']],
  [['help', 'get']],
  [['frobnicate']],
  [['version']],
  [['completion', 'bash']],
  [['get']],
  [['get', 'pods']],
  [['get', 'clusters', '-o', 'xml']],
  [['get', 'clusters', '--merge']],
  [['describe', 'pod', 'demo']],
  [['generate', 'cluster', 'demo', '--worker-machine-count', '1.5']],
  [['__complete', '']],
  [['__complete', 'get', 'clusters', '--']],
])('slipway %j loads no large npm package, so that it starts quickly', (args) => {
  const modules = join(scratch, `${args.join('-').replaceAll('/', '_')}.txt`);
  spawnSync(process.execPath, ['--import', recorder, program, ...args], {
    env: { ...process.env, SLIPWAY_HOME: scratch, SLIPWAY_TEST_MODULES: modules },
  });
  const loaded = readFileSync(modules, 'utf8').split('\n');
  expect(loaded).toContainEqual(expect.stringContaining('/cli/main.ts'));
  const packages = loaded
    .map((url) => url.split('/node_modules/').at(-1) ?? '')
    .filter((path) => heavy.some((name) => path.startsWith(name)));
  expect(packages).toEqual([]);
});
