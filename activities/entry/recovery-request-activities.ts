import { defined } from '../../api/defined.ts';
import { withoutEmpty } from '../../api/generate/without-empty.ts';
import { countsAsNewest, findNewest } from '../../domain/backup/newest-backup.ts';
import type { CheckedBackup } from '../../domain/recovery/checked-backup.ts';
import type { NewestKeys } from '../../domain/recovery/newest-keys.ts';
import { isBackupId } from '../../domain/backup/backup-id.ts';
import { mayHaveJoined } from '../../domain/state/machine.ts';
import { backupIdOf } from '../backup/backup-catalog.ts';
import { unsealKeys } from '../backup/backup-key.ts';
import { BackupKeyError, BackupNotFoundError, OnlyFormerBackupError } from '../backup/errors.ts';
import { readBackup, type ReadBackup, specificationToRestore } from '../backup/read-backup.ts';
import { findNewestKeys, type KeyDeps, type KeyRequest, storeSettledKeys } from '../keys/newest-keys.ts';
import { cancellationSignal, reportProgress } from '../runtime/progress.ts';
import { type EndedAccessDeps, withoutEndedAccess } from '../recovery/without-ended-access.ts';
import type { Services } from '../services/services.ts';

type BackupCheckDeps = Pick<Services, 'catalog' | 'keys' | 'box'>;

/** Selects the backup to read. `key` is the user's exported backup key file, encrypted by the CLI. */
export type BackupCheck = {
  readonly cluster: string;
  readonly uid?: string;
  readonly id?: string;
  readonly key?: string;
  readonly actor?: string;
  /** True if an older backup may stand in for one whose key is missing. A recovery would lose more writes by that, so its user must choose. */
  readonly mayBeOlder?: true;
};

/**
 * Reads a whole backup, so that damage is found before anything changes. Defaults to the backup that findNewest chooses.
 * Imports the user's key file only after a successful read, because future backups may be encrypted with an imported key.
 * @throws the errors of openBackup, and BackupNotFoundError
 */
export async function readWholeBackup({ catalog, keys, box }: BackupCheckDeps, request: BackupCheck): Promise<ReadBackup> {
  const signal = cancellationSignal();
  const { cluster, uid, key, actor = '' } = request;
  const given = key === undefined ? [] : unsealKeys(box, key);
  const known = [...(await keys.list()), ...given];
  const owner = { name: cluster, ...defined({ uid }) };
  const newestId = async (): Promise<string> => {
    const { backups, unreadable, location } = await catalog.list(owner, signal);
    const newest = findNewest(backups);
    if (newest !== undefined) {
      const opened = findNewest(
        backups.filter((each) => each.cluster.uid === newest.cluster.uid && known.some(({ keyId }) => keyId === each.keyId)),
      );
      if (opened === undefined || opened === newest || request.mayBeOlder === true) return (opened ?? newest).id;
      throw new BackupKeyError(`backup ${newest.id} of cluster ${cluster}`, newest.keyId, known, opened.id);
    }
    const others = backups.length + unreadable.length;
    const former = others === 0 ? findNewest((await catalog.list({ name: cluster }, signal)).backups) : undefined;
    throw former === undefined
      ? new BackupNotFoundError(undefined, cluster, location, others)
      : new OnlyFormerBackupError(cluster, former.id);
  };
  const id = request.id ?? (await newestId());
  reportProgress({ phase: `reading and checking backup ${id}` });
  const read = await readBackup(await catalog.open({ ...owner, id }, known, signal));
  await keys.import(given, actor);
  return read;
}

export function checkedBackup(read: ReadBackup): CheckedBackup {
  const {
    manifest,
    secrets: { pools },
  } = read;
  const { id, createdAt, kubernetesVersion, etcd, cluster, machines } = manifest;
  const beforeAddons = machines.every(({ phase }) => phase !== 'Running');
  return {
    id,
    createdAt,
    kubernetesVersion,
    desired: specificationToRestore(read),
    nodes: Object.fromEntries(machines.filter(mayHaveJoined).map(({ name, version }) => [name, version])),
    ...(beforeAddons ? { beforeAddons } : {}),
    cluster: { name: cluster.name, uid: cluster.uid },
    ...defined({ pools: pools?.map(({ pool }) => pool.name), overrides: manifest.sayings?.overrides }),
    ...defined({ encryptsPods: manifest.allocation.encryptsPods }),
    etcdRevision: etcd.revision,
    bytes: etcd.bytes,
  };
}

/** Checks a backup before a recovery changes anything. */
export function createRecoveryRequestActivities(deps: BackupCheckDeps & EndedAccessDeps & KeyDeps) {
  return {
    async checkBackup(request: BackupCheck): Promise<CheckedBackup> {
      const read = await withoutEndedAccess(deps, await readWholeBackup(deps, request));
      const intact = { ...checkedBackup(read), ...withoutEmpty({ endedAccess: read.ended }) };
      const found = await findNewestKeys(deps, { cluster: intact.cluster, id: intact.id, purpose: 'in place' }, cancellationSignal());
      // Only a managed cluster is asked for by its UID. Its rotation may go on until the recovery begins.
      const checked = request.uid !== undefined && found.isStored ? intact : { ...intact, keys: found.keys };
      if (request.id !== undefined) return checked;
      const { backups, unreadable } = await deps.catalog.list({ name: request.cluster, uid: checked.cluster.uid }, cancellationSignal());
      const skipped = backups
        .filter((backup) => backup.damaged !== undefined || (request.mayBeOlder === true && countsAsNewest(backup)))
        .map(({ id }) => id);
      // Finds skipped or unreadable backups that are newer than the chosen one. Backup IDs begin with their time, so they compare by age.
      const passedOver = [...skipped, ...unreadable.map(({ key }) => backupIdOf(key))].filter((id) => isBackupId(id) && id > checked.id);
      return { ...checked, ...(passedOver.length === 0 ? {} : { passedOver }) };
    },

    /** Gives the store the keys with which a cluster is recovered in place. Keys that were rotated out are dropped or replaced. */
    async settleKeys(request: Omit<KeyRequest, 'purpose'>): Promise<NewestKeys> {
      const found = await findNewestKeys(deps, { ...request, purpose: 'in place' }, cancellationSignal());
      await storeSettledKeys(deps, request.cluster.uid, found);
      return found.keys;
    },
  };
}
