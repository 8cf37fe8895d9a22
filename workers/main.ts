import { scrub } from '../domain/secrets/scrub.ts';
import { composeActivities } from './dependencies.ts';
import { runWorkerProcess } from './worker-process.ts';

try {
  await runWorkerProcess(process.env, composeActivities);
} catch (error) {
  // Prints the error itself, because Node would print an uncaught error's source line, which has tens of kilobytes in the bundle.
  process.stderr.write(`the worker has ended: ${scrub(error instanceof Error ? (error.stack ?? error.message) : String(error))}\n`);
  process.exit(1);
}
