import type { BackupResult } from '../backup/backup-view.ts';
import { quorumOf } from '../quorum/membership.ts';
import type { RecoverySurvey } from './decide-recovery.ts';

/** A backup for a recovery, or why it failed. Neither is set if none was needed. */
export type RecoveryBackupResult = Partial<BackupResult> & {
  readonly problem?: string;
  /** True if the backup failed because etcd has no majority and no member yields a snapshot. */
  readonly isBeyondSaving?: true;
};

export function apiAnswers({ kubelets }: Pick<RecoverySurvey, 'kubelets'>): boolean {
  return kubelets !== undefined;
}

/** Decides whether a recovery may overwrite etcd, given the backup of the state that it replaces. */
export function decideOverwrite(
  { problem, isBeyondSaving }: RecoveryBackupResult,
  survey: Pick<RecoverySurvey, 'kubelets'>,
): { readonly action: 'recover' | 'refuse'; readonly reasons: readonly string[] } {
  if (problem === undefined) return { action: 'recover', reasons: [] };
  // Slipway may fail to reach the Machines of a cluster that still takes writes.
  if (isBeyondSaving === true && !apiAnswers(survey)) return { action: 'recover', reasons: [] };
  return {
    action: 'refuse',
    reasons: [
      `the present state cannot be backed up, so the recovery could not be taken back: ${problem}`,
      'Mend the cause and run the command again, or add --skip-backup to lose the present state',
    ],
  };
}

/** Returns why the backup of a stopped control plane with this number of etcd members may lack writes. Undefined: it has all. */
export function whyIncomplete({ backup, skipped = [] }: BackupResult, members: number): string | undefined {
  if (backup.survivor?.withoutLog === true) return "etcd's log could not be applied";
  // Every committed write is on a majority, so the snapshots of any majority include it.
  return members - skipped.length < quorumOf(members) ? skipped.join('; ') : undefined;
}
