import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { ProvisionedPool, JumpLogin } from '../../api/host-pool.ts';
import type { Probe } from '../../api/probe.ts';
import type { HostEntry } from '../hosts/host.ts';
import type { Order, PoolUse } from '../hosts/order.ts';
import type { ClusterAllocation } from '../network/cluster-network.ts';
import type { ClusterIdentity } from '../state/identity.ts';
import type { Machine } from '../state/machine.ts';
import type { UserSettings } from '../state/standing.ts';

/** Version of the backup format. It increases when older versions of Slipway would misread a backup, so that they refuse it. */
export const BACKUP_FORMAT_VERSION = 2;

/** How a backup came about. Retention deletes old scheduled backups; a manual backup stays until a user deletes it. */
export type BackupOrigin = 'scheduled' | 'manual';

/** Metadata of a backup. It is stored unencrypted at the beginning of the backup, so it can be read without the backup key. */
export type BackupHeader = {
  readonly formatVersion: number;
  readonly id: string;
  readonly origin: BackupOrigin;
  /** True for the state that a recovery was about to replace. */
  readonly beforeRecovery?: true;
  /** Set if a recovery has made it of backup `of` and the changes up to `createdAt`. `madeAt` is in epoch milliseconds. */
  readonly moment?: { readonly of: string; readonly madeAt: number };
  /** Set if etcd had no majority. */
  readonly survivor?: {
    /** True if the member's log could not be applied to its database. */
    readonly withoutLog?: true;
    /** ID of an earlier backup that has newer data. */
    readonly behind?: string;
  };
  readonly cluster: ClusterIdentity;
  /** Time just before the etcd snapshot was taken, in epoch milliseconds. Later changes are not in the backup. */
  readonly createdAt: number;
  /** Orders the backups of a cluster name whatever the clock said: `createdAt`, or more if an earlier backup has that much. Undefined: `createdAt`. */
  readonly sequence?: number;
  /**
   * Kubernetes version that the control plane runs, for example "v1.34.4". During an upgrade it is older than that in
   * the manifest.
   */
  readonly kubernetesVersion: string;
  readonly etcd: SnapshotFacts;
  /** Version of Slipway that made the backup. */
  readonly writtenBy: string;
  /** Compression of the backup's archive, before encryption. */
  readonly compression: 'zstd';
  readonly recipient: {
    /** ID of the backup key that opens the backup: 16 hexadecimal digits. */
    readonly keyId: string;
    /** The AES-256 data key of this backup, wrapped with the backup key (api/secrets/sealed-box.ts). */
    readonly sealedKey: string;
  };
};

/** Metadata of the etcd snapshot in a backup. */
export type SnapshotFacts = {
  /** Version of etcd, for example "3.6.5". */
  readonly version: string;
  /** Name of the Machine whose etcd member made the snapshot. */
  readonly machine: string;
  /** Revision of etcd, which increases with each write. */
  readonly revision: number;
  /** etcd's own hash of the keys, as `etcdutl snapshot status` prints it: 8 hexadecimal digits. */
  readonly hash: string;
  readonly totalKeys: number;
  /** Size of the snapshot file in bytes. */
  readonly bytes: number;
  /** SHA-256 of the whole snapshot file, in hexadecimal. */
  readonly sha256: string;
};

/** A file that follows manifest.json in a backup's archive. manifest.json lists these files in the order of the archive. */
export type BackupPart = {
  readonly path: BackupPartPath;
  readonly bytes: number;
  /** SHA-256 of the file, in hexadecimal. */ readonly sha256: string;
};

/**
 * - revisions.json: all specifications that were accepted (ClusterRevision[])
 * - secrets.json: certificates, SSH keys, the secrets of the manifest, hosts and provisioners' pools (BackupSecrets)
 * - control-plane-files.tar: /etc/kubernetes and the manifest's files, from the Machine that made the snapshot
 * - etcd-snapshot.db: etcd's snapshot; the last and largest file
 */
export const BACKUP_PARTS = ['revisions.json', 'secrets.json', 'control-plane-files.tar', 'etcd-snapshot.db'] as const;
export type BackupPartPath = (typeof BACKUP_PARTS)[number];

/**
 * First file of the archive, "manifest.json". Contains everything that planning a recovery needs. It contains no
 * secrets, but is encrypted like the rest.
 */
export type BackupManifest = Pick<BackupHeader, 'formatVersion' | 'id' | 'cluster' | 'createdAt' | 'kubernetesVersion' | 'etcd'> & {
  /** Name of the provider host on which the cluster ran. */
  readonly host: string;
  /** The cluster's network and ports, including the addresses that appear in certificates and etcd's peer URLs. */
  readonly allocation: ClusterAllocation;
  /** Address of the API server in kubeconfigs inside the cluster, for example "https://172.30.4.2:6443". */
  readonly endpoint: string;
  /** All Machines of the cluster, with their addresses and ports. */
  readonly machines: readonly Machine[];
  /** The cluster's specification. Instead of secrets it has references to texts in the backup's secrets.json. */
  readonly desired: DesiredCluster;
  readonly revision: number;
  /** Version of the cluster's record in the store. */
  readonly recordVersion: number;
  /** When the cluster was created, in epoch milliseconds. */
  readonly clusterCreatedAt: number;
  /**
   * Settings that CLI commands have made: pauses, approvals, overridden fields and a backup schedule. Undefined: none.
   */
  readonly sayings?: UserSettings;
  readonly parts: readonly BackupPart[];
};

/** Content of a backup's secrets.json: certificates, keys and secret values. The backup's other files hold only references to them. */
export type BackupSecrets = {
  readonly pki: {
    readonly ca: KeyPair;
    readonly frontProxyCa: KeyPair;
    readonly etcdCa: KeyPair;
    readonly serviceAccount: { readonly privateKeyPem: string; readonly publicKeyPem: string };
  };
  /** Undefined: the cluster's keys were never rotated. */
  readonly keyRing?: KeyRing;
  /** The cluster's first SSH key pair in OpenSSH format. */
  readonly ssh: { readonly privateKey: string; readonly publicKey: string };
  /** SSH host keys in OpenSSH format, by the Machine's UID. They identify Machines that still run. */
  readonly hostKeys: Readonly<Record<string, { readonly privateKey: string; readonly publicKey: string }>>;
  /**
   * Encryption keys of the Secrets in the etcd snapshot, by number, plus the `seed` for future keys. Undefined if the cluster has no keys.
   */
  readonly secretsKeys?: Readonly<Record<string, string>>;
  /** Texts of the manifest's secrets, by the reference ("UID/fingerprint") that replaces them in the stored specifications. */
  readonly interned: Readonly<Record<string, string>>;
  /** Secrets that ClusterResourceSets deliver, by reference. */
  readonly delivered: Readonly<Record<string, string>>;
  /** The pools of the cluster's provisioners. Undefined: the backup has none. */
  readonly pools?: readonly BackupPool[];
  /** The cluster's hosts that users added. Undefined: the backup has none. */
  readonly hosts?: readonly BackupHost[];
};

/** A host with the SSH key that logs in there, the login of its jump host, and the liveness probes of its pool. */
export type BackupHost = HostEntry & { readonly privateKey: string; readonly jump?: JumpLogin; readonly probes?: readonly Probe[] };

/** A provisioner's pool with its credentials, and what the provisioner has made for the backed-up cluster. */
export type BackupPool = Pick<PoolUse, 'prepared'> & {
  readonly pool: ProvisionedPool;
  /** The pool's liveness probes. Undefined: none. */
  readonly probes?: readonly Probe[];
  /** Value of the tag slipway-installation on the cluster's machines. */
  readonly installation: string;
  readonly orders: readonly BackupOrder[];
};

/** An order, and its host with the SSH key that logs in there. `entry` is undefined unless the order was ready. */
export type BackupOrder = { readonly order: Order; readonly entry?: HostEntry & { readonly privateKey: string } };

type KeyPair = { readonly certificatePem: string; readonly privateKeyPem: string };

export type ClusterKeys = BackupSecrets['pki'] & Pick<BackupSecrets, 'ssh'>;

/** The keys of a cluster from its first rotation on. They are one value, so that a phase changes them all or not at all. */
export type KeyRing = {
  /** In epoch milliseconds. Of two rings, the later one counts. */
  readonly changedAt: number;
  readonly settled: ClusterKeys;
  /** The keys after the rotation that is under way. `crossCertificatePem` is the new authority, signed by the old one. */
  readonly next?: { readonly keys: ClusterKeys; readonly crossCertificatePem: string; readonly isInUse: boolean };
  /** Public SSH keys that Machines must no longer accept. */
  readonly retiredSsh: readonly string[];
};
