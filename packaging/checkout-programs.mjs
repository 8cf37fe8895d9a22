// @ts-check
/** Bundles the CLI and the worker of a checkout, so that they start sooner. A bundle is ignored once one of its sources changes. */
import { rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { commandsBundle, workerBundle, writeBundle } from './kept-bundle.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));

try {
  const { bundleCommands, bundleWorker } = await import('./bundle-programs.mjs');
  for (const { folder, file, bundle } of [
    { folder: 'cli', file: commandsBundle, bundle: bundleCommands },
    { folder: 'workers', file: workerBundle, bundle: bundleWorker },
  ]) {
    const to = join(root, dirname(file));
    rmSync(to, { recursive: true, force: true });
    const modules = await bundle({ program: join(root, folder, 'main.ts'), to });
    writeBundle(root, file, { modules });
  }
} catch (error) {
  process.stderr.write(
    `commands and worker will start later than they could: they are not bundled: ${error instanceof Error ? error.message : String(error)}\n`,
  );
}
