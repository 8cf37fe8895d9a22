import type { BackupRetention } from '../../api/backup-schedule.ts';
import type { BackupOrigin } from '../../domain/backup/backup-manifest.ts';
import type { RecoverRequest } from '../../domain/commands/recover.ts';
import type { CheckedSource } from '../../domain/recovery/checked-backup.ts';
import { type EndpointChoice } from '../../domain/recovery/decide-endpoint.ts';
import type { Restorable } from '../../domain/recovery/restorable.ts';
import type { RecoveryBackupResult } from '../../domain/recovery/safety-backup.ts';

/**
 * Inputs and results of the workflows for backups and recoveries. The CLI, schedules and the cluster workflow start
 * them.
 */

/**
 * Input of the workflow that takes one backup. It runs independently of the cluster workflow, because a snapshot changes nothing in etcd.
 */
export type BackupInput = {
  readonly cluster: string;
  /** ID for the backup. Undefined: made from the time and random digits. */
  readonly id?: string;
  /** UID of the cluster for which the backup schedule was created. Only set if such a schedule starts the backup. */
  readonly uid?: string;
  readonly origin: BackupOrigin;
  readonly actor: string;
  readonly reason?: string;
  /** Retention rule for older backups, applied once this backup is complete. Only set for scheduled backups. */
  readonly keep?: BackupRetention;
  /**
   * Takes the backup from a survivor if etcd has no majority. Schedules do not set it, because copies of one survivor would displace
   * good backups.
   */
  readonly withoutMajority?: 'also';
  /** True if the cluster is about to be deleted. */
  readonly isLast?: true;
};

/** `survivor`: a backup for the recovery to restore, taken only if etcd has no majority. `present`: the state that it replaces. `paused`: the state after the control planes have stopped. */
export type RecoveryBackupInput = Pick<BackupInput, 'cluster' | 'id' | 'uid' | 'actor' | 'reason'> & {
  readonly of: 'survivor' | 'present' | 'paused';
};

export type BackupLocation = ({ readonly kind: 'file'; readonly path: string } | { readonly kind: 'url'; readonly url: string }) & {
  readonly bytes: number;
};

/** Returns the ID of a cluster's backup schedule in Temporal. */
export function backupScheduleId(cluster: string): string {
  return `cluster/${cluster}/backup-schedule`;
}

/** Input of `recoverManagedCluster`. */
export type RecoverManagedInput = {
  readonly cluster: { readonly name: string; readonly uid: string };
  /** The checked backup to restore. Undefined for a move to new addresses, which takes its own. */
  readonly backup?: RecoverRequest['backup'];
  readonly request: Omit<RecoverRequest, 'backup' | 'isComplete'>;
  /** Result of the attempt to back up a survivor, which makes another backup needless while etcd has no majority. */
  readonly survivor?: RecoveryBackupResult;
  readonly skipBackup?: true;
};

/**
 * Input of `recoverLostCluster`, for a cluster without a workflow. `backup` is the result of `checkBackup`. `changes` lists the data losses
 * that the user has confirmed.
 */
export type RecoverLostInput = {
  readonly endpoint?: EndpointChoice;
  readonly name: string;
  readonly uid: string;
  readonly backup: Restorable;
  readonly changes: readonly string[];
  readonly skipBackup?: true;
  readonly allowDataLoss?: true;
  readonly actor: string;
  readonly reason?: string;
};

/** `present` is the backup of the state that the recovery replaces, if the workflow has tried to take one. */
export type RecoveryBegun = { readonly operationId: string; readonly present?: RecoveryBackupResult };

/**
 * Input of `recoverOntoNew`, which creates a cluster from another's backup. `checked` is the result of `checkSource`. `changes` lists the
 * consequences that the user has confirmed.
 */
export type RecoverOntoInput = {
  readonly name: string;
  readonly checked: CheckedSource;
  readonly allowClone: boolean;
  readonly endpoint?: EndpointChoice;
  readonly changes: readonly string[];
  readonly actor: string;
  readonly reason?: string;
};
