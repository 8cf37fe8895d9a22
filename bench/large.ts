/**
 * Measures time, CPU, memory and history size per worker Machine in simulated clusters of different sizes. Each size gets its own Slipway
 * installation, and all sizes are measured in one run so that they can be compared.
 *
 *   npm run bench:large -- [--workers 100,200,400,997] [--port 19380]
 */
import type { Client } from '@temporalio/client';
import { clusterWorkflowId } from '../workflows/contracts/messages.ts';
import { countHistories } from './count-histories.ts';
import { createClusters } from './create-clusters.ts';
import { startFleetInstallation } from './fleet-installation.ts';
import { readProcessCost } from './process-cost.ts';
import { parseWhole, printTable, readFlags } from './run-bench.ts';

const options = readFlags({ workers: '100,200,400,997', port: 19_380 });

const header = [
  'WORKERS',
  'SECONDS',
  'MS A WORKER',
  'CPU MS A WORKER',
  'OF IT SERVER',
  'WORKER MIB',
  'EVENTS',
  'LOST TASKS',
  'LARGEST PAYLOAD KIB',
  'HISTORY MIB',
];
const rows: string[][] = [];
for (const workers of options.workers.split(',')) {
  rows.push(await measure(parseWhole('workers', workers)));
  printTable(header, rows);
}

async function measure(workers: number): Promise<string[]> {
  await using fleet = await startFleetInstallation({ port: options.port, speed: '100' });
  const cpu = async () => Promise.all([fleet.processes.temporal, fleet.processes.worker, fleet.processes.simulator].map(readProcessCost));
  const before = await cpu();
  const startedAt = performance.now();
  await createClusters(fleet.client, { names: ['large'], parallel: 1, workers });
  const ms = performance.now() - startedAt;
  const after = await cpu();
  const spent = after.map(({ cpuSeconds }, index) => (cpuSeconds - (before[index]?.cpuSeconds ?? 0)) * 1000);
  const { events, bytes } = await countHistories(fleet.client, 'large');
  const { largestPayload, lostTasks } = await readEntity(fleet.client);
  return [
    String(workers),
    (ms / 1000).toFixed(1),
    (ms / workers).toFixed(0),
    (spent.reduce((sum, each) => sum + each, 0) / workers).toFixed(0),
    ((spent[0] ?? 0) / workers).toFixed(0),
    (after[1]?.peakMiB ?? 0).toFixed(0),
    String(events),
    String(lostTasks),
    (largestPayload / 1024).toFixed(0),
    (bytes / 1024 / 1024).toFixed(1),
  ];
}

/**
 * Returns the largest payload in the cluster workflow's history, which must stay far below Temporal's limit of 2 MiB, and the number of
 * workflow tasks that failed or timed out.
 */
async function readEntity(client: Client): Promise<{ readonly largestPayload: number; readonly lostTasks: number }> {
  const { events } = await client.workflow.getHandle(clusterWorkflowId('large')).fetchHistory();
  const payloads = (events ?? []).flatMap((event) => [
    ...(event.activityTaskScheduledEventAttributes?.input?.payloads ?? []),
    ...(event.activityTaskCompletedEventAttributes?.result?.payloads ?? []),
    ...(event.startChildWorkflowExecutionInitiatedEventAttributes?.input?.payloads ?? []),
    ...(event.workflowExecutionUpdateAcceptedEventAttributes?.acceptedRequest?.input?.args?.payloads ?? []),
  ]);
  const lost = (events ?? []).filter(
    (event) => event.workflowTaskFailedEventAttributes != null || event.workflowTaskTimedOutEventAttributes != null,
  );
  return { largestPayload: Math.max(0, ...payloads.map(({ data }) => data?.length ?? 0)), lostTasks: lost.length };
}
