import { once } from '../../state/once.ts';
import type { AutoscalerInput, NodeFacts } from '../input.ts';
import type { Stop } from '../refusal.ts';

/**
 * Returns a device, such as a GPU, that a Node should have but lacks, because its device plugin is starting or broken. The expected devices
 * come from the node group's annotations and its other Nodes, past or present. Undefined if none is missing.
 */
export function findMissingDevice(
  { group: name, allocatable }: NodeFacts,
  { nodes, nodeGroups, memory }: AutoscalerInput,
): string | undefined {
  if (name === undefined) return undefined;
  const expected = {
    ...memory.templates[name]?.allocatable,
    ...devicesByGroup(nodes).get(name),
    ...nodeGroups.find((group) => group.name === name)?.capacity,
  };
  return Object.keys(expected).find(
    (resource) => resource.includes('/') && (expected[resource] ?? 0) > 0 && (allocatable[resource] ?? 0) === 0,
  );
}

/**
 * Returns the devices, such as GPUs, on the existing Nodes of each node group. The autoscaler needs them because it forgets its stored Node
 * templates when the Temporal worker restarts.
 */
const devicesByGroup = once((nodes: readonly NodeFacts[]) => {
  const devices = new Map<string | undefined, NodeFacts['allocatable']>();
  for (const { group, allocatable } of nodes) {
    for (const [resource, amount] of Object.entries(allocatable)) {
      if (resource.includes('/') && amount > 0) devices.set(group, { ...devices.get(group), [resource]: amount });
    }
  }
  return devices;
});

/** Readiness of a Node. `starting`: it has registered, but still counts as a Node that is being created. */
export type Standing = 'ready' | 'starting' | 'unready';

export function standingOf(node: NodeFacts, input: AutoscalerInput): Standing {
  const { now, settings, nodeGroups } = input;
  const isStarting = node.taints.some(
    ({ key }) => /^(?:startup|ignore)-taint\.cluster-autoscaler\.kubernetes\.io\//.test(key) || settings.startupTaint.includes(key),
  );
  const { maxNodeStartupTime = settings.maxNodeStartupTime } = nodeGroups.find(({ name }) => name === node.group)?.options ?? {};
  const isYoung = now - node.createdAt < maxNodeStartupTime;
  // After maxNodeStartupTime, a Ready Node counts as ready even without its devices, because it still serves other Pods.
  if (node.readySince !== undefined && !isStarting && !(isYoung && findMissingDevice(node, input) !== undefined)) return 'ready';
  return isYoung ? 'starting' : 'unready';
}

/** Returns a reason to stop autoscaling if too many Nodes are unready, because then the network has probably failed, not the Nodes. */
export function findOutage(input: AutoscalerInput): Stop | undefined {
  const { settings, nodes } = input;
  const unready = nodes.filter((node) => standingOf(node, input) === 'unready').length;
  const isOutage = unready > settings.okTotalUnreadyCount && unready > (nodes.length * settings.maxTotalUnreadyPercentage) / 100;
  return isOutage ? { code: 'NodesUnready', unready, nodes: nodes.length } : undefined;
}
