/** The product's worker. Each line of its input names a cluster whose health it checks at once, as an event of Docker does. */
import { flushCompileCache } from 'node:module';
import { createInterface } from 'node:readline';
import { composeActivities } from '../../../workers/dependencies.ts';
import { runWorkerProcess } from '../../../workers/worker-process.ts';
import type { ConnectMirror } from '../../../activities/mirror/mirrors.ts';
import { MirrorTable } from './mirror-table.ts';
import { slipwayHome } from '../../../config/tool-paths.mjs';

async function* namedClusters() {
  for await (const line of createInterface({ input: process.stdin })) {
    const [name = '', uid = ''] = line.split(' ');
    yield { name, uid };
  }
  process.exit(1);
}

flushCompileCache();
const mirrors = new MirrorTable(slipwayHome());
const connectMirror: ConnectMirror = ({ cluster }) => mirrors.apiOf(cluster.name);
await runWorkerProcess(process.env, async (request) => ({
  ...(await composeActivities(request, () => connectMirror)),
  ends: [namedClusters],
}));
