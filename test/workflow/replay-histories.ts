import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type History, historyToJSON } from '@temporalio/common/proto-utils';
import type { TestWorkflowEnvironment } from '@temporalio/testing';
import { Worker } from '@temporalio/worker';
import { workflowTypes } from '../../workflows/contracts/contracts.ts';
import { workflowBundle } from './workflow-bundle.ts';

type Recorded = { readonly workflowId: string; readonly history: History };

/** Returns the histories of all workflows on the server, or of those whose ID `isMeant` accepts. */
export async function fetchHistories(
  env: TestWorkflowEnvironment,
  isMeant: (workflowId: string) => boolean = () => true,
): Promise<readonly Recorded[]> {
  const histories: Recorded[] = [];
  for await (const { workflowId, runId } of env.client.workflow.list()) {
    if (isMeant(workflowId)) histories.push({ workflowId, history: await env.client.workflow.getHandle(workflowId, runId).fetchHistory() });
  }
  return histories;
}

const knownPaths = new Set<string>();

/**
 * True if a workflow history is worth replaying, because this process has not yet seen the same sequence of events. Always true for a
 * cluster's own workflow, whose decisions also depend on its state.
 */
export function isNewPath({ history }: Recorded): boolean {
  const path = (history.events ?? []).map(
    (event) =>
      event.workflowExecutionStartedEventAttributes?.workflowType?.name ??
      event.activityTaskScheduledEventAttributes?.activityType?.name ??
      event.workflowExecutionSignaledEventAttributes?.signalName ??
      event.eventType,
  );
  const isKnown = knownPaths.has(path.join());
  knownPaths.add(path.join());
  return !isKnown || path[0] === workflowTypes.cluster;
}

/** Returns a line for each history that the current code cannot replay, and that a new worker therefore could not continue. */
export async function replay(histories: readonly Recorded[]): Promise<readonly string[]> {
  const failures: string[] = [];
  for await (const { workflowId, error } of Worker.runReplayHistories({ workflowBundle: workflowBundle() }, histories)) {
    if (error === undefined) continue;
    const kept = await keep(histories.filter((recorded) => recorded.workflowId === workflowId));
    failures.push(`${workflowId}: ${error.name}: ${error.message} (its runs are in ${kept})`);
  }
  return failures;
}

/** Saves histories and returns their folder, because the order of events that broke a replay may not come again. */
async function keep(histories: readonly Recorded[]): Promise<string> {
  const folder = join(import.meta.dirname, '../../test-output', `replay-${Date.now()}`);
  await mkdir(folder, { recursive: true });
  for (const [index, { history }] of histories.entries()) await writeFile(join(folder, `${index}.json`), toText(history));
  return folder;
}

/** A history that was read from a file is JSON already, and has its times as text. */
function toText(history: History): string {
  const time: unknown = history.events?.[0]?.eventTime;
  return typeof time === 'string' ? JSON.stringify(history) : historyToJSON(history);
}
