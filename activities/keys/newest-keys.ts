import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { BackupSecrets, ClusterKeys, KeyRing } from '../../domain/backup/backup-manifest.ts';
import type { SecretsKeys } from '../../domain/kubeadm/encryption-config.ts';
import { decideKeys, type Fingerprints, type KeyHolder } from '../../domain/recovery/newest-keys.ts';
import type { KeyState } from '../../domain/state/key-rotation.ts';
import { BackupDamagedError, BackupNotFoundError, BackupTruncatedError, BackupVersionError } from '../backup/errors.ts';
import { readBackupSecrets } from '../backup/read-backup.ts';
import { fingerprint, fingerprintOf } from '../pki/fingerprint.ts';
import { findDropped, settleRing } from '../pki/key-ring.ts';
import { inBatches } from '../runtime/until-all-ended.ts';
import type { Services } from '../services/services.ts';
import { ifDamaged, SecretNotFoundError } from '../store/errors.ts';

export type KeyDeps = Pick<Services, 'catalog' | 'keys' | 'retired' | 'now'> & {
  readonly records: Pick<Services['records'], 'load'>;
  readonly secrets: Pick<Services['secrets'], 'loadKeyRing' | 'saveKeyRing' | 'listSecretsKeys' | 'restore'>;
};

export type KeyRequest = {
  readonly cluster: { readonly name: string; readonly uid: string };
  /** The chosen backup. Undefined: the newest that a known key opens. */
  readonly id?: string;
  readonly purpose: Parameters<typeof decideKeys>[0]['purpose'];
  /** True if the cluster's Machines have other keys than the store. */
  readonly hasOtherKeys?: true;
};

type Holder = KeyHolder & { readonly keyRing?: KeyRing; readonly secretsKeys: SecretsKeys };

const parallelReads = 8;

/** Finds the newest keys of a cluster in the store, in a backup and in those after it. Changes none of the cluster's secrets. */
export async function findNewestKeys(deps: KeyDeps, { cluster, id, purpose, hasOtherKeys }: KeyRequest, signal: AbortSignal) {
  const [{ backups }, known, record] = await Promise.all([
    deps.catalog.list(cluster, signal),
    deps.keys.list(),
    deps.records.load(cluster.uid).catch(ifDamaged(undefined)),
    deps.retired.fetch(signal),
  ]);
  const opened = backups.filter(({ keyId }) => known.some((key) => key.keyId === keyId));
  const chosen = opened.find((backup) => backup.id === id) ?? opened.find(({ damaged }) => damaged === undefined);
  const since = chosen === undefined ? [] : backups.slice(0, backups.indexOf(chosen) + 1);
  // The backup before the recovery of a lost cluster pairs the newest keys with the record of an older backup, so it comes last.
  const readable = since
    .filter((backup) => opened.includes(backup))
    .toSorted((a, b) => Number(!b.beforeRecovery) - Number(!a.beforeRecovery));
  const ofBackups = await inBatches(readable, parallelReads, (backup) => readHolder(deps, { ...cluster, id: backup.id }, known, signal));
  const keyRing = await deps.secrets.loadKeyRing(cluster.uid).catch((error: unknown) => {
    if (!(error instanceof SecretNotFoundError)) throw error;
  });
  const secretsKeys = await deps.secrets.listSecretsKeys(cluster.uid);
  const stored = record && toHolder({ desired: record.desired, state: record.standing?.keys, keyRing: keyRing ?? undefined, secretsKeys });
  // A record that an interrupted recovery has made knows no more than its backup, but its ring may have new keys already.
  const isOwn = stored !== undefined && record?.fromBackup !== true;
  const holders = isOwn ? [stored, ...ofBackups.flat()] : [...ofBackups.flat(), ...(stored ? [{ ...stored, backup: id ?? '' }] : [])];
  // A key that one cluster has rotated out may be the manifest's authority of another, which keeps it in a recovery in place.
  const retired = await deps.retired.list(purpose === 'new cluster' ? undefined : cluster.uid);
  // Releases without the list have changed the backup key unnoticed, which is what an owner does before a rotation.
  const mayHide =
    !isOwn && since.some((backup) => !opened.includes(backup)) && !(await deps.retired.list('backup')).has(chosen?.keyId ?? '');
  const first = decideKeys({ holders, retired, purpose, isOutdated: false });
  const isOutdated = purpose !== 'adoption' && (mayHide || (hasOtherKeys === true && !first.resetsMachines));
  const { holder, fromNext, ...keys } = isOutdated ? decideKeys({ holders, retired, purpose, isOutdated }) : first;
  if (holder.keyRing === undefined) throw new Error(`the keys of cluster ${cluster.name} are missing`);
  const { keyRing: ring } = holder;
  return {
    keys,
    /** True if the store has these keys already. */
    isStored: isOwn && holder === stored && keys.numbers.controlPlane.secretsKey === stored.numbers.controlPlane.secretsKey && !fromNext,
    ring,
    /** Of two keys with one name, the store's counts. */
    secretsKeys: Object.fromEntries([...holders, { secretsKeys }].flatMap((each) => Object.entries(each.secretsKeys))),
    /** Returns the ring that the cluster goes on with. Makes the keys that are renewed. */
    settle: async (): Promise<KeyRing> => (fromNext ? settleRing(ring, { fromNext, renewed: keys.renewed }, { now: deps.now() }) : ring),
  };
}

type Found = Awaited<ReturnType<typeof findNewestKeys>>;

/** Gives the store the keys that only backups have. They are the running cluster's, so this needs nobody's consent. */
export async function storeFoundKeys({ secrets }: KeyDeps, uid: string, { ring, secretsKeys }: Found): Promise<void> {
  await secrets.restore(uid, { keyRing: ring, secretsKeys, interned: {}, delivered: {} });
}

/** Does what `storeFoundKeys` does, and then drops and replaces the keys that were rotated out. */
export async function storeSettledKeys(deps: KeyDeps, uid: string, found: Found): Promise<void> {
  await storeFoundKeys(deps, uid, found);
  const ring = await found.settle();
  if (ring === found.ring) return;
  await deps.retired.add(uid, findDropped(found.ring, ring));
  await deps.secrets.saveKeyRing(uid, ring);
}

/** Returns nothing for a backup that cannot be read. The list of retired keys tells whether its keys are missed. */
async function readHolder(
  { catalog }: KeyDeps,
  backup: KeyRequest['cluster'] & { readonly id: string },
  known: Parameters<KeyDeps['catalog']['open']>[1],
  signal: AbortSignal,
): Promise<readonly Holder[]> {
  try {
    const { manifest, secrets } = await readBackupSecrets(await catalog.open(backup, known, signal));
    const held = {
      desired: manifest.desired,
      state: manifest.sayings?.keys,
      keyRing: ringOf(secrets),
      secretsKeys: secrets.secretsKeys ?? {},
    };
    return [{ ...toHolder(held), backup: backup.id }];
  } catch (error) {
    if ([BackupDamagedError, BackupTruncatedError, BackupVersionError, BackupNotFoundError].some((type) => error instanceof type)) {
      return [];
    }
    throw error;
  }
}

const ringOf = ({ keyRing, pki, ssh }: BackupSecrets): KeyRing => keyRing ?? { changedAt: 0, settled: { ...pki, ssh }, retiredSsh: [] };

function toHolder(held: {
  readonly desired: DesiredCluster;
  readonly state: KeyState | undefined;
  readonly keyRing: KeyRing | undefined;
  readonly secretsKeys: SecretsKeys;
}): Holder {
  const { desired, state, keyRing, secretsKeys } = held;
  const secretsKey = secretsKeys[desired.controlPlane.secretsKey ?? 0];
  const ring = keyRing && {
    changedAt: keyRing.changedAt,
    settled: fingerprintsOf(keyRing.settled),
    usesNext: keyRing.next?.isInUse === true,
    ...(keyRing.next && { next: fingerprintsOf(keyRing.next.keys) }),
  };
  return { numbers: desired, secretsKeys, ...defined({ state, keyRing, ring, secretsKey: secretsKey && fingerprint(secretsKey) }) };
}

function fingerprintsOf({ ca, etcdCa, frontProxyCa, serviceAccount, ssh }: ClusterKeys): Fingerprints {
  return {
    ca: fingerprintOf(ca),
    etcdCa: fingerprintOf(etcdCa),
    frontProxyCa: fingerprintOf(frontProxyCa),
    serviceAccount: fingerprintOf(serviceAccount),
    ssh: fingerprintOf(ssh),
  };
}
