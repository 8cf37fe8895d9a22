import {
  ScheduleAlreadyRunning,
  ScheduleOverlapPolicy,
  WorkflowFailedError,
  type Client,
  type ScheduleDescription,
  type ScheduleHandle,
  type ScheduleOptions,
} from '@temporalio/client';
import { z } from 'zod';
import { describeTime, type BackupSchedule } from '../../api/backup-schedule.ts';
import { toTemporalCron } from '../../api/cron-times.ts';
import { defined } from '../../api/defined.ts';
import type { BackupFailure } from '../../domain/backup/backup-health.ts';
import type { BackupScheduleView, ScheduleSource } from '../../domain/backup/backup-view.ts';
import { isPauseOfPerson } from '../../domain/backup/pause-of-person.ts';
import { ifFound } from './lookups.ts';
import { startsAs, type ScheduleStart } from './schedules.ts';

const argsSchema = z.looseObject({
  uid: z.string(),
  source: z.enum(['manifest', 'command', 'default']),
  schedule: z.object({
    name: z.string(),
    cron: z.string(),
    timeZone: z.string().exactOptional(),
    keep: z.object({ last: z.number(), hourly: z.number(), daily: z.number() }),
    maxAgeMs: z.number(),
    catchupWindowMs: z.number(),
    drillEveryMs: z.number().exactOptional(),
    paused: z.literal(true).exactOptional(),
  }),
});

const resultSchema = z.looseObject({ notRemoved: z.string().exactOptional() });

export type BackupSchedules = ReturnType<typeof createBackupSchedules>;

type Wanted = {
  readonly cluster: { readonly name: string; readonly uid: string };
  readonly schedule: BackupSchedule;
  readonly source: ScheduleSource;
  readonly actor: string;
};

/** Manages the Temporal schedules that start backups, at most one for each cluster. Users can also pause and trigger them in the Web UI. */
export function createBackupSchedules({
  client,
  start,
}: {
  readonly client: Pick<Client, 'schedule' | 'workflow'>;
  readonly start: ScheduleStart;
}) {
  const handleOf = (cluster: string): ScheduleHandle => client.schedule.getHandle(start.scheduleId(cluster));
  return {
    /** Creates or updates the cluster's schedule. A pause or resume by the user stays unless `schedule.paused` has changed. */
    async ensure({ cluster, schedule, source, actor }: Wanted): Promise<void> {
      const input = {
        cluster: cluster.name,
        uid: cluster.uid,
        origin: 'scheduled',
        actor: `schedule ${schedule.name}`,
        keep: schedule.keep,
        schedule,
        source,
      };
      const typedSearchAttributes = start.searchAttributes(cluster.name);
      const wanted: Pick<ScheduleOptions, 'spec' | 'action' | 'policies'> = {
        spec: { cronExpressions: [...toTemporalCron(schedule.cron)], ...defined({ timezone: schedule.timeZone }) },
        action: {
          type: 'startWorkflow',
          workflowType: start.workflowType,
          taskQueue: start.taskQueue,
          workflowId: start.workflowId(cluster.name),
          args: [input],
          typedSearchAttributes,
          staticSummary: `${cluster.name}: scheduled backup (${describeTime(schedule)})`,
          // Times out a stuck backup workflow, because Temporal skips scheduled backups while one is running.
          workflowExecutionTimeout: '24 hours',
        },
        // Skips a backup if the previous one still runs. Does not pause after a failure, because the next backup may
        // succeed.
        policies: { overlap: ScheduleOverlapPolicy.SKIP, catchupWindow: schedule.catchupWindowMs, pauseOnFailure: false },
      };
      const state = { paused: schedule.paused === true, note: noteOf(schedule, actor) };
      try {
        const memo = { cluster: cluster.name };
        await client.schedule.create({ scheduleId: start.scheduleId(cluster.name), ...wanted, state, memo, typedSearchAttributes });
      } catch (error) {
        if (!(error instanceof ScheduleAlreadyRunning)) throw error;
        // Leaves an up-to-date backup schedule untouched, so that a pause or resume by the user stays.
        if (await startsAs(handleOf(cluster.name), { input, taskQueue: start.taskQueue })) return;
        const present = source === 'default' ? readInput(await handleOf(cluster.name).describe()) : undefined;
        // The default does not replace a schedule that an earlier Slipway version has set by command, and kept only in Temporal.
        if (present?.uid === cluster.uid && present.source === 'command') return;
        await handleOf(cluster.name).update((before) => {
          const last = readInput(before);
          const stays = last?.uid === cluster.uid && isPauseOfPerson(last.schedule, schedule, before.state.paused);
          return { ...wanted, state: { ...before.state, ...(stays ? {} : state) }, typedSearchAttributes };
        });
      }
    },

    async remove(cluster: string): Promise<void> {
      await ifFound(handleOf(cluster).delete());
    },

    async find(cluster: string): Promise<BackupScheduleView | undefined> {
      const found = await ifFound(handleOf(cluster).describe());
      const input = found === undefined ? undefined : readInput(found);
      if (found === undefined || input === undefined) return undefined;
      return {
        ...input.schedule,
        source: input.source,
        scheduleId: found.scheduleId,
        pausedNow: found.state.paused,
        note: found.state.note ?? '',
        createdAt: found.info.createdAt.getTime(),
        next: found.info.nextActionTimes.map((time) => time.getTime()),
      };
    },

    /** Pauses or resumes the schedule; Temporal shows `note` with it. @returns false if there is no schedule */
    pause: (cluster: string, paused: boolean, note: string) => succeeds(handleOf(cluster)[paused ? 'pause' : 'unpause'](note)),

    /** Starts a backup now, unless one is running. @returns false if there is no schedule */
    trigger: (cluster: string) => succeeds(handleOf(cluster).trigger(ScheduleOverlapPolicy.SKIP)),

    /** Returns the failure of the cluster's most recently ended backup, scheduled or not; undefined if it succeeded. */
    async findFailure(cluster: string): Promise<BackupFailure | undefined> {
      const query = `WorkflowType='${start.workflowType}' AND ClusterName='${cluster}' AND ExecutionStatus!='Running'`;
      // Temporal lists the most recently ended run first. If that one succeeded, there is no current failure.
      for await (const { workflowId, runId, status, startTime } of client.workflow.list({ query, pageSize: 1 })) {
        const [at, result] = [startTime.getTime(), client.workflow.getHandle(workflowId, runId).result()];
        if (status.name !== 'COMPLETED') return { at, message: await reasonOf(result, status.name) };
        const { notRemoved } = resultSchema.safeParse(await result).data ?? {};
        return notRemoved === undefined ? undefined : { at, message: notRemoved, isStored: true };
      }
      return undefined;
    },
  };
}

/** Returns the input of a schedule's backups, or undefined if this version does not know its form. */
function readInput({ action }: ScheduleDescription): z.infer<typeof argsSchema> | undefined {
  const args: readonly unknown[] = action.args ?? [];
  return argsSchema.safeParse(args[0]).data;
}

async function succeeds(call: Promise<void>): Promise<boolean> {
  return (await ifFound(call.then(() => true))) ?? false;
}

function noteOf({ keep, paused, ...schedule }: BackupSchedule, actor: string): string {
  return `${paused === true ? 'paused; ' : ''}${describeTime(schedule)}, keeps the newest ${keep.last}, ${keep.hourly} hourly, ${keep.daily} daily; set by ${actor}`;
}

async function reasonOf(result: Promise<unknown>, status: string): Promise<string> {
  try {
    await result;
  } catch (error) {
    let cause: unknown = error instanceof WorkflowFailedError ? error.cause : error;
    while (cause instanceof Error && cause.cause instanceof Error) cause = cause.cause;
    if (cause instanceof Error) return cause.message;
  }
  return `its workflow was ${status.toLowerCase()}`;
}
