import type { Bytes, Millicores, Range } from './quantity.ts';

/** Fields of a ClusterAutoscaler: Cluster Autoscaler's flags in camel case, each with its default and a description. */

type Setting = readonly [usual: string, description: string];

const times = {
  scanInterval: ['10s', 'Time between two checks of the cluster.'],
  newPodScaleUpDelay: ['0s', 'How old a Pod must be before a Node is added for it.'],
  maxNodeProvisionTime: ['15m', 'How long a new Machine may take to become a Node.'],
  maxNodeStartupTime: ['15m', 'How long a new Node may take to be ready.'],
  initialNodeGroupBackoffDuration: [
    '5m',
    'How long a node group is not grown after it has failed to deliver a Node; doubles with each further failure.',
  ],
  maxNodeGroupBackoffDuration: ['30m', 'Upper limit for that backoff.'],
  nodeGroupBackoffResetTimeout: ['3h', 'Time without a failure after which the backoff is reset.'],
  scaleDownDelayAfterAdd: ['10m', 'How long no Node is removed after a scale-up.'],
  scaleDownDelayAfterDelete: ['0s', 'How long no Node is removed after a scale-down.'],
  scaleDownDelayAfterFailure: ['3m', 'How long no Node is removed after a failed scale-down.'],
  scaleDownUnneededTime: ['10m', 'How long a Node must be unneeded before it is removed.'],
  scaleDownUnreadyTime: ['20m', 'How long a Node that is not Ready must be unneeded before it is removed.'],
  unremovableNodeRecheckTimeout: ['5m', 'Time until a Node that could not be removed is checked again.'],
} as const satisfies Readonly<Record<string, Setting>>;

const shares = {
  scaleDownUtilizationThreshold: ['0.5', 'A Node may be removed if Pods request less than this share of it.'],
  scaleDownGpuUtilizationThreshold: ['0.5', 'The same threshold for Nodes with GPUs, where only GPU requests count.'],
} as const satisfies Readonly<Record<string, Setting>>;

const counts = {
  maxNodesTotal: ['0', 'Largest number of Nodes in the cluster, including control planes; 0: no limit.'],
  maxNodesPerScaleup: ['1000', 'Largest number of Nodes that one scale-up adds; 0: no limit.'],
  expendablePodsPriorityCutoff: ['-10', 'Pods with a lower priority than this cause no scale-up and prevent no scale-down.'],
  okTotalUnreadyCount: ['3', 'Autoscaling stops if more Nodes than this are not Ready, and their share exceeds the limit below.'],
  maxTotalUnreadyPercentage: [
    '45',
    'Autoscaling stops if more than this percentage of Nodes, and more than `okTotalUnreadyCount`, are not Ready.',
  ],
  maxScaleDownParallelism: ['10', 'Largest number of Nodes that are removed at the same time.'],
  maxDrainParallelism: ['1', 'Largest number of Nodes that are drained at the same time.'],
  minReplicaCount: ['0', 'A Node is not removed if one of its Pods has a controller with fewer replicas than this.'],
} as const satisfies Readonly<Record<string, Setting>>;

const switches = {
  enforceNodeGroupMinSize: ['false', 'Whether node groups below their minimum size are scaled up to it.'],
  balanceSimilarNodeGroups: ['false', 'Whether similar node groups grow evenly.'],
  forceDs: ['false', 'Whether new Nodes must have room for every DaemonSet, including those that run on no Node yet.'],
  scaleDownEnabled: ['true', 'Whether unneeded Nodes are removed.'],
  scaleDownDelayTypeLocal: ['false', 'Whether the scale-down delays apply to each node group separately.'],
  ignoreDaemonsetsUtilization: ['false', "Whether a Node's utilization leaves out the Pods of DaemonSets."],
  ignoreMirrorPodsUtilization: ['false', "Whether a Node's utilization leaves out static Pods."],
  skipNodesWithSystemPods: ['true', "Whether Pods in kube-system without a PodDisruptionBudget prevent their Node's removal for an hour."],
  skipNodesWithLocalStorage: ['true', "Whether Pods with `emptyDir` or `hostPath` prevent their Node's removal."],
  skipNodesWithCustomControllerPods: ['true', "Whether Pods of custom controllers prevent their Node's removal."],
} as const satisfies Readonly<Record<string, Setting>>;

export const AUTOSCALER_SETTINGS = { times, shares, counts, switches } as const;

/** Prefixes of the annotations that make a MachineDeployment a node group, as Cluster API names them. */
export const GROUP_ANNOTATIONS = {
  size: 'cluster.x-k8s.io/cluster-api-autoscaler-node-group-',
  capacity: 'capacity.cluster-autoscaler.kubernetes.io/',
  option: 'cluster.x-k8s.io/autoscaling-options-',
} as const;

export const EXPANDERS = ['random', 'most-pods', 'least-waste', 'least-nodes', 'price', 'priority'] as const;
export type Expander = (typeof EXPANDERS)[number];

/** Settings of a ClusterAutoscaler that differ from the defaults. Times are in milliseconds. */
export type DesiredAutoscaler = { readonly [Name in keyof typeof times | keyof typeof shares | keyof typeof counts]?: number } & {
  readonly [Name in keyof typeof switches]?: boolean;
} & {
  readonly expander?: readonly Expander[];
  readonly prices?: Readonly<Record<string, number>>;
  readonly priorities?: Readonly<Record<string, readonly string[]>>;
  /** Smallest and largest amount of CPU that all Nodes together may have. */
  readonly coresTotal?: Range<Millicores>;
  readonly memoryTotal?: Range<Bytes>;
  readonly balancingIgnoreLabel?: readonly string[];
  readonly startupTaint?: readonly string[];
  readonly statusTaint?: readonly string[];
};
