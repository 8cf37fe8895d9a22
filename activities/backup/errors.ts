import { FinalError } from '../runtime/final-error.ts';

/** Errors of taking, reading and checking backups. */

/** The backup is incomplete, because an upload or a copy was interrupted. */
export class BackupTruncatedError extends Error {
  override readonly name = 'BackupTruncatedError';

  constructor(where: string) {
    super(`${where} is truncated. Nothing of it was used. Use another backup, or another copy of this one.`);
  }
}

/** The backup's content was altered, or the object is no backup. */
export class BackupDamagedError extends Error {
  override readonly name = 'BackupDamagedError';

  constructor(where: string, what: string) {
    super(`${where}: ${what}. Nothing of it was used. Use another backup, or another copy of this one.`);
  }
}

/** The test restore of a backup failed because of the worker's host, for example its full disk. The backup may be intact. */
export class RestoreNotTriedError extends Error {
  override readonly name = 'RestoreNotTriedError';

  constructor(where: string, evidence: string) {
    super(
      `${where} could not be restored on the worker's host: ${evidence}. The backup may be intact, so it was not marked as damaged. Check that host (space for temporary files, load, etcd's programs), and verify the backup again.`,
    );
  }
}

/** A later Slipway version wrote the backup. */
export class BackupVersionError extends Error {
  override readonly name = 'BackupVersionError';

  constructor(where: string, version: number, known: number) {
    super(
      `${where} has format version ${version}, and this Slipway reads ${known}. Nothing of it was used. Use the Slipway that wrote it, or a later one.`,
    );
  }
}

/** None of the available keys can decrypt the backup. `olderId` is the newest backup that one of them can. */
export class BackupKeyError extends Error {
  override readonly name = 'BackupKeyError';

  constructor(where: string, keyId: string, known: readonly { readonly keyId: string }[], olderId?: string) {
    const at = [...new Set(known.map((key) => key.keyId))].join(', ') || 'none';
    const older = olderId === undefined ? '' : ` The available keys open the older backup ${olderId}, which --backup ${olderId} chooses.`;
    super(
      `${where} is encrypted with backup key ${keyId}; available keys: ${at}. Nothing of it was used. Pass the file from slipway backup key export with --key FILE.${older}`,
    );
  }
}

/** The backup belongs to another cluster, possibly one with the same name. */
export class ForeignBackupError extends Error {
  override readonly name = 'ForeignBackupError';

  constructor(where: string, found: string, expected: string) {
    super(`${where} belongs to ${found}, not to ${expected}. Nothing of it was used.`);
  }
}

export class BackupNotFoundError extends FinalError {
  override readonly name = 'BackupNotFoundError';

  /** @param others number of the cluster's other files in the destination, which `backup list` shows */
  constructor(id: string | undefined, cluster: string | undefined, destination: string, others = 0) {
    const backup = id === undefined ? `${others === 0 ? '' : 'usable '}backup` : `backup ${id}`;
    const what = cluster === undefined ? `no cluster has a ${backup}` : `cluster ${cluster} has no ${backup}`;
    const next =
      others === 0 ? "If backups are kept elsewhere, set the worker's SLIPWAY_BACKUPS." : `Run: slipway backup list cluster/${cluster}`;
    super(`${what} in ${destination}. Nothing was changed. ${next}`);
  }
}

/** The cluster has no backup, but an earlier cluster with its name has one. */
export class OnlyFormerBackupError extends FinalError {
  override readonly name = 'OnlyFormerBackupError';

  constructor(cluster: string, id: string) {
    super(
      `cluster ${cluster} has no backup of its own: backup ${id} is of an earlier cluster with that name. Nothing was changed. For its data in a new cluster, run: slipway recover cluster/NEW --from ${id}`,
    );
  }
}

/** No etcd member can provide a snapshot. */
export class NoSnapshotMemberError extends Error {
  override readonly name = 'NoSnapshotMemberError';

  constructor(cluster: string, reasons: readonly string[]) {
    super(
      `no etcd member of cluster ${cluster} can be asked for a snapshot: ${reasons.join('; ')}. No backup was taken; earlier ones are unharmed.`,
    );
  }
}

/** The backup destination rejects the credentials, or they lack a permission. */
export class BackupCredentialsError extends FinalError {
  override readonly name = 'BackupCredentialsError';
}

/** The backup destination has no free space. */
export class BackupDestinationFullError extends FinalError {
  override readonly name = 'BackupDestinationFullError';
}

/** The bucket or directory for backups does not exist. */
export class BackupDestinationMissingError extends FinalError {
  override readonly name = 'BackupDestinationMissingError';
}

/** The backup destination does not answer or reports an internal error. A retry may succeed. */
export class BackupDestinationUnreachableError extends Error {
  override readonly name = 'BackupDestinationUnreachableError';
}
