/** The product's worker. Each line of its input names a cluster whose health it checks at once, as an event of Docker does. */
import { flushCompileCache } from 'node:module';
import { createInterface } from 'node:readline';
import { composeActivities } from '../../../workers/dependencies.ts';
import { runWorkerProcess } from '../../../workers/worker-process.ts';

async function* namedClusters() {
  for await (const line of createInterface({ input: process.stdin })) {
    const [name = '', uid = ''] = line.split(' ');
    yield { name, uid };
  }
  process.exit(1);
}

flushCompileCache();
await runWorkerProcess(process.env, async (request) => ({ ...(await composeActivities(request)), ends: [namedClusters] }));
