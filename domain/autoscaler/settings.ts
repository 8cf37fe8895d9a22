import type { Expander } from '../../api/autoscaler.ts';
import type { GroupOptions } from '../../api/node-group.ts';
import { cores, gibibytes, type Bytes, type Millicores, type Range } from '../../api/quantity.ts';

/** Settings of Cluster Autoscaler: its flags in camel case. Times are in milliseconds. */
export type AutoscalerSettings = GroupOptions & {
  readonly scanInterval: number;
  /** Expanders that choose the node group to grow. Each narrows down the options that the previous one left; ties are broken at random. */
  readonly expander: readonly Expander[];
  /** For the expander `price`: cost of a Node per hour, by group. */
  readonly prices: Readonly<Record<string, number>>;
  /** For the expander `priority`: regular expressions for `MachineDeployment/NAMESPACE/NAME`, by priority. */
  readonly priorities: Readonly<Record<string, readonly string[]>>;
  /** Largest number of Nodes in the cluster; 0: no limit. */
  readonly maxNodesTotal: number;
  readonly coresTotal: Range<Millicores>;
  readonly memoryTotal: Range<Bytes>;
  /** Largest number of Nodes that one scale-up adds; 0: no limit. */
  readonly maxNodesPerScaleup: number;
  readonly newPodScaleUpDelay: number;
  readonly expendablePodsPriorityCutoff: number;
  readonly enforceNodeGroupMinSize: boolean;
  readonly balanceSimilarNodeGroups: boolean;
  readonly balancingIgnoreLabel: readonly string[];
  /** Keys of taints that are removed automatically soon after a Node has started. */
  readonly startupTaint: readonly string[];
  readonly statusTaint: readonly string[];
  readonly forceDs: boolean;
  readonly okTotalUnreadyCount: number;
  readonly maxTotalUnreadyPercentage: number;
  readonly initialNodeGroupBackoffDuration: number;
  readonly maxNodeGroupBackoffDuration: number;
  readonly nodeGroupBackoffResetTimeout: number;
  readonly scaleDownEnabled: boolean;
  readonly scaleDownDelayAfterAdd: number;
  readonly scaleDownDelayAfterDelete: number;
  readonly scaleDownDelayAfterFailure: number;
  /** True if scale-down delays apply to each group separately. */
  readonly scaleDownDelayTypeLocal: boolean;
  readonly unremovableNodeRecheckTimeout: number;
  readonly maxScaleDownParallelism: number;
  readonly maxDrainParallelism: number;
  readonly ignoreDaemonsetsUtilization: boolean;
  readonly ignoreMirrorPodsUtilization: boolean;
  readonly skipNodesWithSystemPods: boolean;
  readonly skipNodesWithLocalStorage: boolean;
  readonly skipNodesWithCustomControllerPods: boolean;
  readonly minReplicaCount: number;
};

const second = 1000;
const minute = 60 * second;

export const DEFAULT_SETTINGS: AutoscalerSettings = {
  scanInterval: 10 * second,
  expander: ['least-waste'],
  prices: {},
  priorities: {},
  maxNodesTotal: 0,
  coresTotal: { min: cores(0), max: cores(320_000) },
  memoryTotal: { min: gibibytes(0), max: gibibytes(6_400_000) },
  maxNodesPerScaleup: 1000,
  newPodScaleUpDelay: 0,
  expendablePodsPriorityCutoff: -10,
  enforceNodeGroupMinSize: false,
  balanceSimilarNodeGroups: false,
  balancingIgnoreLabel: [],
  startupTaint: [],
  statusTaint: [],
  forceDs: false,
  okTotalUnreadyCount: 3,
  maxTotalUnreadyPercentage: 45,
  maxNodeProvisionTime: 15 * minute,
  maxNodeStartupTime: 15 * minute,
  initialNodeGroupBackoffDuration: 5 * minute,
  maxNodeGroupBackoffDuration: 30 * minute,
  nodeGroupBackoffResetTimeout: 180 * minute,
  scaleDownEnabled: true,
  scaleDownDelayAfterAdd: 10 * minute,
  scaleDownDelayAfterDelete: 0,
  scaleDownDelayAfterFailure: 3 * minute,
  scaleDownDelayTypeLocal: false,
  scaleDownUnneededTime: 10 * minute,
  scaleDownUnreadyTime: 20 * minute,
  scaleDownUtilizationThreshold: 0.5,
  scaleDownGpuUtilizationThreshold: 0.5,
  unremovableNodeRecheckTimeout: 5 * minute,
  maxScaleDownParallelism: 10,
  maxDrainParallelism: 1,
  ignoreDaemonsetsUtilization: false,
  ignoreMirrorPodsUtilization: false,
  skipNodesWithSystemPods: true,
  skipNodesWithLocalStorage: true,
  skipNodesWithCustomControllerPods: true,
  minReplicaCount: 0,
};
