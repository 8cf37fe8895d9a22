import { once } from '../../state/once.ts';
import type { AutoscalerInput, NodeFacts } from '../input.ts';
import type { Stop } from '../refusal.ts';

/** Label by which Cluster Autoscaler's provider for Cluster API knows a Node with GPUs, even before they appear. */
const gpuLabel = 'cluster-api/accelerator';
/** Resources that Cluster Autoscaler counts as GPUs although their names do not end in "/gpu" (utils/gpu/gpu.go). */
const otherGpus: readonly string[] = ['habana.ai/gaudi', 'gpu.intel.com/xe', 'microsoft.com/directx'];

export function isGpu(resource: string): boolean {
  return resource.endsWith('/gpu') || otherGpus.includes(resource);
}

/** Returns the kind of GPU that Pods can get on a Node; undefined if there is none. */
export function findGpu(resources: NodeFacts['allocatable']): string | undefined {
  return Object.keys(resources).find((resource) => isGpu(resource) && (resources[resource] ?? 0) > 0);
}

/** True if a Node should have GPUs but offers none, because its device plugin is starting or broken. */
export function lacksGpus(node: NodeFacts, input: AutoscalerInput): boolean {
  if (findGpu(node.allocatable) !== undefined) return false;
  return gpuLabel in node.labels || (findGpu(node.capacity) ?? findGpu(expectedResources(node, input))) !== undefined;
}

/** True if a Node lacks a device, such as a GPU, that it should have, because its device plugin is starting or broken. */
export function lacksDevice(node: NodeFacts, input: AutoscalerInput): boolean {
  const isMissing = ([resource, amount]: [string, number]) =>
    resource.includes('/') && amount > 0 && (node.allocatable[resource] ?? 0) === 0;
  return Object.entries(expectedResources(node, input)).some(isMissing) || lacksGpus(node, input);
}

/** Returns the resources that a Node should have, by its node group's annotations and its other Nodes, past or present. */
function expectedResources({ group: name }: NodeFacts, { nodes, nodeGroups, memory }: AutoscalerInput): NodeFacts['allocatable'] {
  if (name === undefined) return {};
  return {
    ...memory.templates[name]?.allocatable,
    ...devicesByGroup(nodes).get(name),
    ...nodeGroups.find((group) => group.name === name)?.capacity,
  };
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
export type Readiness = 'ready' | 'starting' | 'unready';

export function readinessOf(node: NodeFacts, input: AutoscalerInput): Readiness {
  const { now, settings, nodeGroups } = input;
  const isStarting = node.taints.some(
    ({ key }) => /^(?:startup|ignore)-taint\.cluster-autoscaler\.kubernetes\.io\//.test(key) || settings.startupTaint.includes(key),
  );
  const { maxNodeStartupTime = settings.maxNodeStartupTime } = nodeGroups.find(({ name }) => name === node.group)?.options ?? {};
  const isYoung = now - node.createdAt < maxNodeStartupTime;
  // After maxNodeStartupTime, a Ready Node counts as ready even without its devices, because it still serves other Pods.
  if (node.readySince !== undefined && !isStarting && !(isYoung && lacksDevice(node, input))) return 'ready';
  return isYoung ? 'starting' : 'unready';
}

/** Returns a reason to stop autoscaling if too many Nodes are unready, because then the network has probably failed, not the Nodes. */
export function findOutage(input: AutoscalerInput): Stop | undefined {
  const { settings, nodes } = input;
  const unready = nodes.filter((node) => readinessOf(node, input) === 'unready').length;
  const isOutage = unready > settings.okTotalUnreadyCount && unready > (nodes.length * settings.maxTotalUnreadyPercentage) / 100;
  return isOutage ? { code: 'NodesUnready', unready, nodes: nodes.length } : undefined;
}
