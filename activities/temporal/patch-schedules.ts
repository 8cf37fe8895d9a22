import { ScheduleAlreadyRunning, ScheduleOverlapPolicy, type Client, type ScheduleOptions } from '@temporalio/client';
import { describeTime } from '../../api/backup-schedule.ts';
import { toTemporalCron } from '../../api/cron-times.ts';
import { defined } from '../../api/defined.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { patchCatchUpMs, type PatchSchedule, type ScheduledPatch } from '../../domain/state/schedules.ts';
import { ifFound } from './lookups.ts';
import { startsAs, type ScheduleStart } from './schedules.ts';

export type PatchSchedules = ReturnType<typeof createPatchSchedules>;

/** What Temporal knows of a patch schedule. `next`: times of its next runs, in epoch milliseconds. */
export type PatchRuns = { readonly paused: boolean; readonly next: readonly number[] };

type Cluster = Pick<ClusterIdentity, 'name' | 'uid'>;

/** Manages the Temporal schedules that start patches of hosts, at most one for each cluster. */
export function createPatchSchedules({ client, start }: { readonly client: Pick<Client, 'schedule'>; readonly start: ScheduleStart }) {
  const { workflowType, taskQueue } = start;
  const handleOf = (cluster: string) => client.schedule.getHandle(start.scheduleId(cluster));
  const isAsStored = (cluster: Cluster, schedule: PatchSchedule) =>
    startsAs(handleOf(cluster.name), { input: inputOf(cluster, schedule), taskQueue });
  return {
    /** Creates or updates the cluster's schedule. A pause in the Web UI stays. */
    async ensure(cluster: Cluster, schedule: PatchSchedule): Promise<void> {
      const { name } = cluster;
      const typedSearchAttributes = start.searchAttributes(name);
      const wanted: Pick<ScheduleOptions, 'spec' | 'action' | 'policies' | 'typedSearchAttributes'> = {
        spec: { cronExpressions: [...toTemporalCron(schedule.cron)], ...defined({ timezone: schedule.timeZone }) },
        action: {
          type: 'startWorkflow',
          workflowType,
          taskQueue,
          workflowId: start.workflowId(name),
          args: [inputOf(cluster, schedule)],
          typedSearchAttributes,
          staticSummary: `${name}: scheduled patch (${describeTime(schedule)})`,
          // Ends a run that no worker has taken in time, because Temporal skips the following runs while it is open.
          workflowExecutionTimeout: patchCatchUpMs,
        },
        policies: { overlap: ScheduleOverlapPolicy.SKIP, catchupWindow: patchCatchUpMs, pauseOnFailure: false },
        typedSearchAttributes,
      };
      try {
        await client.schedule.create({ scheduleId: start.scheduleId(name), ...wanted });
      } catch (error) {
        if (!(error instanceof ScheduleAlreadyRunning)) throw error;
        if (!(await isAsStored(cluster, schedule))) await handleOf(name).update(({ state }) => ({ ...wanted, state }));
      }
    },

    async remove(cluster: string): Promise<void> {
      await ifFound(handleOf(cluster).delete());
    },

    /** Returns undefined unless Temporal has exactly this schedule. */
    async find(cluster: Cluster, schedule: PatchSchedule): Promise<PatchRuns | undefined> {
      if ((await ifFound(isAsStored(cluster, schedule))) !== true) return undefined;
      const { state, info } = await handleOf(cluster.name).describe();
      return { paused: state.paused, next: info.nextActionTimes.map((time) => time.getTime()) };
    },
  };
}

function inputOf({ name, uid }: Cluster, { cron, timeZone }: PatchSchedule): ScheduledPatch {
  return { cluster: name, uid, times: { cron, ...defined({ timeZone }) } };
}
