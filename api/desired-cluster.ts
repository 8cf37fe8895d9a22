/**
 * The desired state of a cluster after parsing, defaulting and validation. All other parts of Slipway read this form.
 * Field names follow Cluster API v1beta1. It is plain JSON, so that Temporal and the store can carry it unchanged.
 */
import type { DesiredAutoscaler } from './autoscaler.ts';
import type { BackupSchedule } from './backup-schedule.ts';
import type { ClusterCheck } from './cluster-check.ts';
import type { ClusterEgress } from './cluster-egress.ts';
import type { OidcLogin } from './oidc-login.ts';
import type { DiskSetup } from './disk-setup.ts';
import type { DrainRule } from './drain-rule.ts';
import type { EncryptionAlgorithm } from './encryption-algorithms.ts';
import type { HelmRelease } from './helm-release.ts';
import type { KubeletSettings } from './kubelet-settings.ts';
import type { LabelSelector } from './label-selector.ts';
import type { ControlPlaneRemediation, DesiredRemediation } from './remediation.ts';
import type { Amount, ControlPlaneRollout, DeploymentRollout } from './rollout-settings.ts';
import { type Safeguards, type Firewall } from './safeguards.ts';
import type { SecretValue } from './secrets/secret-value.ts';
import type { Taint } from './taint.ts';
import type { MaintenanceSchedule } from './maintenance-schedule.ts';
import type { ClusterMirror } from './cluster-mirror.ts';
import type { RotateKeys } from './rotate-keys.ts';
import type { Runtime } from './runtime.ts';

/** Command-line flags by name, without dashes. A repeated flag has a list of values, which requires Cluster API v1beta2. */
export type ExtraArgs = Readonly<Record<string, string | readonly string[]>>;

/**
 * A taint for a Machine's Node. With propagation Always, Slipway restores the taint if it is removed. With OnInitialization, it is set only
 * once, when the Node registers.
 */
export type MachineTaint = Taint & { readonly propagation: 'Always' | 'OnInitialization' };

/** kubeadm's NodeRegistrationOptions, in Cluster API's v1beta1 spelling (extra args are a map). */
export type NodeRegistration = {
  readonly kubeletExtraArgs: ExtraArgs;
  /** Taints of the Node. undefined: kubeadm's default taint for control planes; []: none. */
  readonly taints?: readonly Taint[];
  readonly ignorePreflightErrors: readonly string[];
  readonly imagePullPolicy?: 'Always' | 'IfNotPresent' | 'Never';
  readonly imagePullSerial?: boolean;
};

export type HostPathMount = {
  readonly name: string;
  readonly hostPath: string;
  readonly mountPath: string;
  readonly readOnly?: boolean;
  readonly pathType?: string;
};

export type EnvironmentVariable = { readonly name: string; readonly value: string };

export type ControlPlaneComponent = {
  readonly extraArgs: ExtraArgs;
  readonly extraVolumes: readonly HostPathMount[];
  readonly extraEnvs?: readonly EnvironmentVariable[];
};

/** Overrides the repository or tag of an image that kubeadm deploys. */
export type ImageSource = { readonly imageRepository?: string; readonly imageTag?: string };

/** The part of kubeadm's ClusterConfiguration that a manifest may set. */
export type ClusterConfiguration = {
  readonly apiServer: ControlPlaneComponent & { readonly certSANs: readonly string[] };
  readonly controllerManager: ControlPlaneComponent;
  readonly scheduler: ControlPlaneComponent;
  readonly etcd: {
    readonly extraArgs: ExtraArgs;
    /** Image tag of etcd; undefined: kubeadm's choice. */
    readonly imageTag?: string;
    readonly imageRepository?: string;
    readonly extraEnvs?: readonly EnvironmentVariable[];
    readonly serverCertSANs?: readonly string[];
    readonly peerCertSANs?: readonly string[];
  };
  readonly dns?: ImageSource;
  readonly imageRepository?: string;
  readonly featureGates: Readonly<Record<string, boolean>>;
  /** Days for which the certificates of a Machine are valid; undefined: 365. */
  readonly certificateValidityPeriodDays?: number;
  /** Algorithm of the keys that kubeadm makes; undefined: ECDSA-P256. */
  readonly encryptionAlgorithm?: EncryptionAlgorithm;
};

export type BootstrapFile = {
  readonly path: string;
  /** Owner and group of the file, for example "root:root", which is the default. */
  readonly owner: string;
  /** Permissions of the file as octal digits, for example "0640". */
  readonly permissions: string;
  readonly content: SecretValue;
  /** True if the file is not UTF-8 text; `content` then holds its bytes as base64. */
  readonly binary?: true;
  readonly append: boolean;
};

export type BootstrapUser = {
  readonly name: string;
  readonly shell?: string;
  readonly groups?: string;
  readonly sudo?: string;
  readonly passwd?: SecretValue;
  readonly sshAuthorizedKeys: readonly string[];
  /** The user's full name. */
  readonly gecos?: string;
  readonly homeDir?: string;
  readonly primaryGroup?: string;
  /** Whether the password is locked; cloud-init locks it unless this is false. */
  readonly lockPassword?: boolean;
  /** True for an account that is expired from the start. */
  readonly inactive?: true;
};

export type BootstrapSpec = {
  readonly files: readonly BootstrapFile[];
  readonly users: readonly BootstrapUser[];
  readonly preKubeadmCommands: readonly SecretValue[];
  readonly postKubeadmCommands: readonly SecretValue[];
  /** Commands that the Machine runs at every boot, before its container runtime starts. */
  readonly bootCommands?: readonly SecretValue[];
  readonly diskSetup?: DiskSetup;
  /** Lines of /etc/fstab, split into fields: device, mount point, type, options, dump, pass. */
  readonly mounts?: readonly (readonly string[])[];
  /** Log level of kubeadm (`-v`). */
  readonly verbosity?: number;
  readonly kubeletConfiguration?: KubeletSettings;
  readonly ntp?: Ntp;
};

/** Time servers of a Machine on a host; empty: those of its distribution. */
export type Ntp = { readonly servers: readonly string[] };

/** kubeadm's timeouts in seconds. */
export type KubeadmTimeouts = Readonly<
  Partial<
    Record<
      'controlPlaneComponentHealthCheck' | 'kubeletHealthCheck' | 'kubernetesAPICall' | 'etcdAPICall' | 'tlsBootstrap' | 'discovery',
      number
    >
  >
>;

/** Settings for `kubeadm init` or `kubeadm join`, other than nodeRegistration. */
export type KubeadmCommand = {
  readonly skipPhases?: readonly string[];
  /** Folder on the Machine with patches for the manifests that kubeadm writes. */
  readonly patches?: string;
  readonly timeouts?: KubeadmTimeouts;
};

export type ExtraMount = { readonly hostPath: string; readonly containerPath: string; readonly readOnly: boolean };

/** Startup time of a simulated component. `startupJitter` is the largest fraction of that time that is added at random. */
export type Provisioning = { readonly startupMilliseconds: number; readonly startupJitter: number };

/** Startup times of a simulated machine's components. An omitted component starts immediately. */
export type InMemoryMachineSpec = {
  readonly vm?: Provisioning;
  readonly node?: Provisioning;
  readonly apiServer?: Provisioning;
  readonly etcd?: Provisioning;
};

/**
 * Parameters for a provisioner. Slipway itself also reads cpu, memory, zone and labels, for example to autoscale a node group that has no
 * Node yet.
 */
export type KnownParameters = Readonly<Record<string, unknown>> & {
  readonly cpu?: string | number | undefined;
  readonly memory?: string | number | undefined;
  readonly zone?: string | undefined;
  readonly labels?: Readonly<Record<string, string>> | undefined;
};

/** SSHMachineTemplate.spec.template.spec: which hosts of the inventory a Machine may use. */
export type HostRequirements = {
  /** Name of the SSHHostPool from which the host must come; undefined: any pool. */
  readonly pool?: string;
  /** Selects hosts by their labels; undefined: any host. */
  readonly hostSelector?: LabelSelector;
  /** Parameters for the pool's provisioner. They replace those of the pool, key by key. */
  readonly parameters?: KnownParameters;
};

/**
 * The machine that a template describes: a Docker container, a simulated machine (`inMemory`) or an SSH host (`ssh`). The other fields are
 * for containers, except that preLoadImages also applies to SSH hosts.
 */
export type MachineInfrastructure = {
  /** Set if the simulator makes the Machine. */
  readonly inMemory?: InMemoryMachineSpec;
  /** Set if the Machine is a host from the inventory. */
  readonly ssh?: HostRequirements;
  /** Image of the container; undefined: the image that set-up built for the Machine's Kubernetes version. */
  readonly customImage?: string;
  readonly extraMounts: readonly ExtraMount[];
  /** Container images that are copied from the local container engine into the machine before kubeadm runs. */
  readonly preLoadImages?: readonly string[];
};

export type Metadata = {
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
};

/** Timeouts in milliseconds for removing a Machine; undefined: no limit. */
export type DeletionPolicy = {
  /** nodeDrainTimeout: after this time the Machine is removed, even if Pods are still on it. */
  readonly drainTimeoutMs?: number;
  /** nodeVolumeDetachTimeout: after this time the Machine is removed, even if volumes are still attached. */
  readonly volumeDetachTimeoutMs?: number;
  /** nodeDeletionTimeout: this long after its removal began, the Machine is removed even if its Node cannot be deleted. */
  readonly nodeDeletionTimeoutMs?: number;
};

/** The system that hosts should run: a commit in the ostree repository at `url`. `timeoutMs` is how long it has to prove itself on a host. */
export type HostImage = { readonly url: string; readonly commit: string; readonly timeoutMs: number };

export type DesiredControlPlane = {
  readonly name: string;
  /** Labels and annotations of the KubeadmControlPlane itself; undefined if it has none. */
  readonly metadata?: Metadata;
  /** Number of control-plane Machines. Odd, at least 1. */
  readonly replicas: number;
  /** True if the manifest omits `replicas`, so that `apply` keeps the current number. The flag is never stored. */
  readonly replicasLeftOut?: true;
  /** Kubernetes version, for example "v1.34.4". */
  readonly version: string;
  readonly machineMetadata: Metadata;
  /** Template for the names of new Machines, such as "{{ .cluster.name }}-cp-{{ .random }}"; undefined: `name` and a random suffix. */
  readonly machineNaming?: string;
  readonly rollout?: ControlPlaneRollout;
  readonly remediation?: ControlPlaneRemediation;
  readonly deletion?: DeletionPolicy;
  /** Taints for the Nodes of all control-plane Machines. */
  readonly taints?: readonly MachineTaint[];
  readonly infrastructure: MachineInfrastructure;
  readonly clusterConfiguration: ClusterConfiguration;
  readonly initNodeRegistration: NodeRegistration;
  readonly joinNodeRegistration: NodeRegistration;
  readonly init?: KubeadmCommand;
  readonly join?: KubeadmCommand;
  readonly bootstrap: BootstrapSpec;
  /** The image of the SSHHostPool that the Machines' hosts come from. */
  readonly hostImage?: HostImage;
  /** The cluster's security settings, such as encryption of Secrets. They apply to the whole cluster, not only to the control plane. */
  readonly safeguards?: Safeguards;
  /** Number of the key that encrypts Secrets in etcd; 0: none. In a stored cluster, set if and only if secretsEncryption is on. */
  readonly secretsKey?: number;
};

export type DesiredMachineDeployment = {
  readonly name: string;
  /** Labels and annotations of the MachineDeployment itself; undefined if it has none. */
  readonly metadata?: Metadata;
  readonly replicas: number;
  /** True if the manifest omits `replicas`, so that `apply` keeps the MachineDeployment's current number. */
  readonly replicasLeftOut?: true;
  readonly version: string;
  readonly machineMetadata: Metadata;
  /** Template for the names of new Machines; undefined: `name` and a random suffix. */
  readonly machineNaming?: string;
  readonly rollout?: DeploymentRollout;
  /** Largest number of Machines that are remediated at the same time; undefined: only the MachineHealthChecks limit it. */
  readonly maxInFlight?: Amount;
  /** Seconds for which a new Machine's Node must be ready before the Machine counts as available. */
  readonly minReadySeconds?: number;
  /** Seconds without progress after which a rollout is reported as failed. */
  readonly progressDeadlineSeconds?: number;
  readonly deletion?: DeletionPolicy;
  /** Which Machines are removed first when the MachineDeployment is scaled down; undefined: random ones. */
  readonly deletePolicy?: 'Newest' | 'Oldest';
  /** Taints for the Nodes of all Machines of this MachineDeployment. */
  readonly taints?: readonly MachineTaint[];
  readonly infrastructure: MachineInfrastructure;
  readonly nodeRegistration: NodeRegistration;
  readonly join?: KubeadmCommand;
  readonly failureDomain?: string;
  readonly bootstrap: BootstrapSpec;
  /** The image of the SSHHostPool that the Machines' hosts come from. */
  readonly hostImage?: HostImage;
  /** The cluster's security settings that apply to worker Machines. Changing them replaces the Machines. */
  readonly safeguards?: Safeguards;
};

export type ClusterNetwork = {
  /** IPv4 range. Dual stack is not supported; validation refuses it. */
  readonly podCIDR: string;
  /** True if the manifest names no Pod network, so that a cluster that exists keeps its own. The flag is never stored. */
  readonly podCIDRLeftOut?: true;
  readonly serviceCIDR: string;
  readonly serviceDomain: string;
  readonly apiServerPort: number;
  /** Undefined: iptables. */
  readonly kubeProxyMode?: 'nftables';
};

/** Kubernetes objects from one ConfigMap or Secret that a ClusterResourceSet applies to the cluster. `content` is YAML. */
export type DeliveredResource = {
  readonly kind: 'ConfigMap' | 'Secret';
  readonly name: string;
  readonly content: SecretValue;
};

/** A ClusterResourceSet that selects this cluster. Its resources are applied in the order of the list. */
export type ResourceSet = {
  readonly name: string;
  /** ApplyOnce creates missing objects, and updates those that the manifest changes. Reconcile updates all. */
  readonly strategy: 'ApplyOnce' | 'Reconcile';
  readonly resources: readonly DeliveredResource[];
  /** True if the set is applied after the Helm releases. */
  readonly afterCharts?: true;
};

/** PEM texts of a cluster's Secret with certificates. For service accounts, `certificate` is the public key. */
export type ProvidedKeyPair = { readonly certificate: SecretValue; readonly privateKey: SecretValue };

/** Certificates and keys that the manifest provides. Slipway makes those that are missing. */
export type ProvidedPki = {
  readonly ca?: ProvidedKeyPair;
  readonly etcd?: ProvidedKeyPair;
  readonly proxy?: ProvidedKeyPair;
  readonly sa?: ProvidedKeyPair;
  /** Days for which certificate authorities made by Slipway are valid; undefined: 3650. */
  readonly validityDays?: number;
};

/** A group of machines that can fail together. Slipway spreads the Machines of a cluster over the failure domains. */
export type FailureDomain = {
  readonly name: string;
  /** Whether control-plane Machines may use this failure domain. */
  readonly controlPlane: boolean;
  readonly attributes?: Readonly<Record<string, string>>;
};

/** The API endpoint of a cluster on SSH hosts, from SSHCluster.spec. */
export type DesiredEndpoint = {
  /** IP address or DNS name of the API endpoint. undefined: the provisioner that creates the load balancer's machines chooses it. */
  readonly host?: string;
  readonly port: number;
  /** Set if Slipway runs the load balancer on machines that it orders from a pool's provisioner. Never set together with `loadBalancer`. */
  readonly ordered?: { readonly pool: string; readonly replicas: number };
  /** Set if the address in `host` moves between the control planes themselves. Never set together with `loadBalancer` or `ordered`. */
  readonly onControlPlanes?: { readonly virtualRouterID: number };
  /** Load balancer that Slipway runs on hosts of its own. If none of these three is set, the user provides the endpoint. */
  readonly loadBalancer?: {
    /** Names of hosts of the inventory that run the load balancer. The address in `host` moves between them. */
    readonly hosts: readonly string[];
    /** Virtual router ID of VRRP, 1 to 255. Clusters in one network need different IDs. */
    readonly virtualRouterID: number;
  };
};

export type DesiredCluster = {
  readonly name: string;
  readonly namespace: string;
  readonly metadata: Metadata;
  readonly network: ClusterNetwork;
  readonly controlPlane: DesiredControlPlane;
  readonly machineDeployments: readonly DesiredMachineDeployment[];
  /** API endpoint of a cluster on hosts. If undefined, clients use the address of the only control-plane Machine. */
  readonly endpoint?: DesiredEndpoint;
  /** Failure domains of the cluster, sorted by name; undefined if there are none. */
  readonly failureDomains?: readonly FailureDomain[];
  /** ClusterResourceSets for this cluster, sorted by name; undefined if there are none. */
  readonly resourceSets?: readonly ResourceSet[];
  /** Releases of the HelmChartProxies for this cluster, in the order of their installation; undefined if there are none. */
  readonly helmReleases?: readonly HelmRelease[];
  /** 'provided' if the user installs the Pod network; undefined: Slipway installs it. */
  readonly networkAddon?: 'provided';
  readonly pki?: ProvidedPki;
  /** Backup schedule from the manifest. A schedule that was set with the CLI is stored separately. */
  readonly backupSchedule?: BackupSchedule;
  readonly maintenanceSchedule?: MaintenanceSchedule;
  readonly remediation?: DesiredRemediation;
  /** Settings that differ from Cluster Autoscaler's defaults; undefined: none. */
  readonly autoscaler?: DesiredAutoscaler;
  readonly egress?: ClusterEgress;
  readonly firewall?: Firewall;
  /** The manifest's choice. 'auto': a new cluster's hosts decide, and its allocation has the result. */
  readonly podEncryption?: 'on' | 'off' | 'auto';
  /** True if a host that is cut off stops the Pods that must not run twice. */
  readonly selfFencing?: true;
  readonly rotateKeys?: RotateKeys;
  /** Number of the newest seed of the keys for Secrets. Set only while Secrets are not encrypted, because `secretsKey` otherwise has it. */
  readonly secretsSeed?: number;
  readonly runtime?: Runtime;
  readonly oidc?: OidcLogin;
  readonly mirror?: ClusterMirror;
  /** ClusterChecks, sorted by name; undefined if there are none. */
  readonly checks?: readonly ClusterCheck[];
  /** MachineDrainRules, sorted by name; undefined if there are none. */
  readonly drainRules?: readonly DrainRule[];
  /** The class's variables whose rules read `oldSelf`, as JSON (api/topology/transitions.ts); undefined if there are none. */
  readonly transitionVariables?: SecretValue;
};
