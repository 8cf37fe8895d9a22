import { defined } from '../api/defined.ts';
import type { CheckedBackup } from '../domain/recovery/checked-backup.ts';
import { isBackupId } from '../domain/backup/backup-id.ts';
import { backupIdOf, type BackupCatalog } from './backup/backup-catalog.ts';
import { parseExportedKeys } from './backup/backup-key.ts';
import type { BackupKeys } from './backup/backup-keys.ts';
import { BackupNotFoundError } from './backup/errors.ts';
import { openBackup, type OpenedBackup } from './backup/open-backup.ts';
import { readBackup, type ReadBackup } from './backup/read-backup.ts';
import { cancellationSignal, reportProgress } from './progress.ts';
import type { BackupReader } from './recovery-activities.ts';
import type { BackupDestination } from './seams/backup-destination.ts';
import type { SecretBox } from './store/secret-box.ts';

/** Dependencies for finding and reading a backup. */
export type BackupCheckDeps = {
  readonly catalog: BackupCatalog;
  readonly destination: Pick<BackupDestination, 'location'>;
  readonly keys: BackupKeys;
  readonly box: Pick<SecretBox, 'unseal'>;
};

/** Selects the backup to read. `key` is an exported key file, sealed to the installation's key. */
export type BackupCheck = {
  readonly cluster: string;
  readonly uid?: string;
  readonly id?: string;
  readonly key?: string;
  readonly actor?: string;
};

/**
 * Reads a backup to its end, so that damage is found before anything changes. If `id` is undefined, takes the newest
 * backup that is not marked as damaged. Imports the keys of `key` only after the backup was read successfully: later
 * backups are sealed to an imported key, so a wrong one must not get in.
 * @throws the errors of openBackup, and BackupNotFoundError
 */
export async function readWholeBackup({ catalog, destination, keys, box }: BackupCheckDeps, request: BackupCheck): Promise<ReadBackup> {
  const signal = cancellationSignal();
  const { cluster, uid, key, actor = '' } = request;
  const given = key === undefined ? [] : parseExportedKeys(Buffer.from(box.unseal(key, 'backup-key')).toString('utf8')).keys;
  const id = request.id ?? (await newest(catalog, { name: cluster, ...defined({ uid }) }, { signal, location: destination.location }));
  reportProgress({ phase: `reading and checking backup ${id}` });
  const where = `backup ${id} of cluster ${cluster}`;
  const read = await readBackup({
    where,
    keys: [...(await keys.list()), ...given],
    object: await catalog.open(cluster, id, signal),
    expected: { name: cluster, id, ...defined({ uid }) },
  });
  await keys.import(given, actor);
  return read;
}

export function checkedBackup({ manifest }: ReadBackup): CheckedBackup {
  const { id, createdAt, kubernetesVersion, desired, etcd, cluster, machines } = manifest;
  const beforeAddons = machines.every(({ phase }) => phase !== 'Running');
  return {
    id,
    createdAt,
    kubernetesVersion,
    desired,
    ...(beforeAddons ? { beforeAddons } : {}),
    cluster: { name: cluster.name, uid: cluster.uid },
    etcdRevision: etcd.revision,
    bytes: etcd.bytes,
  };
}

/** Checks a backup before a recovery changes anything. */
export function createRecoveryRequestActivities(deps: BackupCheckDeps) {
  return {
    async checkBackup(request: BackupCheck): Promise<CheckedBackup> {
      const checked = checkedBackup(await readWholeBackup(deps, request));
      if (request.id !== undefined) return checked;
      const { backups, unreadable } = await deps.catalog.list({ name: request.cluster, uid: checked.cluster.uid }, cancellationSignal());
      const damaged = backups.filter((backup) => backup.damaged !== undefined).map(({ id }) => id);
      // Finds damaged or unreadable backups that are newer than the chosen one. Backup IDs begin with their time, so they compare by age.
      const passedOver = [...damaged, ...unreadable.map(({ key }) => backupIdOf(key))].filter((id) => isBackupId(id) && id > checked.id);
      return { ...checked, ...(passedOver.length === 0 ? {} : { passedOver }) };
    },
  };
}

async function newest(
  catalog: BackupCatalog,
  cluster: { readonly name: string; readonly uid?: string },
  { signal, location }: { readonly signal: AbortSignal; readonly location: string },
): Promise<string> {
  const { backups, unreadable } = await catalog.list(cluster, signal);
  const first = backups.find(({ damaged }) => damaged === undefined);
  if (first === undefined) throw new BackupNotFoundError(undefined, cluster.name, location, backups.length + unreadable.length);
  return first.id;
}

/** Creates the function with which recovery steps open a backup. */
export function createBackupReader({ catalog, keys }: Pick<BackupCheckDeps, 'catalog' | 'keys'>): BackupReader {
  return async ({ cluster, id, signal }): Promise<OpenedBackup> =>
    openBackup({
      where: `backup ${id} of cluster ${cluster.name}`,
      keys: await keys.list(),
      object: await catalog.open(cluster.name, id, signal),
      expected: { name: cluster.name, uid: cluster.uid, id },
    });
}
