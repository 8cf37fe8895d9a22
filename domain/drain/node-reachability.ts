import type { ObservedNode } from '../state/observation.ts';

/**
 * State of a Node's kubelet, which decides how a drain treats its Pods:
 * answers  the kubelet reports
 * silent   the Node is Unknown but its machine runs, or the machine is absent but the Node is not Unknown yet: Pods may still serve
 * lost     the kubelet will not return to end the Node's Pods
 */
export type NodeReachability = 'answers' | 'silent' | 'lost';

/**
 * How long a Node's kubelet may stop reporting before the Node counts as lost. By default, Kubernetes leaves Pods on such a Node for the
 * same time. On hosts it evicts those of Deployments sooner, but a drain must also protect all others.
 */
const patienceMs = 300_000;

type Seen = {
  /** The Machine's Node. Undefined: it has none. */
  readonly node?: Pick<ObservedNode, 'ready' | 'readySince'>;
  readonly machine: 'running' | 'stopped' | 'absent';
  /** Current time in epoch milliseconds. */
  readonly now: number;
};

/**
 * Classifies a Node's kubelet as answering, silent or lost. Ready=Unknown alone does not mean lost, because a busy network or host can
 * delay the kubelet's reports by the 50 s that Kubernetes allows.
 */
export function judgeNode({ node, machine, now }: Seen): NodeReachability {
  // An absent machine is not `lost` before its Node is Unknown, so that a wrong answer of the provider cannot bypass PodDisruptionBudgets.
  if (node?.ready !== 'Unknown') return machine === 'absent' ? 'silent' : 'answers';
  return machine === 'running' && now - node.readySince < patienceMs ? 'silent' : 'lost';
}
