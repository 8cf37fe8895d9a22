import { defineSearchAttributeKey, SearchAttributeType } from '@temporalio/common';
import { getExternalWorkflowHandle, proxyActivities, workflowInfo } from '@temporalio/workflow';
import type { createPatchScheduleActivities } from '../../activities/entry/patch-schedule-activities.ts';
import { defined } from '../../api/defined.ts';
import { hasSameTimes, type PatchTimes, type ScheduledPatch } from '../../domain/state/schedules.ts';
import { chore } from '../contracts/activity-options.ts';
import { clusterWorkflowId, scheduledPatchSignal } from '../contracts/messages.ts';
import type { ClusterInbox } from './cluster-inbox.ts';

/** Search attribute in which Temporal records the time for which a schedule has started a workflow. */
const scheduledTimeKey = defineSearchAttributeKey('TemporalScheduledStartTime', SearchAttributeType.DATETIME);

/** Passes a run of the patch schedule to the cluster workflow, because a Temporal schedule can start a workflow but cannot signal one. */
export async function startScheduledPatch(input: ScheduledPatch): Promise<void> {
  const { typedSearchAttributes, startTime } = workflowInfo();
  const at = (typedSearchAttributes.get(scheduledTimeKey) ?? startTime).getTime();
  await getExternalWorkflowHandle(clusterWorkflowId(input.cluster)).signal(scheduledPatchSignal, { ...input, at });
}

const { syncPatchSchedule } = proxyActivities<ReturnType<typeof createPatchScheduleActivities>>({
  ...chore,
  summary: 'the schedule of patches',
});

/** Keeps Temporal's patch schedule equal to the stored one. Each new run of the workflow restores it if Temporal has lost it. */
export class PatchScheduleKeeper {
  readonly #inbox: ClusterInbox;
  /** The times that this workflow run last wrote to Temporal. */
  #known: PatchTimes | undefined;

  constructor(inbox: ClusterInbox) {
    this.#inbox = inbox;
  }

  async sync(): Promise<void> {
    const { identity: cluster, patchSchedule: schedule, phase } = this.#inbox.current();
    if (hasSameTimes(schedule, this.#known) || phase === 'Deleting') return;
    await syncPatchSchedule({ cluster, ...defined({ schedule }) });
    this.#known = schedule;
  }
}
