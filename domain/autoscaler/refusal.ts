import type { Bytes, Millicores } from '../../api/quantity.ts';

/** Why a Pod cannot run on a Node, as a code with numbers. `explainRefusal` converts it to a sentence. */
export type Refusal =
  | { readonly code: 'Insufficient'; readonly resource: string; readonly requested: number; readonly free: number }
  | { readonly code: 'NodeSelector'; readonly key: string; readonly wanted: string; readonly found?: string }
  | { readonly code: 'NodeAffinity' }
  | { readonly code: 'Taint'; readonly taint: string }
  | { readonly code: 'PodAffinity' | 'PodAntiAffinity'; readonly topologyKey: string; readonly domain?: string }
  | {
      readonly code: 'TopologySpread';
      readonly topologyKey: string;
      readonly domain?: string;
      readonly pods?: number;
      readonly lowest?: number;
      readonly maxSkew: number;
    }
  | { readonly code: 'HostPort'; readonly port: number; readonly protocol: string }
  | { readonly code: 'VolumeZone' | 'VolumeUnbound' | 'VolumeInUse'; readonly claim: string }
  | { readonly code: 'DynamicResources' };

/** A limit on the whole cluster that prevents a group from growing. */
export type LimitHit =
  | { readonly limit: 'max-nodes-total' | 'max-nodes-per-scaleup'; readonly max: number }
  | { readonly limit: 'cores-total'; readonly max: Millicores }
  | { readonly limit: 'memory-total'; readonly max: Bytes };

/** Why a group does not grow, or not far enough for all waiting Pods. */
export type Skip =
  | { readonly code: 'MaxSize'; readonly max: number }
  | { readonly code: 'BackedOff'; readonly until: number; readonly message: string }
  | { readonly code: 'RollingOut' }
  /** A user's operation or a remediation is still changing the group. */
  | { readonly code: 'Busy'; readonly message: string }
  | { readonly code: 'NoTemplate' }
  /** The inventory has too few free hosts for the pending Pods. `spare`: number of free hosts. */
  | { readonly code: 'NoHost'; readonly spare: number }
  /** The provisioner of the group's pool may not make enough machines for the pending Pods. */
  | { readonly code: 'MaxMachines'; readonly pool: string; readonly max: number }
  | ({ readonly code: 'Limit' } & LimitHit)
  /** This node group could take the pending Pod, but the autoscaler chose to grow another one. */
  | { readonly code: 'NotChosen'; readonly chosen: string };

/** Why the autoscaler neither adds nor removes any Node. */
export type Stop =
  | { readonly code: 'Held'; readonly message: string }
  | { readonly code: 'NodesUnready'; readonly unready: number; readonly nodes: number };

/** A reason for not adding a Node for a pending Pod that applies to all node groups alike. */
export type NoScaleUp =
  | Stop
  | { readonly code: 'Expendable'; readonly priority: number; readonly cutoff: number }
  | { readonly code: 'TooYoung'; readonly until: number }
  | { readonly code: 'DaemonSet' | 'FitsNow' | 'FitsUpcoming' };

/** Why a Node is not removed. */
export type Stay =
  | Stop
  | { readonly code: 'NoGroup' | 'RollingOut' | 'ScaleDownDisabled' | 'ScaleDownOff' | 'Deleting' | 'NotStarted' }
  | { readonly code: 'Busy'; readonly message: string }
  | { readonly code: 'HoldsData'; readonly claims: readonly string[] }
  /** The Node's annotation scale-down-disabled is neither "true" nor "false". `value` is its text. */
  | { readonly code: 'ScaleDownUnreadable'; readonly value: string }
  | { readonly code: 'MinSize'; readonly min: number }
  | { readonly code: 'Limit'; readonly limit: 'cores-total'; readonly min: Millicores }
  | { readonly code: 'Limit'; readonly limit: 'memory-total'; readonly min: Bytes }
  | { readonly code: 'Utilized'; readonly resource: string; readonly utilization: number; readonly threshold: number }
  | { readonly code: 'Pod'; readonly pod: string; readonly rule: DrainRule }
  | { readonly code: 'NoPlace'; readonly pod: string }
  /** The Node is unneeded, but has not been so for long enough. The autoscaler may remove it from the time `until` on. */
  | { readonly code: 'Unneeded'; readonly until: number }
  | { readonly code: 'Delay'; readonly after: 'scale-up' | 'scale-down' | 'failed scale-down'; readonly until: number }
  /** The Node is unneeded, but other Nodes are removed first. */
  | { readonly code: 'NextTurn'; readonly atOnce: number };

/** Why a Pod prevents the removal of its Node. */
export type DrainRule =
  | { readonly code: 'ControllerGone' | 'NoController' | 'NotSafeToEvict' | 'OnCompletion' }
  | { readonly code: 'TooFewReplicas'; readonly replicas: number; readonly min: number }
  | { readonly code: 'SystemPod'; readonly until: number }
  | { readonly code: 'LocalStorage'; readonly volume: string }
  | { readonly code: 'Budget'; readonly budget: string }
  /** The API server refuses to evict a Pod that several budgets select. */
  | { readonly code: 'SeveralBudgets'; readonly budgets: readonly string[] }
  /** The Pod belongs to a custom controller, not to one that is built into Kubernetes. */
  | { readonly code: 'CustomController'; readonly kind: string }
  /** The annotation safe-to-evict cannot be read. `value`: its text. */
  | { readonly code: 'UnreadableAnnotation'; readonly value: string };
