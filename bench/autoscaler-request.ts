/**
 * Measures the time from an autoscaler decision to the request for the first new Machine, and prints it per activity. The benchmark stores
 * autoscaler input with a thousand Nodes and sends the decision to a simulated cluster.
 *
 *   npm run bench:autoscaler-request -- [--rounds 5] [--port 19410]
 */
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Client } from '@temporalio/client';
import { createLedger } from '../activities/autoscaler/ledger.ts';
import { openFileStore } from '../activities/store/file-store.ts';
import type { ClusterState } from '../domain/state/cluster-state.ts';
import { isOpen } from '../domain/state/operation.ts';
import { hostTaskQueue, workflowTypes, type AutoscaleInput } from '../workflows/contracts/contracts.ts';
import { clusterWorkflowId } from '../workflows/contracts/messages.ts';
import { busyCluster } from './autoscaler-inputs.ts';
import { readState } from './by-slipway.ts';
import { createClusters } from './create-clusters.ts';
import { startFleetInstallation } from './fleet-installation.ts';
import { readSpans } from './read-spans.ts';
import { printTable, readFlags } from './run-bench.ts';
import { median } from './statistics.ts';

const { rounds, port } = readFlags({ rounds: 5, port: 19_410 });
const name = 'grown';

await using folder = await mkdtempDisposable(join(tmpdir(), 'slipway-ledger-'));
await using fleet = await startFleetInstallation({ port, speed: '100' });
const ledger = createLedger(await openFileStore(folder.path));
const input = busyCluster();
await createClusters(fleet.client, { names: [name], parallel: 1, workers: 1 });
const measured: (readonly [what: string, ms: number])[] = [];
for (let round = 0; round < rounds; round += 1) {
  const before = await settled(fleet.client);
  const decidedAt = Date.now();
  const id = await ledger.add(before.identity.uid, { ...input, now: decidedAt });
  const storedAt = Date.now();
  await tell(fleet.client, before, id);
  const asked = await findRequest(fleet.client, storedAt);
  measured.push(['the input is stored', storedAt - decidedAt], ...asked, [
    'decision → request for the first Machine',
    storedAt - decidedAt + (asked.at(-1)?.[1] ?? 0),
  ]);
}
const rows = [...Map.groupBy(measured, ([what]) => what)].map(([what, all]) => [
  what,
  ...[all[0]?.[1] ?? 0, Math.min(...all.map(([, ms]) => ms)), median(all.map(([, ms]) => ms))].map((ms) => ms.toFixed(0)),
]);
printTable(['MS UNTIL', 'FIRST', 'BEST', 'MEDIAN'], rows);

async function settled(client: Client): Promise<ClusterState> {
  for (;;) {
    const state = await readState(client, name);
    if (!state.operations.some(isOpen)) return state;
    await delay(200);
  }
}

async function tell(client: Client, { identity, host, desired }: ClusterState, decision: string): Promise<void> {
  const [group] = desired.machineDeployments;
  if (group === undefined) throw new Error(`${name} has no MachineDeployment`);
  const change = { group: group.name, from: group.replicas, to: group.replicas + 1, reason: '1 Pod has no Node' };
  const request: AutoscaleInput = {
    cluster: identity,
    host,
    decision,
    decided: { id: decision, at: Date.now(), changes: [change], options: [] },
  };
  await client.workflow.start(workflowTypes.autoscale, {
    workflowId: `${clusterWorkflowId(name)}/autoscaler`,
    taskQueue: hostTaskQueue(host),
    args: [request],
  });
}

/** Returns when each activity started, in milliseconds after `since`, up to the first activity that works on a new Machine. */
async function findRequest(client: Client, since: number): Promise<readonly (readonly [what: string, ms: number])[]> {
  for (;;) {
    await delay(500);
    const state = await settled(client);
    const spans = (await readSpans(client, state))
      .filter(({ scheduledAt }) => scheduledAt >= since)
      .toSorted((a, b) => a.startedAt - b.startedAt);
    const first = spans.findIndex(({ step }) => step === 'ProvisionMachine');
    if (first < 0) continue;
    const accepted = state.operations.at(-1)?.startedAt ?? since;
    return [
      ['the cluster accepts the decision', accepted - since],
      ...spans.slice(0, first + 1).map(({ step, phase, startedAt }) => [`${step}: ${phase}`, startedAt - since] as const),
    ];
  }
}
