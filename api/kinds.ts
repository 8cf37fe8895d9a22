/** Kinds of objects that Slipway reads from manifests, with their API groups and versions. */

export const GROUPS = {
  core: 'cluster.x-k8s.io',
  controlPlane: 'controlplane.cluster.x-k8s.io',
  bootstrap: 'bootstrap.cluster.x-k8s.io',
  infrastructure: 'infrastructure.cluster.x-k8s.io',
  addons: 'addons.cluster.x-k8s.io',
  /** API group of Slipway's own kinds. */
  slipway: 'slipway.dev',
  /** Kubernetes' core group. Its apiVersion is only a version, such as "v1". */
  kubernetes: '',
} as const;

/** Versions of Cluster API's kinds, oldest first. */
const SERVED = ['v1beta1', 'v1beta2'] as const;
const KUBERNETES = ['v1'] as const;
const OWN = ['v1alpha1'] as const;

export const KINDS = {
  Cluster: { group: GROUPS.core, versions: SERVED },
  DockerCluster: { group: GROUPS.infrastructure, versions: SERVED },
  DevCluster: { group: GROUPS.infrastructure, versions: SERVED },
  KubeadmControlPlane: { group: GROUPS.controlPlane, versions: SERVED },
  DockerMachineTemplate: { group: GROUPS.infrastructure, versions: SERVED },
  DevMachineTemplate: { group: GROUPS.infrastructure, versions: SERVED },
  SSHCluster: { group: GROUPS.infrastructure, versions: SERVED },
  SSHMachineTemplate: { group: GROUPS.infrastructure, versions: SERVED },
  OpenStackCluster: { group: GROUPS.infrastructure, versions: SERVED },
  OpenStackMachineTemplate: { group: GROUPS.infrastructure, versions: SERVED },
  MachineDeployment: { group: GROUPS.core, versions: SERVED },
  KubeadmConfigTemplate: { group: GROUPS.bootstrap, versions: SERVED },
  MachineHealthCheck: { group: GROUPS.core, versions: SERVED },
  MachineDrainRule: { group: GROUPS.core, versions: SERVED },
  ClusterResourceSet: { group: GROUPS.addons, versions: SERVED },
  HelmChartProxy: { group: GROUPS.addons, versions: ['v1alpha1'] },
  ConfigMap: { group: GROUPS.kubernetes, versions: KUBERNETES },
  Secret: { group: GROUPS.kubernetes, versions: KUBERNETES },
  BackupSchedule: { group: GROUPS.slipway, versions: OWN },
  RemediationPolicy: { group: GROUPS.slipway, versions: OWN },
  ClusterAutoscaler: { group: GROUPS.slipway, versions: OWN },
  ClusterSafeguards: { group: GROUPS.slipway, versions: OWN },
  ClusterEgress: { group: GROUPS.slipway, versions: OWN },
  ClusterLogin: { group: GROUPS.slipway, versions: OWN },
  ClusterMirror: { group: GROUPS.slipway, versions: OWN },
  ClusterCheck: { group: GROUPS.slipway, versions: OWN },
  MaintenanceSchedule: { group: GROUPS.slipway, versions: OWN },
  SSHHostPool: { group: GROUPS.slipway, versions: OWN },
  Fleet: { group: GROUPS.slipway, versions: OWN },
} as const;

export type Kind = keyof typeof KINDS;
export type Version<K extends Kind = Kind> = (typeof KINDS)[K]['versions'][number];

/**
 * Kinds that a Cluster's infrastructureRef may name. DevCluster is the newer name of DockerCluster, and SSHCluster is Slipway's own kind
 * for SSH hosts. An OpenStackCluster stands for hosts that slipway-openstack creates.
 */
export const INFRASTRUCTURE_CLUSTERS = ['DockerCluster', 'DevCluster', 'SSHCluster', 'OpenStackCluster'] as const satisfies readonly Kind[];
export const MACHINE_TEMPLATES = [
  'DockerMachineTemplate',
  'DevMachineTemplate',
  'SSHMachineTemplate',
  'OpenStackMachineTemplate',
] as const satisfies readonly Kind[];

export const KIND_NAMES = Object.keys(KINDS).filter((kind): kind is Kind => kind in KINDS);

/** Returns a kind with its article, for example "a Cluster" or "an SSHHostPool". */
export const withArticle = (kind: string): string => `${/^(SSH|Open)/.test(kind) ? 'an' : 'a'} ${kind}`;

export const isKind = (kind: string): kind is Kind => Object.hasOwn(KINDS, kind);

/** Returns a kind's apiVersion, for example "cluster.x-k8s.io/v1beta1"; by default with the oldest version that Slipway reads. */
export const apiVersionOf = <K extends Kind>(kind: K, version: Version<K> = KINDS[kind].versions[0]): string => {
  const { group } = KINDS[kind];
  return group === GROUPS.kubernetes ? version : `${group}/${version}`;
};

/** Returns all apiVersions of a kind that Slipway reads, newest first. */
export const apiVersionsOf = (kind: Kind): readonly string[] =>
  versionsOf(kind)
    .map((version) => apiVersionOf(kind, version))
    .toReversed();

export const newestApiVersionOf = (kind: Kind): string => apiVersionOf(kind, versionsOf(kind).at(-1));

/** Returns the version that an apiVersion names; undefined if Slipway does not read it. */
export const findVersion = (kind: Kind, apiVersion: unknown): Version | undefined =>
  versionsOf(kind).find((version) => apiVersionOf(kind, version) === apiVersion);

const versionsOf = (kind: Kind): readonly Version[] => KINDS[kind].versions;
