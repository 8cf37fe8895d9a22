import { exitOnOldNode } from '../api/node-version.mjs';
import { scrub } from '../domain/secrets/scrub.ts';
import { composeActivities } from './dependencies.ts';
import { runWorkerProcess } from './worker-process.ts';

exitOnOldNode();

// Without a listener, output that cannot be written, as on a full disk, would end the worker.
for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined);

try {
  await runWorkerProcess(process.env, composeActivities);
} catch (error) {
  // Catches and prints the error, because for an uncaught error Node.js would print a bundled source line of tens of kilobytes.
  process.stderr.write(`the worker has ended: ${scrub(error instanceof Error ? (error.stack ?? error.message) : String(error))}\n`);
  process.exit(1);
}
