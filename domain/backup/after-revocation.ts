import type { ClusterState } from '../state/cluster-state.ts';
import { findBackupRefusal } from './admit-backup.ts';
import type { BackupOrigin } from './backup-manifest.ts';
import { wantedSchedule } from './wanted-schedule.ts';

/**
 * Returns the origin of the backup that follows a revocation: 'scheduled' if a schedule's retention can remove it later. Undefined if the
 * cluster cannot be backed up now, or its owner has declined backups.
 */
export function backupAfterRevocation(state: ClusterState): BackupOrigin | undefined {
  const wanted = wantedSchedule(state);
  const isDeclined = wanted === undefined ? state.backupSchedule?.isRemoved === true : wanted.schedule.paused === true;
  if (isDeclined || findBackupRefusal(state) !== undefined) return undefined;
  return wanted === undefined ? 'manual' : 'scheduled';
}
