import { basename } from 'node:path';
import { defined } from '../../api/defined.ts';
import { isBackupId } from '../../domain/backup/backup-id.ts';
import type { BackupHeader } from '../../domain/backup/backup-manifest.ts';
import { isDatedAhead, sortNewestFirst } from '../../domain/backup/backup-order.ts';
import type { BackupList, ListedBackup } from '../../domain/backup/backup-view.ts';
import { findNewest } from '../../domain/backup/newest-backup.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { BackupDestination, StoredObject } from '../seams/backup-destination.ts';
import { inBatches } from '../runtime/until-all-ended.ts';
import { damageKeyOf, readDamage } from './damage-marks.ts';
import {
  BackupCredentialsError,
  BackupDamagedError,
  BackupNotFoundError,
  BackupTruncatedError,
  BackupVersionError,
  ForeignBackupError,
} from './errors.ts';
import { decodeHeader, HEADER_LIMIT_BYTES } from './object-header.ts';
import type { OpenRequest } from './open-backup.ts';

const EXTENSION = '.slipway-backup';
const parallelReads = 8;

type Expected = { readonly name: string; readonly uid?: string; readonly id: string };

/** Finds backups at a destination by cluster and ID. */
export type BackupCatalog = {
  /** Lists the backups of all past and present clusters with this name, newest first. With `uid`, lists only that cluster's backups. */
  list(cluster: { readonly name: string; readonly uid?: string }, signal: AbortSignal): Promise<BackupList>;
  /**
   * Returns the usable backup with the latest date, and one that is dated ahead only if there is no other. Mostly reads one header, where
   * `list` reads all.
   */
  findRecent(cluster: Pick<ClusterIdentity, 'name' | 'uid'>, signal: AbortSignal): Promise<ListedBackup | undefined>;
  /** @throws BackupNotFoundError */
  find(cluster: string, id: string, signal: AbortSignal): Promise<{ readonly key: string; readonly backup: ListedBackup }>;
  /** Opens a backup file and returns its stream with everything needed to decrypt it. @throws BackupNotFoundError */
  open(expected: Expected, keys: OpenRequest['keys'], signal: AbortSignal): Promise<OpenRequest>;
  /** Returns the name of the cluster that the backup was taken of. @throws BackupNotFoundError */
  ownerOf(id: string, signal: AbortSignal): Promise<string>;
};

export function backupKeyOf(cluster: Pick<ClusterIdentity, 'name' | 'uid'>, id: string): string {
  return `${cluster.name}/${cluster.uid}/${id}${EXTENSION}`;
}

/** Returns the backup ID in an object's key. The result may be no valid ID if a user renamed the object. */
export function backupIdOf(key: string): string {
  return basename(key, EXTENSION);
}

export function createBackupCatalog(destination: BackupDestination): BackupCatalog {
  const listObjects = async ({ name, uid }: { readonly name: string; readonly uid?: string }, signal: AbortSignal) => {
    const all = await destination.list(`${name}/${uid === undefined ? '' : `${uid}/`}`, signal);
    const keys = new Set(all.map(({ key }) => key));
    return all.filter(({ key }) => key.endsWith(EXTENSION)).map((object) => ({ ...object, isMarked: keys.has(damageKeyOf(object.key)) }));
  };

  const readHeader = async (
    { key, bytes, isMarked }: StoredObject & { readonly isMarked: boolean },
    signal: AbortSignal,
  ): Promise<ListedBackup | undefined> => {
    const beginning = await destination.readBeginning(key, HEADER_LIMIT_BYTES, signal);
    // The backup was deleted from the destination after it was listed.
    if (beginning === undefined) return undefined;
    const { header } = decodeHeader(beginning, key);
    // If a backup's header does not match its file name, a user copied or renamed the file. It is not listed as a backup, because retention
    // would count and delete it under the wrong ID.
    if (backupKeyOf(header.cluster, header.id) !== key) {
      const found = `backup ${header.id} of cluster ${header.cluster.name} (UID ${header.cluster.uid})`;
      throw new ForeignBackupError(key, found, 'the backup in its file name');
    }
    const damaged = isMarked ? await readDamage(destination, key, signal) : undefined;
    return { ...toListed(header, bytes), ...defined({ damaged }) };
  };

  const find: BackupCatalog['find'] = async (cluster, id, signal) => {
    // Looks up only valid backup IDs, because the ID becomes part of an object's key.
    const objects = isBackupId(id) ? await listObjects({ name: cluster }, signal) : [];
    let problem: unknown;
    // Tries each file with this backup ID, because some may be copies in another cluster's folder, which are rejected.
    for (const object of objects.filter(({ key }) => key.endsWith(`/${id}${EXTENSION}`))) {
      try {
        const backup = await readHeader(object, signal);
        if (backup !== undefined) return { key: object.key, backup };
      } catch (error) {
        if (!isOfOneObject(error)) throw error;
        problem ??= error;
      }
    }
    throw problem ?? new BackupNotFoundError(id, cluster, destination.location, objects.length);
  };

  return {
    find,
    async list(cluster, signal) {
      const objects = await listObjects(cluster, signal);
      const backups: ListedBackup[] = [];
      const unreadable: { key: string; reason: string }[] = [];
      let refusal: unknown;
      await inBatches(objects, parallelReads, async (object) => {
        try {
          const backup = await readHeader(object, signal);
          if (backup !== undefined) backups.push(backup);
        } catch (error) {
          if (!isOfOneObject(error)) throw error;
          if (error instanceof BackupCredentialsError) refusal ??= error;
          unreadable.push({ key: object.key, reason: error.message });
        }
      });
      // If no backup could be read and access was denied, the credentials are wrong for the whole destination, so the listing fails.
      if (backups.length === 0 && refusal !== undefined) throw refusal;
      return {
        location: destination.location,
        backups: sortNewestFirst(backups, Date.now()),
        unreadable,
      };
    },
    async findRecent(cluster, signal) {
      let ahead: ListedBackup | undefined;
      // A backup's ID begins with its date.
      for (const object of (await listObjects(cluster, signal)).toReversed()) {
        const backup = await readHeader(object, signal).catch((error: unknown) => {
          if (!isOfOneObject(error) || error instanceof BackupCredentialsError) throw error;
        });
        if (!backup || findNewest([backup]) === undefined) continue;
        if (!isDatedAhead(backup, Date.now())) return backup;
        ahead ??= backup;
      }
      return ahead;
    },
    async ownerOf(id, signal) {
      // Lists object names without reading the objects, because each key begins with its cluster's name.
      const objects = isBackupId(id) ? await destination.list('', signal) : [];
      const owners = new Set(
        objects.filter(({ key }) => key.endsWith(`/${id}${EXTENSION}`)).flatMap(({ key }) => key.split('/').slice(0, 1)),
      );
      const [first, ...others] = owners;
      if (first === undefined) throw new BackupNotFoundError(id, undefined, destination.location);
      if (others.length === 0) return first;
      // Several clusters have a file with this backup ID, so one is a copy. The backup's header names the cluster that owns it.
      for (const owner of owners) {
        const isIts = await find(owner, id, signal).then(
          () => true,
          (error: unknown) => !isOfOneObject(error),
        );
        if (isIts) return owner;
      }
      return first;
    },
    async open(expected, keys, signal) {
      const { name: cluster, id } = expected;
      const { key } = await find(cluster, id, signal);
      const object = await destination.open(key, signal);
      if (object === undefined) throw new BackupNotFoundError(id, cluster, destination.location);
      return { object, where: `backup ${id} of cluster ${cluster}`, keys, expected };
    },
  };
}

/** True for errors that concern a single backup, so that the other backups at the destination can still be read. */
function isOfOneObject(error: unknown): error is Error {
  return [BackupDamagedError, BackupTruncatedError, BackupVersionError, ForeignBackupError, BackupCredentialsError].some(
    (known) => error instanceof known,
  );
}

export function toListed({ recipient, ...header }: BackupHeader, bytes: number): ListedBackup {
  return { ...header, keyId: recipient.keyId, bytes };
}
