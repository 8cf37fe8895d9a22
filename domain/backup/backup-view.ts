import type { BackupSchedule } from '../../api/backup-schedule.ts';
import type { PhaseRecord } from '../state/step.ts';
import type { BackupHeader } from './backup-manifest.ts';

/** An entry in a list of backups: the metadata that can be read without the backup key. */
export type ListedBackup = Omit<BackupHeader, 'recipient'> & {
  readonly keyId: string;
  readonly bytes: number;
  /** Damage found when the backup was last verified; undefined if there was none. */
  readonly damaged?: BackupDamage;
  /** True if the backup is of an earlier cluster with the same name. */
  readonly ofFormerCluster?: true;
};

/** Report of damage. It is stored beside the backup, so that all installations that use the destination see it. */
export type BackupDamage = { /** When the damage was found, in epoch milliseconds. */ readonly at: number; readonly reason: string };

/** An object at the backup destination that is not a backup, or has a format that this version of Slipway cannot read. */
export type UnreadableBackup = { readonly key: string; readonly reason: string };

export type BackupList = {
  /** Address of the destination that contains the backups. */
  readonly location: string;
  /** The cluster's backups, newest first. */
  readonly backups: readonly ListedBackup[];
  readonly unreadable: readonly UnreadableBackup[];
  /** The spans of which each moment can be restored, oldest first, in epoch milliseconds. Undefined: there are none. */
  readonly spans?: readonly { readonly since: number; readonly until: number }[];
};

/** How many pieces of the recorded changes were read. Each fault names changes that are damaged or missing. */
export type CheckedChanges = { readonly pieces: number; readonly changes: number; readonly faults: readonly string[] };

/** Where a backup schedule was set. One in the manifest overrides one from a CLI command, and only `apply` can change it. */
export type ScheduleSource = 'manifest' | 'command' | 'default';

export type BackupScheduleView = BackupSchedule & {
  readonly source: ScheduleSource;
  /** ID of the schedule in Temporal's Web UI. */
  readonly scheduleId: string;
  readonly pausedNow: boolean;
  readonly note: string;
  /** When the schedule was created, in epoch milliseconds. */
  readonly createdAt: number;
  /** Times of the next backups in epoch milliseconds, earliest first. */
  readonly next: readonly number[];
};

export type BackupKeyView = {
  readonly keyId: string;
  readonly createdAt: number;
  readonly isCurrent: boolean;
  readonly exported?: { readonly at: number; readonly actor: string };
};

/** Result of a successful `verify`. If a backup has a problem, `verify` fails instead. */
export type VerifiedBackup = {
  readonly id: string;
  readonly bytes: number;
  /** True if the backup is of an earlier cluster with the same name. */
  readonly ofFormerCluster?: true;
  readonly parts: readonly { readonly path: string; readonly bytes: number }[];
  readonly etcd: BackupHeader['etcd'];
  readonly createdAt: number;
  /** Milliseconds that it took to fetch, decrypt and check the backup. */
  readonly checkedInMs: number;
  readonly restored?: RestoredSnapshot;
  /** Undefined: the cluster has no recorded changes. */
  readonly changes?: CheckedChanges;
};

/** Result of a test that restored the snapshot into a separate etcd and started it. */
export type RestoredSnapshot = {
  readonly etcdVersion: string;
  readonly revision: number;
  readonly totalKeys: number;
  /** Milliseconds from the snapshot file to an etcd that answers requests. */
  readonly restoredInMs: number;
};

export type BackupResult = {
  readonly backup: ListedBackup;
  /** IDs of older backups that the retention removed. */
  readonly removed: readonly string[];
  /** Why older backups could not be removed; the new backup is complete anyway. */
  readonly notRemoved?: string;
  /** Errors of survivors whose snapshot failed. They may have newer data than the backup. */
  readonly skipped?: readonly string[];
};

/** Progress of a running backup, as its workflow returns it to a query. */
export type BackupProgress = { readonly id: string; readonly phases: readonly PhaseRecord<string>[] };

/** A command's change to the backup schedule that is stored with the cluster. `set` keeps the settings that are not given. */
export type ScheduleRequest =
  | { readonly kind: 'set'; readonly schedule: Partial<BackupSchedule> }
  | { readonly kind: 'remove' }
  | { readonly kind: 'pause'; readonly paused: boolean };

/**
 * A request to show, remove, pause or trigger a cluster's backup schedule. With `settled`, the answer waits until the latest change has
 * reached the Temporal schedule.
 */
export type ScheduleQuestion =
  | { readonly kind: 'show'; readonly settled?: true }
  | { readonly kind: 'remove' }
  | { readonly kind: 'pause'; readonly paused: boolean }
  | { readonly kind: 'trigger' };
