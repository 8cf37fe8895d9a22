import { loadavg } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import type { Client } from '@temporalio/client';
import { defined } from '../api/defined.ts';
import { prepareByHand } from './by-hand.ts';
import { applyGenerated, deleteBySlipway, lastOperation, readState } from './by-slipway.ts';
import { criticalPath, summarizePath } from './critical-path.ts';
import { startInstallation } from './installation.ts';
import { readContainersCpu } from './process-cost.ts';
import { readSpans } from './read-spans.ts';
import { renderReport } from './report.ts';
import type { CreateResults, Round } from './results.ts';
import { describeRun, readFlags, removeOnSignals, say, writeResults } from './run-bench.ts';
import { runCommand } from './run-command.ts';
import { formatSize, parseSize, type Size } from './size.ts';

/**
 * Compares how long plain kubeadm and Slipway take to create a cluster. They run alternately on this host, with the same image.
 *
 *   npm run bench:create -- --sizes 1+1,3+3 --rounds 3 --idle-minutes 3 --port 19330 --ui-port 19331 [--peer PROGRAM]
 */
const flags = readFlags({ sizes: '1+1,3+3', rounds: 3, 'idle-minutes': 3, port: 19_330, 'ui-port': 19_331, peer: '' });
const sizes = flags.sizes.split(',').map(parseSize);

removeOnSignals();
await using byHand = await prepareByHand();
await using installation = await startInstallation(flags);
const empty = (await installation.workerCost()).residentMiB;
const measured = new Map(sizes.map((size): [Size, Measured[]] => [size, []]));
for (let round = 1; round <= flags.rounds; round += 1) {
  for (const size of sizes) {
    const idleMinutes = round === flags.rounds && size === sizes.at(-1) ? flags['idle-minutes'] : 0;
    const result = await measureCreate(size, round % 2 === 1, idleMinutes);
    measured.get(size)?.push(result);
    say(`round ${round}, ${formatSize(size)}: ${JSON.stringify({ ...result.round, path: undefined })}`);
  }
}

const all = [...measured.values()].flat();
const results: CreateResults = {
  ...(await describeRun()),
  sizes: [...measured].map(([size, each]) => ({ size: formatSize(size), rounds: each.map(({ round }) => round) })),
  workerMemory: { empty, most: Math.max(empty, ...all.map(({ workerMemory }) => workerMemory)) },
  ...defined({ idleTasksPerMinute: all.at(-1)?.idleTasksPerMinute }),
};
process.stdout.write(renderReport(results));
await writeResults(results, 'create');

type Measured = {
  readonly round: Round;
  /** Memory of the worker process in MiB while the cluster existed. */
  readonly workerMemory: number;
  readonly idleTasksPerMinute?: number;
};

/**
 * Measures the creation of a cluster by hand with kubeadm, by Slipway and by the peer tool, one cluster at a time.
 * @param idleMinutes how long to observe Slipway's idle cluster
 */
async function measureCreate(size: Size, handFirst: boolean, idleMinutes: number): Promise<Measured> {
  const [load = Number.NaN] = loadavg();
  const measurePeer = async (): Promise<number | undefined> => (flags.peer === '' ? undefined : createByPeer(flags.peer, size));
  const before: { readonly hand?: number; readonly another?: number | undefined } = handFirst
    ? { hand: await byHand.measure(size) }
    : { another: await measurePeer() };
  const name = `bench-${formatSize(size).replace('+', '-')}`;
  try {
    const seconds = await applyGenerated(installation, name, size);
    const state = await readState(installation.client, name);
    const machinesCpu = await readContainersCpu(state.machines.map((machine) => machine.name));
    const path = summarizePath(criticalPath(await readSpans(installation.client, state), lastOperation(state)));
    const workerMemory = (await installation.workerCost()).residentMiB;
    const idle = idleMinutes > 0 ? { idleTasksPerMinute: await countIdleTasks(installation.client, idleMinutes) } : {};
    const removal = await deleteBySlipway(installation, name);
    const round = {
      byHand: before.hand ?? (await byHand.measure(size)),
      slipway: seconds,
      machinesCpu,
      delete: removal,
      path,
      load,
      ...defined({ peer: before.another ?? (await measurePeer()) }),
    };
    return { round, workerMemory, ...idle };
  } catch (error) {
    // Removes the incomplete cluster. An error of the removal is ignored, because the first error matters more.
    await deleteBySlipway(installation, name).catch(() => undefined);
    throw error;
  }
}

/** Returns how many workflow tasks per minute all open workflows run while the cluster is idle, counted from their histories. */
async function countIdleTasks(client: Client, minutes: number): Promise<number> {
  const before = await countTasks(client);
  await delay(minutes * 60_000);
  return ((await countTasks(client)) - before) / minutes;
}

async function countTasks(client: Client): Promise<number> {
  let count = 0;
  for await (const { workflowId, runId } of client.workflow.list({ query: 'ExecutionStatus = "Running"' })) {
    const { events } = await client.workflow.getHandle(workflowId, runId).fetchHistory();
    count += (events ?? []).filter((event) => event.workflowTaskCompletedEventAttributes != null).length;
  }
  return count;
}

/**
 * Runs an external program that creates and deletes a cluster with another tool. The program's arguments are the numbers of control-plane
 * and worker nodes. Its last output line must be the seconds until all Nodes were Ready.
 */
async function createByPeer(program: string, { controlPlanes, workers }: Size): Promise<number> {
  const { output } = await runCommand(program, [String(controlPlanes), String(workers)]);
  const last = output.trimEnd().split('\n').at(-1) ?? '';
  if (/^\d+(\.\d+)?$/.test(last)) return Number(last);
  throw new Error(`the last line of ${program} is no number of seconds: ${JSON.stringify(last)}`);
}
