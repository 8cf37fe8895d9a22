import type { BackupSchedule } from '../../api/backup-schedule.ts';
import { providerOf } from '../../api/provider-name.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { ScheduleSource } from './backup-view.ts';

/** The backup schedule that applies to a cluster: the one in the manifest, else the one that a CLI command has set. */
export type WantedSchedule = { readonly schedule: BackupSchedule; readonly source: ScheduleSource; readonly actor?: string };

export function wantedSchedule({ desired, backupSchedule }: Pick<ClusterState, 'desired' | 'backupSchedule'>): WantedSchedule | undefined {
  if (desired.backupSchedule !== undefined) return { schedule: desired.backupSchedule, source: 'manifest' };
  return backupSchedule === undefined ? undefined : { schedule: backupSchedule.schedule, source: 'command', actor: backupSchedule.actor };
}

/** Returns a warning if a cluster on hosts or in a cloud has no backup schedule. Docker and simulated clusters are for trials. */
export function warnOfNoSchedule(state: Pick<ClusterState, 'desired' | 'backupSchedule'>): readonly string[] {
  const { name, controlPlane } = state.desired;
  if (providerOf(controlPlane.infrastructure) !== 'ssh' || wantedSchedule(state) !== undefined) return [];
  return [
    `cluster ${name} has no backup schedule: if it loses etcd, everything since its last backup is gone. Add a BackupSchedule to its manifest (docs/manifests.md)`,
  ];
}
