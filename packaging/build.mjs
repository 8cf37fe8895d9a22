// @ts-check
/**
 * Builds dist/ for the npm package: JavaScript instead of TypeScript, and the workflows as a bundle. It keeps the checkout's
 * layout, so that relative paths stay valid. prepare.mjs runs it.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, rmSync, writeFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { bundleCommands, bundleWorker } from './bundle-programs.mjs';
import { listLibraries } from './list-libraries.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const dist = join(root, 'dist');

rmSync(dist, { recursive: true, force: true });

// tsc is called by name, because npm adds it to PATH wherever node_modules is.
const { status, error } = spawnSync('tsc', ['-p', join(root, 'packaging')], { stdio: 'inherit' });
if (status !== 0) throw new Error(`tsc made no package: ${error?.message ?? `exit status ${status}`}`);

// Copies these folders unchanged, because a changed file could make set-up treat existing Machine images as outdated.
for (const folder of ['setup', 'config', 'node-image', 'examples']) cpSync(join(root, folder), join(dist, folder), { recursive: true });

// The client for programs shares modules with the CLI, so it is bundled before those are removed.
const client = join(dist, 'client', 'client.js');
const ofClient = await bundleCommands({ program: client, to: join(dist, 'client') });

// Bundles the CLI, and removes the modules that the two bundles contain from dist/cli and dist/client.
const commands = join(dist, 'commands');
const program = join(dist, 'cli', 'main.js');
const bundled = await bundleCommands({ program, to: commands });
for (const path of new Set([...ofClient, ...bundled])) {
  // cli/bin.mjs imports its own .mjs files, before any bundle.
  if (path.endsWith('.js') && ['cli', 'client'].some((folder) => path.startsWith(join(dist, folder, sep)))) rmSync(path);
}
writeFileSync(program, "import '../commands/main.mjs';\n");

const worker = join(dist, 'workers', 'main.js');
await bundleWorker({ program: worker, to: join(dist, 'worker') });
writeFileSync(worker, "import '../worker/main.mjs';\n");

const bundler = [join(root, 'packaging', 'workflow-code.mjs'), join(dist, 'workflows', 'all.js')];
writeFileSync(join(dist, 'workflow-bundle.js'), execFileSync(process.execPath, bundler, { maxBuffer: Infinity }));

listLibraries(root, dist);
