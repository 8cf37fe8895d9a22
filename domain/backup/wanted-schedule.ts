import { describeTime, HOSTS_BACKUP_SCHEDULE, type BackupSchedule } from '../../api/backup-schedule.ts';
import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { providerOf } from '../../api/provider-name.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { findBackupRefusal } from './admit-backup.ts';
import type { ScheduleSource } from './backup-view.ts';

export type WantedSchedule = { readonly schedule: BackupSchedule; readonly source: ScheduleSource; readonly actor?: string };

type Scheduled = Pick<ClusterState, 'desired' | 'backupSchedule'>;

/** True for a cluster on hosts or in a cloud. Docker and simulated clusters are for trials. */
export function needsBackups({ controlPlane }: DesiredCluster): boolean {
  return providerOf(controlPlane.infrastructure) === 'ssh';
}

/** Returns the backup schedule that applies: the one in the manifest, else the one that is stored with the cluster, else the default. */
export function wantedSchedule({ desired, backupSchedule: kept }: Scheduled): WantedSchedule | undefined {
  if (desired.backupSchedule !== undefined) return { schedule: desired.backupSchedule, source: 'manifest' };
  if (kept !== undefined) return kept.isRemoved === true ? undefined : { schedule: kept.schedule, source: 'command', actor: kept.actor };
  return needsBackups(desired) ? { schedule: HOSTS_BACKUP_SCHEDULE, source: 'default', actor: 'default' } : undefined;
}

/** True if the cluster must have a backup by now: it needs backups, can be backed up, and its creation has ended or stopped. */
export function isBackupExpected(state: ClusterState): boolean {
  const isCreated = state.phase === 'Provisioned' || state.operations.every(({ phase }) => phase !== 'Running');
  return needsBackups(state.desired) && isCreated && findBackupRefusal(state) === undefined;
}

/**
 * Stores the manifest's schedule with the cluster when the next specification lacks it, because the default's retention could delete
 * backups that this schedule keeps. A pause ends, because no manifest asks for it any more.
 */
export function keepDroppedSchedule(state: ClusterState, next: DesiredCluster): Pick<ClusterState, 'backupSchedule'> {
  const { desired, backupSchedule: kept, appliedAt: at = state.createdAt } = state;
  if (!needsBackups(next) || desired.backupSchedule === undefined || next.backupSchedule !== undefined || kept !== undefined) return {};
  const { paused: _paused, ...schedule } = desired.backupSchedule;
  return { backupSchedule: { schedule, actor: 'an earlier manifest', at, isFromManifest: true } };
}

/** Returns an earlier specification for an undo or a recovery, with the backup schedule of the current one. */
export function keepSchedule(earlier: DesiredCluster, current: DesiredCluster): DesiredCluster {
  if (!needsBackups(current)) return earlier;
  const { backupSchedule: _earlier, ...rest } = earlier;
  return { ...rest, ...defined({ backupSchedule: current.backupSchedule }) };
}

/** Returns a note for the plan of a manifest that drops its BackupSchedule, because the schedule goes on. */
export function warnOfKeptSchedule(before: Scheduled, after: Scheduled): readonly string[] {
  const kept = wantedSchedule(after);
  if (before.desired.backupSchedule === undefined || kept?.source !== 'command') return [];
  const { name } = after.desired;
  return [
    `cluster ${name} keeps its backup schedule ${describeTime(kept.schedule)}. To end it afterwards: slipway backup schedule cluster/${name} --remove`,
  ];
}
