import { scrub } from '../domain/secrets/scrub.ts';
import { composeActivities } from './dependencies.ts';
import { runWorkerProcess } from './worker-process.ts';

try {
  await runWorkerProcess(process.env, composeActivities);
} catch (error) {
  // Node would print the source line of an uncaught error, and a line of the bundle has tens of kilobytes.
  process.stderr.write(`the worker has ended: ${scrub(error instanceof Error ? (error.stack ?? error.message) : String(error))}\n`);
  process.exit(1);
}
