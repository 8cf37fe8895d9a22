import type { BackupSchedule } from '../../api/backup-schedule.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { ScheduleSource } from './backup-view.ts';

/** The backup schedule that applies to a cluster: the one in the manifest, else the one that a CLI command has set. */
export type WantedSchedule = { readonly schedule: BackupSchedule; readonly source: ScheduleSource; readonly actor?: string };

export function wantedSchedule({ desired, backupSchedule }: Pick<ClusterState, 'desired' | 'backupSchedule'>): WantedSchedule | undefined {
  if (desired.backupSchedule !== undefined) return { schedule: desired.backupSchedule, source: 'manifest' };
  return backupSchedule === undefined ? undefined : { schedule: backupSchedule.schedule, source: 'command', actor: backupSchedule.actor };
}
