import { defined } from '../../api/defined.ts';
import { withoutEmpty } from '../../api/generate/without-empty.ts';
import { countsAsNewest, findNewest } from '../../domain/backup/newest-backup.ts';
import type { CheckedBackup } from '../../domain/recovery/checked-backup.ts';
import type { NewestKeys } from '../../domain/recovery/newest-keys.ts';
import { isBackupId } from '../../domain/backup/backup-id.ts';
import { mayHaveJoined } from '../../domain/state/machine.ts';
import { backupIdOf } from '../backup/backup-catalog.ts';
import { unsealKeys } from '../backup/backup-key.ts';
import {
  BackupDamagedError,
  BackupKeyError,
  BackupNotFoundError,
  BackupTruncatedError,
  BackupVersionError,
  OnlyFormerBackupError,
} from '../backup/errors.ts';
import { readBackup, type ReadBackup, specificationToRestore } from '../backup/read-backup.ts';
import { findNewestKeys, type KeyDeps, type KeyRequest, storeSettledKeys } from '../keys/newest-keys.ts';
import { cancellationSignal, reportProgress } from '../runtime/progress.ts';
import { type EndedAccessDeps, withoutEndedAccess } from '../recovery/without-ended-access.ts';
import type { Services } from '../services/services.ts';
import { describeDateTime } from '../../api/validation/dates.ts';
import { type Moment, reachLatest, reachMoment } from '../changes/reach-moment.ts';
import { type LogDeps, readLog } from '../changes/read-log.ts';
import { type SaveDeps, saveMoment } from '../changes/save-moment.ts';
import { reworded } from '../runtime/final-error.ts';

export type BackupCheckDeps = LogDeps & SaveDeps & Pick<Services, 'keys' | 'retired' | 'box'>;

/** `reached` is set if recorded changes were applied to the chosen snapshot. */
type WholeBackup = ReadBackup & Pick<CheckedBackup, 'reached' | 'unusedChanges'>;

/** Selects the backup to read. `key` is the user's exported backup key file, encrypted by the CLI. */
export type BackupCheck = {
  readonly cluster: string;
  readonly uid?: string;
  readonly id?: string;
  /** In place of an ID: a moment in epoch milliseconds, or the latest that was recorded. Undefined: the newest snapshot alone. */
  readonly at?: number | 'latest';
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
export async function readWholeBackup(deps: BackupCheckDeps, request: BackupCheck): Promise<WholeBackup> {
  const [{ catalog, keys, box }, signal] = [deps, cancellationSignal()];
  const { cluster, uid, key, at, actor = '' } = request;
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
  const findMoment = async (): Promise<Moment | undefined> => {
    if (at === undefined) return undefined;
    reportProgress({ phase: 'reading the recorded changes' });
    const { reader, backups, pieces } = await readLog(deps, owner, { until: at === 'latest' ? Infinity : at, keys: known, signal });
    if (at !== 'latest') return reachMoment(reader, { cluster, at, backups, pieces });
    const { backup } = await catalog.find(cluster, await newestId(), signal);
    const own = pieces.filter((piece) => piece.cluster.uid === backup.cluster.uid);
    return own.length === 0 ? undefined : reachLatest(reader, backup, own);
  };
  const recipient = () =>
    keys
      .import(given, actor)
      .then(() => deps.retired.exchange())
      .then(() => keys.ensureCurrent());
  const moment = await findMoment();
  if (moment !== undefined) reportProgress({ phase: `applying the recorded changes to backup ${moment.backup.id}` });
  const saved = moment && (await saveMoment(deps, moment, { keys: known, recipient }, signal).catch(offerSnapshot(moment)));
  const id = saved ?? request.id ?? (await newestId());
  reportProgress({ phase: `reading and checking backup ${id}` });
  const read = await readBackup(await catalog.open({ ...owner, id }, [...known, ...(await keys.list())], signal));
  await keys.import(given, actor);
  if (moment === undefined) return read;
  return {
    ...read,
    reached: { at: moment.at, revision: moment.revision, backup: moment.backup.id },
    ...withoutEmpty({ unusedChanges: moment.notes }),
  };
}

/** If the worker's host or the destination fails, the snapshot alone can still be restored. It loses more, so the user must choose it. */
function offerSnapshot({ backup: { id, createdAt } }: Moment) {
  return (error: unknown): never => {
    const isOfBackup = [BackupDamagedError, BackupTruncatedError, BackupKeyError, BackupVersionError].some((type) => error instanceof type);
    if (isOfBackup || !(error instanceof Error) || cancellationSignal().aborted) throw error;
    const instead = `To go without them, and lose what was written after ${describeDateTime(createdAt)}, use --backup ${id}`;
    throw reworded(error, `the recorded changes could not be applied: ${error.message}\n${instead}`);
  };
}

export function checkedBackup(read: WholeBackup): CheckedBackup {
  const {
    manifest,
    reached,
    unusedChanges,
    secrets: { pools },
  } = read;
  const { id, createdAt, kubernetesVersion, etcd, cluster, machines } = manifest;
  const beforeAddons = machines.every(({ phase }) => phase !== 'Running');
  return {
    id,
    // The snapshot itself serves a later moment if nothing was written in between.
    createdAt: reached?.at ?? createdAt,
    ...defined({ reached, unusedChanges }),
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
      if (request.id !== undefined || typeof request.at === 'number') return checked;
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
