import { loadavg } from 'node:os';
import { defined } from '../api/defined.ts';
import type { ByHand } from './by-hand.ts';
import { applyGenerated, deleteBySlipway, lastOperation, readState } from './by-slipway.ts';
import { criticalPath, summarizePath } from './critical-path.ts';
import type { Installation } from './installation.ts';
import { readSpans } from './read-spans.ts';
import type { Round } from './results.ts';
import { formatSize, type Size } from './size.ts';
import { setTimeout as delay } from 'node:timers/promises';
import type { Client } from '@temporalio/client';
import { runCommand } from './run-command.ts';

export type Measured = {
  readonly round: Round;
  /** Memory of the worker process in MiB while the cluster existed. */
  readonly workerMemory: number;
  readonly idleTasksPerMinute?: number;
};

/** Measures the creation of a cluster by hand with kubeadm, by Slipway and by the peer tool, one cluster at a time. */
export async function measureCreate(request: {
  readonly byHand: ByHand;
  readonly installation: Installation;
  readonly size: Size;
  readonly handFirst: boolean;
  /** Program of another tool; undefined: none. */
  readonly peer?: string | undefined;
  /** Minutes for which to observe Slipway's idle cluster; 0: none. */
  readonly idleMinutes: number;
}): Promise<Measured> {
  const { byHand, installation, size, handFirst, peer, idleMinutes } = request;
  const [load = Number.NaN] = loadavg();
  const measurePeer = async (): Promise<number | undefined> => (peer === undefined ? undefined : createByPeer(peer, size));
  const before: { readonly hand?: number; readonly another?: number | undefined } = handFirst
    ? { hand: await createByHand(byHand, size) }
    : { another: await measurePeer() };
  const name = `bench-${formatSize(size).replace('+', '-')}`;
  try {
    const seconds = await applyGenerated(installation, name, size);
    const state = await readState(installation.client, name);
    const path = summarizePath(criticalPath(await readSpans(installation.client, state), lastOperation(state)));
    const workerMemory = await installation.workerMemory();
    const idle = idleMinutes > 0 ? { idleTasksPerMinute: await countIdleTasks(installation.client, idleMinutes) } : {};
    const removal = await deleteBySlipway(installation, name);
    const round = {
      byHand: before.hand ?? (await createByHand(byHand, size)),
      slipway: seconds,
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

async function createByHand(byHand: ByHand, size: Size): Promise<number> {
  const name = 'bench-by-hand';
  await byHand.delete(name);
  try {
    return await byHand.create(name, size);
  } finally {
    await byHand.delete(name);
  }
}

/** Returns the number of workflow tasks per minute of all open workflows while nothing happens, from their histories. */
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
 * Creates and deletes a cluster with another tool's program. It gets the numbers of control planes and workers as
 * arguments, and its last line is the number of seconds until all Nodes were Ready.
 */
async function createByPeer(program: string, { controlPlanes, workers }: Size): Promise<number> {
  const { output } = await runCommand(program, [String(controlPlanes), String(workers)]);
  const last = output.trimEnd().split('\n').at(-1) ?? '';
  if (/^\d+(\.\d+)?$/.test(last)) return Number(last);
  throw new Error(`the last line of ${program} is no number of seconds: ${JSON.stringify(last)}`);
}
