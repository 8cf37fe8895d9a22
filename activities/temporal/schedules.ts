import { isDeepStrictEqual } from 'node:util';
import type { ScheduleHandle } from '@temporalio/client';
import type { SearchAttributePair } from '@temporalio/common';

/** Workflow type, task queue and IDs of a kind of schedule. The worker passes them in, because activities must not import workflows. */
export type ScheduleStart = {
  readonly workflowType: string;
  readonly taskQueue: string;
  readonly scheduleId: (cluster: string) => string;
  /** Prefix of the IDs of the workflows that the schedule starts. Temporal appends the scheduled time. */
  readonly workflowId: (cluster: string) => string;
  readonly searchAttributes: (cluster: string) => SearchAttributePair[];
};

/**
 * True if the schedule already starts workflows with this input on this task queue. Schedules of older Slipway versions
 * may use a queue that no worker serves any more.
 */
export async function startsAs(
  handle: ScheduleHandle,
  { input, taskQueue }: { readonly input: unknown; readonly taskQueue: string },
): Promise<boolean> {
  const { action } = await handle.describe();
  const args: readonly unknown[] = action.args ?? [];
  return action.taskQueue === taskQueue && isDeepStrictEqual(args[0], input);
}
