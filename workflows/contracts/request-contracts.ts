import type { DesiredAutoscaler } from '../../api/autoscaler.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { ExtraPods } from '../../domain/autoscaler/read/add-pods.ts';
import type { ClientIdentity } from '../../domain/state/client-identity.ts';
import type { ClusterAllocation } from '../../domain/network/cluster-network.ts';
import type { SshReach } from '../../domain/network/reach.ts';
import type { Owner } from '../../domain/state/owner.ts';
import type { ClusterIdentity, ClusterPlacement } from '../../domain/state/identity.ts';
import type { Host, HostNote } from '../../domain/hosts/host.ts';
import type { DescribedHost, HostRefusal } from '../../domain/hosts/match-host.ts';
import type { ClusterIncarnation, JournalPage } from '../../domain/journal/journal-page.ts';
import type { CommandName, Requests } from '../../domain/commands/commands.ts';
import type { UndoTarget } from '../../domain/commands/undo.ts';
import type { RevisionSummary } from '../../domain/commands/revision-history.ts';
import type { KubeadmReport } from '../../domain/recovery/adopt-kubeadm/report.ts';
import type { SupportPart } from '../../domain/status/support.ts';

/** Inputs and results of the short workflows that the CLI starts to read something or to have something issued. */

/** Result of `describeInstallation`. The CLI needs it before it can send secrets. */
export type InstallationDescription = {
  readonly installation: string;
  /** X25519 public key as base64. The CLI seals secrets of manifests to it with the context "manifest". */
  readonly sealingKey: string;
  readonly host: string;
  readonly workerVersion: string;
  /** Version of the Docker engine. Undefined: none answers; `dockerProblem` says why and what to do. */
  readonly dockerVersion?: string;
  readonly dockerProblem?: string;
  /**
   * Address of the Docker engine that the worker uses, for example "unix:///var/run/docker.sock" or "tcp://… (context
   * lab)".
   */
  readonly dockerEndpoint?: string;
  /** Kubernetes versions for which this installation has a machine image. */
  readonly kubernetesVersions: readonly string[];
};

/**
 * Input of `admitCluster`, which checks a manifest and stores its secrets. The manifest arrives with sealed secrets and
 * is returned with references. No cluster is created.
 */
export type AdmissionInput = { readonly desired: DesiredCluster };
export type AdmissionResult = { readonly desired: DesiredCluster; readonly placement: ClusterPlacement };

/**
 * Input of `planCluster`, which returns what a command would do without changing anything. For an apply, the worker
 * also previews what `admitCluster` would do.
 */
export type PlanInput = { readonly cluster: string } & (
  | { readonly command: 'apply'; readonly request: Pick<Requests['apply'], 'desired' | 'force'> }
  | { readonly command: Exclude<CommandName, 'apply'>; readonly request: Requests[Exclude<CommandName, 'apply'>] }
);

/** An encrypted answer. Only the CLI that sent the one-time public key can read it (api/secrets/sealed-box.ts). */
export type SealedAnswer = { readonly sealed: string };

/**
 * Input of `issueKubeconfig`. The answer is sealed with the context "kubeconfig". The workflow remains as a record of
 * who got access.
 */
export type KubeconfigInput = {
  readonly cluster: ClusterAccessReference;
  readonly recipient: string;
  /** User who asked, for example "anna@laptop". */
  readonly actor?: string;
  /** User and groups in the certificate. Undefined: an administrator. */
  readonly identity?: ClientIdentity;
  /** Lifetime in milliseconds. Undefined: the default for users or for administrators. */
  readonly ttlMs?: number;
};

/** Input of `readMachineLogs`. The answer is UTF-8 text, sealed with the context "logs". */
export type MachineLogsInput = {
  readonly cluster: ClusterAccessReference;
  readonly machine: MachineReference;
  /** Name of the systemd unit, for example "kubelet". */
  readonly unit: string;
  readonly lines: number;
  readonly recipient: string;
};

/** Input of `issueMachineAccess`. The answer is MachineAccess as JSON, sealed with the context "machine-access". */
export type MachineAccessInput = {
  readonly cluster: ClusterAccessReference;
  readonly machine: MachineReference;
  readonly recipient: string;
};
export type MachineAccess = {
  readonly host: string;
  readonly port: number;
  readonly user: string;
  /** Content of an OpenSSH private key file. */
  readonly privateKey: string;
  /** Host key as in known_hosts, for example "ssh-ed25519 AAAA…". */
  readonly hostKey: string;
};

export type ClusterAccessReference = { readonly identity: ClusterIdentity; readonly allocation: ClusterAllocation };
export type MachineReference = SshReach & { readonly name: string; readonly uid: string };

/**
 * Input of `observeCluster`, which reads the current facts for `describe`. A fact that cannot be read is returned with
 * the reason.
 */
export type ObserveInput = { readonly cluster: ClusterAccessReference };
export type { ClusterObservation } from '../../domain/state/observation.ts';

/**
 * Input of `readHistory`, which returns a page of a cluster's journal, even if the cluster was deleted. Without
 * `before` these are the newest entries.
 */
export type HistoryInput = {
  readonly name: string;
  /** UID of one of the clusters that have had this name. Undefined: the newest of them. */
  readonly uid?: string;
  /** ID of an operation. If it is set, only entries of this operation are returned. */
  readonly operation?: string;
  /** Maximum number of entries. A page may have fewer. */
  readonly limit: number;
  /** `from` of the page that the CLI received last. */
  readonly before?: number;
};
export type HistoryPage = JournalPage & {
  readonly uid: string;
  /** All clusters that have had this name, newest first. */
  readonly clusters: readonly ClusterIncarnation[];
};

/**
 * Input of `readRevisions`, which returns all specifications that a cluster has had, newest last, even if it was
 * deleted. With `owner`, returns only those that changed this owner. With `undo`, also returns the specification to go
 * back to: that of `toRevision`, or the newest earlier one that differs.
 */
export type RevisionsInput = {
  readonly name: string;
  readonly uid?: string;
  readonly owner?: Owner;
  readonly undo?: { readonly current: UndoTarget; readonly toRevision?: number };
};
export type RevisionsAnswer = {
  readonly uid: string;
  readonly revisions: readonly RevisionSummary[];
  /** Number of the oldest revisions that were left out, because the answer would be too large. */
  readonly leftOut: number;
  /** The revision to return to. Set only if the request has `undo`. */
  readonly undo?: UndoTarget;
};

/**
 * Input of `collectSupport`. The answer is SupportAnswer (domain/status/support.ts) as JSON, compressed with gzip and
 * sealed with the context "support".
 */
export type SupportInput = { readonly name: string; readonly part: SupportPart; readonly recipient: string };

/**
 * Input of `simulateAutoscaling`, which returns what the autoscaler would decide now, or would have decided earlier. It
 * changes nothing.
 */
export type SimulateAutoscalingInput = {
  readonly host: string;
  readonly cluster: ClusterIdentity;
  /** ID of an earlier decision to calculate again. Undefined: the current state. */
  readonly replay?: string;
  /** Additional Pods, to see how the autoscaler would react to them. */
  readonly pods?: readonly ExtraPods[];
  readonly settings?: DesiredAutoscaler;
};
export type LedgerInput = { readonly host: string; readonly cluster: ClusterIdentity };

/** Input of `listHosts`. Undefined `names`: all hosts of the inventory. */
export type ListHostsInput = { readonly names?: readonly string[] };
/**
 * Input of `addHosts`, which adds several hosts in parallel. `key` is an OpenSSH private key file, sealed with the
 * context "host-key".
 */
export type HostToAdd = DescribedHost & { readonly key: string; readonly trustOnFirstUse: boolean };
export type AddHostsInput = { readonly hosts: readonly HostToAdd[] };
/** One result for each host, in the order of the request. */
export type AddHostsAnswer = readonly ({ readonly host: Host; readonly updated: boolean } | { readonly refused: HostRefusal })[];
/**
 * Input of `checkHosts`, which examines hosts and answers like `listHosts`, and of `cleanHosts`, which removes what
 * Kubernetes has left on them. Hosts that are not clean afterwards stay in quarantine.
 */
export type CheckHostsInput = { readonly names: readonly string[] };
/** Input of `cordonHost`. Undefined `cordoned`: new Machines may use the host again. */
export type CordonHostInput = { readonly name: string; readonly cordoned?: Omit<HostNote, 'at'> };
export type RemoveHostInput = { readonly name: string };

/**
 * Input of `adoptCluster`, which starts a cluster workflow again from the store, the Machines' labels and the Nodes.
 */
export type AdoptInput = { readonly name: string; readonly actor: string };
export type AdoptResult = { readonly identity: ClusterIdentity; readonly machines: number };

/** Input of `adoptKubeadm`, which examines an existing kubeadm cluster. It changes nothing unless `takeOver` is set. */
export type AdoptKubeadmInput = {
  /** Names or addresses of hosts in the inventory. The hosts of the other Nodes are found there automatically. */
  readonly hosts: readonly string[];
  /** Name for the cluster in Slipway. Undefined: the name that kubeadm uses. */
  readonly name?: string;
  readonly takeOver?: true;
  readonly actor: string;
};
export type AdoptKubeadmResult = {
  readonly report: KubeadmReport;
  /** Number of its Machines. Undefined: the cluster was not taken over. */ readonly machines?: number;
};

/**
 * Result of `takeOverClusters`: names of the clusters that workflows of an older version had managed. The next worker
 * that starts tries the failed ones again.
 */
export type TakeOverResult = {
  readonly clusters: readonly string[];
  readonly failed: readonly { /** Workflow ID. */ readonly workflow: string; readonly reason: string }[];
};
