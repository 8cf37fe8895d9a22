import { createHash } from 'node:crypto';
import type { BackupManifest, BackupPart, BackupPool, BackupSecrets, BackupHost } from '../../domain/backup/backup-manifest.ts';
import { BACKUP_FORMAT_VERSION } from '../../domain/backup/backup-manifest.ts';
import { keepWhatFits } from '../../domain/backup/keep-what-fits.ts';
import { clusterEndpoint } from '../../domain/network/reach.ts';
import { joinedControlPlanes } from '../../domain/state/machine.ts';
import { userSettingsOf } from '../../domain/state/standing.ts';
import { oldestVersion } from '../../domain/version/oldest-version.ts';
import { ClusterNotFoundError } from '../runtime/request-errors.ts';
import type { TakenSnapshot } from '../seams/etcd-snapshots.ts';
import type { ClusterRecord } from '../../stored/cluster-record.ts';
import type { ClusterRecords } from '../store/cluster-records.ts';
import { toStored } from '../store/documents.ts';
import type { ClusterSecrets } from '../store/cluster-secrets.ts';
import type { ReadBackup } from './read-backup.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { collectHosts } from './collect-hosts.ts';
import { collectPools } from './collect-pools.ts';

type HeldSecrets = Pick<
  ClusterSecrets,
  'loadPki' | 'loadFirstSshKey' | 'loadKeyRing' | 'listReferenced' | 'ensureHostKey' | 'listSecretsKeys'
>;

export type BackupContents = { readonly manifest: BackupManifest; readonly revisions: Buffer; readonly secrets: Buffer };

/** What a backup holds besides etcd's snapshot and the control plane's files. */
export type CollectedState = Omit<ReadBackup, 'manifest'> & {
  readonly manifest: Omit<BackupManifest, 'id' | 'createdAt' | 'etcd' | 'parts'>;
};

/** Collects a cluster's record, revisions, secrets, hosts and pools. */
export async function collectState(request: {
  readonly uid: string;
  readonly records: Pick<ClusterRecords, 'load' | 'listRevisions'>;
  readonly secrets: HeldSecrets;
  readonly hosts: readonly BackupHost[];
  readonly poolsOf: (record: ClusterRecord) => Promise<readonly BackupPool[]>;
}): Promise<CollectedState> {
  const { uid, hosts } = request;
  const record = await request.records.load(uid);
  if (record?.allocation === undefined) {
    throw new ClusterNotFoundError(`the store has no complete record of cluster ${uid}. No backup was taken.`);
  }
  const [held, pools] = await Promise.all([collectSecrets(uid, record.machines, request.secrets), request.poolsOf(record)]);
  const { delivered, revisions } = keepWhatFits(record.desired, await request.records.listRevisions(uid), held.delivered);
  const { identity: cluster, desired, allocation, machines, revision, version: recordVersion, createdAt: clusterCreatedAt } = record;
  const sayings = userSettingsOf(record.standing ?? {});
  return {
    revisions,
    secrets: { ...held, delivered, ...(pools.length === 0 ? {} : { pools }), ...(hosts.length === 0 ? {} : { hosts }) },
    manifest: {
      formatVersion: BACKUP_FORMAT_VERSION,
      cluster,
      kubernetesVersion: oldestVersion(joinedControlPlanes(machines)) ?? desired.controlPlane.version,
      host: allocation.host,
      allocation,
      endpoint: `https://${clusterEndpoint(allocation, desired.network.apiServerPort)}`,
      machines,
      desired,
      revision,
      recordVersion,
      clusterCreatedAt,
      ...(Object.keys(sayings).length === 0 ? {} : { sayings }),
    },
  };
}

type Collecting = Parameters<typeof collectPools>[0] & Pick<Parameters<typeof collectState>[0], 'records' | 'secrets'>;

export async function collectCluster(deps: Collecting, cluster: ClusterIdentity): Promise<CollectedState> {
  const hosts = await collectHosts(deps.inventory, cluster);
  return collectState({ ...deps, uid: cluster.uid, hosts, poolsOf: (record) => collectPools(deps, record) });
}

/** Returns a backup's documents. Its manifest also lists the etcd snapshot and the control plane's files. */
export function encodeContents(
  state: CollectedState,
  { id, createdAt, taken }: Pick<BackupManifest, 'id' | 'createdAt'> & { readonly taken: TakenSnapshot },
): BackupContents {
  const revisions = Buffer.from(JSON.stringify(state.revisions.map((revision) => toStored('revision', revision))));
  const secrets = Buffer.from(JSON.stringify(toStored('backupSecrets', state.secrets)));
  const parts: readonly BackupPart[] = [
    measure('revisions.json', revisions),
    measure('secrets.json', secrets),
    { path: 'control-plane-files.tar', ...taken.files },
    { path: 'etcd-snapshot.db', bytes: taken.etcd.bytes, sha256: taken.etcd.sha256 },
  ];
  return {
    manifest: { ...state.manifest, formatVersion: BACKUP_FORMAT_VERSION, id, createdAt, etcd: taken.etcd, parts },
    revisions,
    secrets,
  };
}

async function collectSecrets(uid: string, machines: readonly { readonly uid: string }[], secrets: HeldSecrets): Promise<BackupSecrets> {
  const [pki, ssh, keyRing, { interned, delivered }, secretsKeys, hostKeys] = await Promise.all([
    secrets.loadPki(uid),
    secrets.loadFirstSshKey(uid),
    secrets.loadKeyRing(uid),
    secrets.listReferenced(uid),
    secrets.listSecretsKeys(uid),
    Promise.all(machines.map(async (machine) => [machine.uid, await secrets.ensureHostKey(uid, machine.uid)] as const)),
  ]);
  return {
    pki,
    ...(keyRing.changedAt > 0 && { keyRing }),
    ssh: { privateKey: ssh.privateKey, publicKey: ssh.publicKey },
    hostKeys: Object.fromEntries(hostKeys.map(([machine, { privateKey, publicKey }]) => [machine, { privateKey, publicKey }])),
    ...(Object.keys(secretsKeys).length === 0 ? {} : { secretsKeys }),
    interned,
    delivered,
  };
}

function measure(path: BackupPart['path'], bytes: Uint8Array): BackupPart {
  return { path, bytes: bytes.length, sha256: createHash('sha256').update(bytes).digest('hex') };
}
