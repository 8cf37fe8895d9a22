import { setTimeout as sleep } from 'node:timers/promises';
import type { BackupSchedule } from '../../api/backup-schedule.ts';
import { findDifferences } from '../../api/compare/find-differences.ts';
import type { BackupScheduleView, ScheduleQuestion, ScheduleSource } from '../../domain/backup/backup-view.ts';
import { wantedSchedule } from '../../domain/backup/wanted-schedule.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { activityStartedAt, cancellationSignal, reportProgress } from '../runtime/progress.ts';
import { AdmissionRefusedError } from '../runtime/request-errors.ts';
import { findManaged } from '../temporal/find-managed.ts';
import type { Services } from '../services/services.ts';

const pollMs = 200;
/**
 * Milliseconds to wait for the cluster workflow to write its backup schedule to Temporal. The wait is shorter after a failed write, because
 * a user is waiting at a terminal.
 */
const patienceMs = { failing: 10_000, slow: 50_000 } as const;

/** The backup schedule in Temporal does not match the one in the cluster workflow's state yet. */
class ScheduleNotSettledError extends Error {
  override readonly name = 'ScheduleNotSettledError';

  constructor(cluster: string) {
    super(
      `cluster ${cluster} has stored the schedule, but Temporal has not applied it yet. Slipway retries at least once a minute; the condition Managed in slipway describe cluster ${cluster} shows the error.`,
    );
  }
}

/**
 * Manages Temporal's schedule of a cluster's backups. The cluster workflow decides what it should be; see
 * BackupScheduleKeeper.
 */
export function createBackupScheduleActivities({ clusters, schedules, catalog, now }: Services) {
  /** Starts a backup unless the schedule is paused or the cluster has a recent one. If the destination fails, that backup reports it. */
  const backUpIfLacking = async (cluster: ClusterIdentity): Promise<void> => {
    const schedule = await schedules.find(cluster.name);
    if (schedule === undefined || schedule.pausedNow) return;
    const recent = await catalog.findRecent(cluster, cancellationSignal()).catch(() => undefined);
    if (recent === undefined || Math.abs(now() - recent.createdAt) > schedule.maxAgeMs) await schedules.trigger(cluster.name);
  };
  const findSettled = async (cluster: string): Promise<BackupScheduleView | undefined> => {
    for (;;) {
      const [state, found] = await Promise.all([findManaged(clusters, cluster), schedules.find(cluster)]);
      if (isAsKept(state, found)) return found;
      const isFailing = state.failures?.some(({ chore }) => chore === 'keep the backup schedule') === true;
      if (now() - activityStartedAt() > patienceMs[isFailing ? 'failing' : 'slow']) throw new ScheduleNotSettledError(cluster);
      reportProgress({ phase: 'schedule of backups', waitingFor: "Temporal to apply the cluster's backup schedule" });
      await sleep(pollMs, undefined, { signal: cancellationSignal() });
    }
  };

  return {
    /** Creates or updates the Temporal schedule of a cluster's backups, or removes it if `schedule` is undefined. */
    async syncBackupSchedule(request: {
      cluster: ClusterIdentity;
      schedule?: BackupSchedule;
      /** Defaults to 'manifest'. */ source?: ScheduleSource;
      actor: string;
      /** True if the cluster must not wait for the schedule's next run to get a backup. */
      isBackupExpected?: boolean;
    }): Promise<void> {
      const { cluster, schedule, source = 'manifest', actor } = request;
      await (schedule === undefined ? schedules.remove(cluster.name) : schedules.ensure({ cluster, schedule, source, actor }));
      if (request.isBackupExpected === true) await backUpIfLacking(cluster);
    },

    /** Changes a cluster's backup schedule and returns the result. @throws AdmissionRefusedError if the cluster has no schedule */
    async changeBackupSchedule(request: {
      cluster: string;
      change: ScheduleQuestion;
      actor: string;
    }): Promise<BackupScheduleView | undefined> {
      const { cluster, change, actor } = request;
      const there = (done: boolean): void => {
        if (!done) {
          throw new AdmissionRefusedError(
            `cluster ${cluster} has no schedule of backups. Nothing was changed. Run: slipway backup schedule cluster/${cluster} --cron "*/10 * * * *"`,
          );
        }
      };
      if (change.kind === 'show' && change.settled === true) return findSettled(cluster);
      const state = await findManaged(clusters, cluster);
      switch (change.kind) {
        case 'show':
          break;
        case 'remove':
          // Removes only a Temporal schedule that the cluster workflow does not manage, such as one from an earlier Slipway version.
          there(wantedSchedule(state) === undefined && (await schedules.find(cluster)) !== undefined);
          await schedules.remove(cluster);
          break;
        case 'pause':
          there(await schedules.pause(cluster, change.paused, `${change.paused ? 'paused' : 'resumed'} by ${actor}`));
          break;
        case 'trigger':
          there(await schedules.trigger(cluster));
          break;
      }
      return schedules.find(cluster);
    },
  };
}

function isAsKept(state: ClusterState, found: BackupScheduleView | undefined): boolean {
  const wanted = wantedSchedule(state);
  if (wanted === undefined || found === undefined) return wanted === undefined && found === undefined;
  const { source, scheduleId: _id, pausedNow: _paused, note: _note, createdAt: _created, next: _next, ...schedule } = found;
  return source === wanted.source && findDifferences(schedule, wanted.schedule).length === 0;
}
