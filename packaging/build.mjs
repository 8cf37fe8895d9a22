// @ts-check
/**
 * Makes dist/, what an npm package of Slipway runs: the checkout's own layout, so that every file finds its
 * neighbours at the same places, with JavaScript for TypeScript and the workflows bundled. prepare.mjs runs it.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { bundleCommands, bundleWorker } from './bundle-programs.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const dist = join(root, 'dist');

rmSync(dist, { recursive: true, force: true });

// npm puts it on PATH, wherever it keeps the packages.
const { status, error } = spawnSync('tsc', ['-p', join(root, 'packaging')], { stdio: 'inherit' });
if (status !== 0) throw new Error(`tsc made no package: ${error?.message ?? `exit status ${status}`}`);

// Read or run as they are: set-up before anything is installed, the image's files by their content.
for (const folder of ['node-image', 'examples']) cpSync(join(root, folder), join(dist, folder), { recursive: true });

// The command line needs none of its modules but the program that chooses a Node.
const commands = join(dist, 'commands');
const program = join(dist, 'cli', 'main.js');
const bundled = await bundleCommands({ program, to: commands });
for (const path of bundled) if (path.startsWith(join(dist, 'cli'))) rmSync(path);
writeFileSync(program, "import '../commands/main.mjs';\n");

const worker = join(dist, 'workers', 'main.js');
await bundleWorker({ program: worker, to: join(dist, 'worker') });
writeFileSync(worker, "import '../worker/main.mjs';\n");

const bundler = [join(root, 'packaging', 'workflow-code.mjs'), join(dist, 'workflows', 'all.js')];
writeFileSync(join(dist, 'workflow-bundle.js'), execFileSync(process.execPath, bundler, { maxBuffer: Infinity }));
