import { DEFAULT_BACKUP_SCHEDULE, describeTime, usualLimits, type BackupSchedule } from '../../api/backup-schedule.ts';
import { condition, type Condition } from '../state/conditions.ts';
import { isDatedAhead } from './backup-order.ts';
import { type DrillRecord, describeDrills } from './drill.ts';

/**
 * A failed backup. `isStored`: the backup itself is complete, but older ones could not be removed. `at`: epoch
 * milliseconds.
 */
export type BackupFailure = { readonly at: number; readonly message: string; readonly isStored?: true };

/** Whether a cluster could be recovered as it stands. `obstacles`: why not. `notJudged`: why that could not be checked. */
export type RecoveryOutlook = { readonly obstacles?: readonly string[]; readonly notJudged?: string };

/** The latest copy of a backup to other hosts: the names of the Machines that got it, and why others did not. */
export type BackupCopy = { readonly id: string; readonly machines: readonly string[]; readonly problem?: string };

/** Status of a cluster's backups, as `slipway describe` shows it. Times are in epoch milliseconds. */
export type BackupFacts = RecoveryOutlook & {
  /**
   * Newest backup that is not known to be damaged. undefined if there is none, or if the destination could not be read;
   * `problem` then says why.
   */
  readonly newest?: { readonly id: string; readonly createdAt: number; readonly kubernetesVersion?: string };
  readonly count: number;
  /** Set if changes are recorded: how much a recovery would lose now, and why recording fails, if it does. */
  readonly recording?: { readonly lossMs: number; readonly problem?: string };
  /** IDs of backups that `verify` found damaged, newest first. */
  readonly damaged?: readonly string[];
  readonly problem?: string;
  /** Name of the Machine on whose host the backups lie, if Slipway runs there. */
  readonly storedOn?: string;
  readonly copy?: BackupCopy;
  readonly schedule?: Pick<BackupSchedule, 'cron' | 'timeZone' | 'drillEveryMs'> & {
    readonly maxAgeMs: number;
    readonly paused: boolean;
    readonly since: number;
  };
  /** Undefined if no drill has run. */
  readonly drill?: DrillRecord;
  /** Why the latest backup attempt failed; undefined if it succeeded. */
  readonly failure?: BackupFailure;
  /**
   * The key that encrypts new backups; the first backup creates it. Undefined also if no key opens the newest backup. Unless the user has
   * exported the key, losing this Slipway installation makes the backups unreadable.
   */
  readonly key?: { readonly keyId: string; readonly exportedAt?: number };
};

/** Age in milliseconds at which the newest backup counts as too old if the cluster has no backup schedule. */
const UNSCHEDULED_MAX_AGE_MS = 24 * 3_600_000;

/**
 * Returns the condition BackupsHealthy, which says whether the cluster has a usable backup that is recent enough. If there are several
 * problems, reports the most serious.
 */
export function backupCondition(cluster: string, facts: BackupFacts, now: number): Condition {
  const type = 'BackupsHealthy';
  const { newest, schedule, failure, key, problem, drill, copy } = facts;
  const drilled = drill === undefined ? '' : `; ${describeDrills(drill)}`;
  const damaged = facts.damaged === undefined ? '' : `; damaged: ${facts.damaged.join(', ')}`;
  const unsure = facts.notJudged === undefined ? '' : `; whether a recovery could finish is unknown: ${facts.notJudged}`;
  const failed = `${damaged}${describeFailure(failure)}${unsure}${drilled}`;
  // Backups count as unhealthy if the worker cannot reach their destination, because it could not recover from them.
  if (problem !== undefined) return condition(type, 'False', { reason: 'DestinationUnavailable', message: problem });
  if (newest === undefined) {
    const advice =
      schedule === undefined
        ? `take one with slipway backup create cluster/${cluster}, or schedule them with slipway backup schedule cluster/${cluster}`
        : `the schedule is ${describeTime(schedule)}`;
    // A cluster without a backup is unprotected, so the condition is False even if its new schedule has not had time to run.
    return condition(type, 'False', {
      reason: 'NoBackup',
      message: `there is no ${facts.damaged === undefined ? '' : 'good '}backup: ${advice}${failed}`,
      since: schedule?.since,
    });
  }
  if (facts.obstacles !== undefined) {
    const message = `the cluster could not be recovered from backup ${newest.id} as it stands: ${facts.obstacles.join('; ')}`;
    return condition(type, 'False', { reason: 'NotRecoverable', message });
  }
  if (isDatedAhead(newest, now)) {
    const message = `the newest backup ${newest.id} is dated ${minutes(newest.createdAt - now)} ahead, so its age is unknown: check the clock, then run: slipway backup create cluster/${cluster}${failed}`;
    return condition(type, 'False', { reason: 'DatedAhead', message });
  }
  const limit = schedule === undefined ? UNSCHEDULED_MAX_AGE_MS : limitOf(schedule);
  const age = now - newest.createdAt;
  const keyProblem = findKeyProblem(key);
  if (age > limit) {
    const pausedNote = schedule?.paused === true ? '; the schedule is paused' : '';
    const message = `the newest backup ${newest.id} is ${minutes(age)} old, the limit is ${minutes(limit)}${pausedNote}${failed}`;
    return condition(type, 'False', {
      reason: 'TooOld',
      message: [message, keyProblem?.message].filter((part) => part !== undefined).join('; '),
      since: newest.createdAt + limit,
    });
  }
  if (drill?.last.action === 'fail') {
    const message = `${describeDrills(drill)}; to repeat it, run: slipway backup drill ${cluster}`;
    return condition(type, 'False', { reason: 'DrillFailed', message, since: drill.last.at });
  }
  if (facts.storedOn !== undefined && key !== undefined && (copy?.machines ?? []).length === 0) {
    const why = copy?.problem === undefined ? '' : ` (the copy failed on ${copy.problem})`;
    const message = `the newest backup lies only on the host of Machine ${facts.storedOn}, and would be lost with it${why}: it needs another host that runs, or SLIPWAY_BACKUPS on a network share or S3`;
    return condition(type, 'False', {
      reason: 'OnOwnHost',
      message: keyProblem === undefined ? message : `${message}; ${keyProblem.message}`,
    });
  }
  if (keyProblem !== undefined) return condition(type, 'False', { ...keyProblem, message: keyProblem.message + drilled });
  if (schedule?.paused === true) {
    const message = `the schedule is paused; the newest backup is ${newest.id}${drilled}`;
    return condition(type, 'True', { reason: 'SchedulePaused', message, since: newest.createdAt });
  }
  const planned = schedule === undefined ? '' : `; the schedule is ${describeTime(schedule)}`;
  const copied = copy === undefined ? '' : `; a copy lies on ${copy.machines.join(', ')}`;
  const message = `${facts.count === 1 ? '1 backup' : `${facts.count} backups, the newest`} ${newest.id}, ${minutes(age)} old${copied}${planned}${failed}`;
  return condition(type, 'True', { reason: 'Fresh', message, since: newest.createdAt });
}

/**
 * Returns the age in milliseconds at which the newest backup counts as too old. A stored limit of 30 minutes is replaced by one derived
 * from the cron expression, because earlier releases stored that default even for daily schedules.
 */
function limitOf({ cron, maxAgeMs }: { readonly cron: string; readonly maxAgeMs: number }): number {
  return maxAgeMs === DEFAULT_BACKUP_SCHEDULE.maxAgeMs ? usualLimits(cron).maxAgeMs : maxAgeMs;
}

/** Puts first in a condition's message how much a recovery would lose now, if changes are recorded. */
export function withLoss(health: Condition, { recording }: BackupFacts): Condition {
  if (recording === undefined) return health;
  const { lossMs, problem } = recording;
  const why = problem === undefined || lossMs < 10_000 ? '' : `, because changes cannot be recorded (${problem})`;
  return { ...health, message: `a recovery would lose the last ${minutes(lossMs + 999)}${why}; ${health.message}` };
}

function describeFailure(failure: BackupFailure | undefined): string {
  if (failure === undefined) return '';
  return failure.isStored === true
    ? `; older ones could not be removed: ${failure.message}`
    : `; the last attempt failed: ${failure.message}`;
}

function findKeyProblem(key: BackupFacts['key']): { readonly reason: string; readonly message: string } | undefined {
  if (key === undefined) {
    return {
      reason: 'NoKey',
      message: 'this installation lacks the key of the newest backup, which another installation made',
    };
  }
  if (key.exportedAt !== undefined) return undefined;
  return {
    reason: 'KeyNotExported',
    message: `the backup key ${key.keyId} was never exported: if this installation is lost, no backup can be decrypted. Run: slipway backup key export -f FILE`,
  };
}

/** Formats a duration: "59s", "12m", "3h05m". */
function minutes(milliseconds: number): string {
  const seconds = Math.max(0, Math.floor(milliseconds / 1000));
  if (seconds < 60) return `${seconds}s`;
  const whole = Math.floor(seconds / 60);
  return whole < 60 ? `${whole}m` : `${Math.floor(whole / 60)}h${String(whole % 60).padStart(2, '0')}m`;
}
