/**
 * Creates and scales simulated clusters while faults are injected: Temporal workers are killed, PostgreSQL and Temporal are restarted, and
 * a worker's network is cut. A fifth of the clusters is created before the faults begin; only these are scaled. Then checks every cluster
 * and measures the idle cost. If a check fails, exits with 1 and keeps the logs.
 *
 *   npm run bench:faults -- --clusters 1000 [--parallel 20] [--every SECONDS] [--idle SECONDS]
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { createSimulatorClient } from '../activities/simulator/client.ts';
import { createClusterRecords } from '../activities/store/cluster-records.ts';
import { parseStoreAddress } from '../api/store-address.ts';
import type { ClusterState } from '../domain/state/cluster-state.ts';
import { until, untilTrue } from '../test/e2e/harness/until.ts';
import { openStore } from '../workers/open-store.ts';
import { clusterQuery, clusterWorkflowId, commandUpdate } from '../workflows/contracts/messages.ts';
import { createClusters, inLanes, type Send } from './create-clusters.ts';
import { startFaultyInstallation } from './faulty-installation.ts';
import { readProcessCost } from './process-cost.ts';
import { print, readFlags, say } from './run-bench.ts';

const { clusters, parallel, every, idle } = readFlags({ clusters: 100, parallel: 20, every: 30, idle: 60 });
const names = Array.from({ length: clusters }, (_, index) => `load-${index + 1}`);
const calm = names.slice(0, Math.ceil(clusters / 5));

const root = await mkdtemp(join(tmpdir(), 'slipway-faults-'));
say(`data and logs: ${root}`);
await using started = new AsyncDisposableStack();
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => void started.disposeAsync().finally(() => process.exit(1)));
const installation = await startFaultyInstallation(root, started);
const { client, workers } = installation;
/** Retries a request to Temporal until it is answered. This is safe, because Temporal deduplicates updates by their ID. */
const send: Send = (request) => until('an answer', () => client.withDeadline(Date.now() + 60_000, request), { everyMs: 1_000 });
const stateOf = (name: string): Promise<ClusterState> => send(() => client.workflow.getHandle(clusterWorkflowId(name)).query(clusterQuery));
const simulator = createSimulatorClient({ accessFile: installation.accessFile });
started.defer(() => simulator.close());
const simulatedRun = z.object({ stage: z.string(), undone: z.boolean().optional() });
const simulatedCluster = z.object({
  machines: z.array(z.object({ name: z.string(), uid: z.string(), earlierRuns: z.array(simulatedRun), run: simulatedRun.optional() })),
  nodes: z.array(z.object({ name: z.string(), ready: z.string() })),
  etcd: z.object({ membersEver: z.number() }),
});

const areStarted = (): boolean => workers.every(({ hasSaid }) => hasSaid('worker ready'));
await untilTrue('both workers to start', areStarted);
const store = await openStore(parseStoreAddress(installation.store, 'the store'));
started.defer(store.close);
const records = createClusterRecords(store);

await timeCreates('without faults', calm);

const injected = new Map<string, number>();
const done = new AbortController();
const injecting = injectFaults(done.signal);
await Promise.all([timeCreates(`with faults, beside ${calm.length} scales`, names.slice(calm.length)), scaleAll(calm)]).finally(() =>
  done.abort(),
);
await injecting;
print(`faults: ${[...injected].map(([fault, times]) => `${fault} ${times} times`).join(', ')}`);

const problems = Object.keys(installation.faults).flatMap((fault) =>
  injected.has(fault) ? [] : [`too few clusters for the fault "${fault}"`],
);
let retried = 0;
await inLanes(names, 4, async (name) => problems.push(...(await check(name)).map((problem) => `${name}: ${problem}`)));
const known = await simulator.call('control/list', {}, { signal: AbortSignal.timeout(60_000), answer: z.array(z.unknown()) });
if (known.length !== clusters) problems.push(`the simulator has ${known.length} clusters`);
print(`checked ${clusters} clusters: ${problems.length} problems; ${retried} steps needed more than one attempt`);
problems.forEach(print);

if (idle > 0) await measureRest();
await started.disposeAsync();
if (problems.length === 0) await rm(root, { recursive: true });
else process.exitCode = 1;

async function timeCreates(how: string, created: readonly string[]): Promise<void> {
  const startedAt = performance.now();
  await createClusters(client, { names: created, parallel, send });
  const seconds = (performance.now() - startedAt) / 1000;
  print(`${created.length} clusters ${how}: ${seconds.toFixed(0)} s, ${(created.length / seconds).toFixed(2)} a second`);
}

/** Adds a worker Machine to each cluster. Waits only for the acknowledgement; the final check verifies that each scale was completed. */
async function scaleAll(scaled: readonly string[]): Promise<void> {
  await inLanes(scaled, 1, async (name) => {
    const request = { owner: { role: 'worker', name: `${name}-md-0` }, replicas: 4, actor: 'bench' } as const;
    const handle = client.workflow.getHandle(clusterWorkflowId(name));
    await send(() => handle.executeUpdate(commandUpdate('scale'), { updateId: 'scale', args: [request] }));
    // The pause spreads the scale commands over the time in which faults are injected.
    await delay(1_000);
  });
}

/** Kills one of the two Temporal workers in each round. Injects each other fault, such as a network cut, once every six rounds. */
async function injectFaults(signal: AbortSignal): Promise<void> {
  const others = Object.entries(installation.faults);
  const isDue = (): Promise<boolean> => delay(every * 500, true, { signal }).catch(() => false);
  const lasting: Promise<unknown>[] = [];
  for (let round = 0; await isDue(); round += 1) {
    const [fault, inject] = others[round % 6] ?? [];
    if (fault !== undefined && inject !== undefined) {
      count(fault);
      lasting.push(inject(Math.floor(round / 6) % 2));
    }
    if (!(await isDue())) break;
    // Kills no Temporal worker while one is still starting, because on a slow machine none would ever finish starting.
    if (!areStarted()) continue;
    workers[(injected.get('worker killed') ?? 0) % 2]?.kill();
    count('worker killed');
  }
  await Promise.all(lasting);
}

function count(fault: string): void {
  injected.set(fault, (injected.get(fault) ?? 0) + 1);
  say(`${new Date().toISOString()} ${fault}`);
}

/** Checks that a cluster's workflow, the store and the simulator agree about the cluster. Returns the problems found. */
async function check(name: string): Promise<readonly string[]> {
  const verbs = calm.includes(name) ? ['create', 'scale'] : ['create'];
  const { identity, machines, operations } = await until(`the operations of ${name} to end`, async () => {
    const state = await stateOf(name);
    return state.operations.some(({ phase }) => phase === 'Running') ? undefined : state;
  });
  const [record, journal, simulated] = await Promise.all([
    records.load(identity.uid),
    records.readJournal(identity.uid),
    simulator.call('control/read', { cluster: identity.uid }, { signal: AbortSignal.timeout(60_000), answer: simulatedCluster }),
  ]);
  const steps = journal.filter(({ kind }) => kind === 'step');
  retried += steps.filter(({ attempts = 1 }) => attempts > 1).length;
  const finished = steps.filter(({ outcome }) => outcome === 'done').map(({ subject, action }) => `${action} ${subject}`);
  const commands = journal.filter(({ kind }) => kind === 'command').map(({ action, outcome }) => `${action} ${outcome}`);
  const runs = simulated.machines.flatMap(({ run, earlierRuns }) => [...earlierRuns, ...(run === undefined ? [] : [run])]);
  const comparisons: readonly (readonly [what: string, found: unknown, wanted: unknown])[] = [
    ['operations', operations.map(({ verb, phase }) => `${verb} ${phase}`), verbs.map((verb) => `${verb} Succeeded`)],
    ['commands in the journal', commands, verbs.flatMap((verb) => [`${verb} accepted`, `${verb} done`])],
    ['phases of Machines', machines.map(({ phase }) => phase), Array.from({ length: 3 + verbs.length }, () => 'Running')],
    ['Machines in the store', identify(record?.machines ?? []), identify(machines)],
    ['machines in the simulator', identify(simulated.machines), identify(machines)],
    [
      'Nodes',
      simulated.nodes.map((node) => `${node.name} ${node.ready}`).toSorted(),
      machines.map((each) => `${each.name} True`).toSorted(),
    ],
    ['members that etcd ever had', simulated.etcd.membersEver, 1],
    ['steps done twice', finished.filter((step, index) => finished.indexOf(step) !== index), []],
    ['runs of kubeadm', runs.map(({ stage }) => stage).toSorted(), ['init', ...machines.slice(1).map(() => 'join')]],
  ];
  return comparisons.flatMap(([what, found, wanted]) =>
    isDeepStrictEqual(found, wanted) ? [] : [`${what}: ${JSON.stringify(found)}, not ${JSON.stringify(wanted)}`],
  );
}

function identify(machines: readonly { readonly name: string; readonly uid: string }[]): readonly string[] {
  return machines.map(({ name, uid }) => `${name} ${uid}`).toSorted();
}

async function measureRest(): Promise<void> {
  const read = async () => {
    const backends = z.array(z.object({ pid: z.number() })).parse(await installation.postgres.query('select pid from pg_stat_activity'));
    const own = Object.entries(installation.processes).map(([name, { pid }]) => ({ name, pid: pid() }));
    const all = [...own, ...backends.map(({ pid }) => ({ name: 'PostgreSQL', pid }))];
    // Ignores processes that have ended, such as the PostgreSQL backend that answered the query of pg_stat_activity.
    const costs = await Promise.all(all.map(async (each) => ({ ...each, ...(await readProcessCost(each.pid).catch(() => undefined)) })));
    return new Map(costs.map((cost) => [cost.pid, cost]));
  };
  // Waits before measuring the idle cost, because a restarted worker first queries every cluster workflow.
  await delay(idle * 1000);
  const before = await read();
  await delay(idle * 1000);
  print(`${clusters} clusters at rest, for ${idle} s:`);
  for (const [name, costs] of Map.groupBy((await read()).values(), (cost) => cost.name)) {
    const spent = costs.reduce(
      (sum, { pid, cpuSeconds }) => sum + (cpuSeconds === undefined ? 0 : cpuSeconds - (before.get(pid)?.cpuSeconds ?? 0)),
      0,
    );
    const memory = name === 'PostgreSQL' ? '' : `, peak ${costs[0]?.peakMiB?.toFixed(0)} MiB`;
    print(`  ${name.padEnd(10)} ${(spent / idle).toFixed(3)} of a core${memory}`);
  }
  const [size] = z
    .array(z.object({ text: z.string() }))
    .parse(await installation.postgres.query('select pg_size_pretty(pg_database_size(current_database())) as text'));
  print(`  the store takes ${size?.text}`);
}
