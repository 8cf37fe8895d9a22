import type { NodeCondition } from '../../domain/state/observation.ts';
import { endpointAnswers } from './endpoint.ts';
import { findMachine, isOnline } from './machines.ts';
import { protocolTimes } from './timing.ts';
import type { SimulatedCluster, SimulatedMachine, SimulatedNode } from './state.ts';

/**
 * Adds the Node of a Machine whose kubelet reaches the API for the first time. An existing Node with this name is
 * reused.
 */
export function registerNode(cluster: SimulatedCluster, machine: SimulatedMachine): SimulatedCluster {
  const { name, version } = machine;
  const existing = cluster.nodes.find((node) => node.name === name);
  if (existing !== undefined) return existing.version === version ? cluster : replaceNode(cluster, { ...existing, version });
  const labels = {
    'kubernetes.io/hostname': name,
    ...(machine.role === 'control-plane' ? { 'node-role.kubernetes.io/control-plane': '' } : {}),
  };
  const node: SimulatedNode = {
    name,
    version,
    ready: 'False',
    since: cluster.at,
    unschedulable: false,
    outOfService: false,
    labels,
    annotations: {},
  };
  return { ...cluster, nodes: [...cluster.nodes, node] };
}

/**
 * Returns kubeadm's error if a Ready Node with this name exists, because another Machine may be using the name. Else
 * undefined.
 */
export function nameProblem(cluster: SimulatedCluster, { name }: SimulatedMachine): string | undefined {
  if (!cluster.nodes.some((node) => node.name === name && node.ready === 'True')) return undefined;
  return `a Node with name "${name}" and status "Ready" already exists in the cluster. You must delete the existing Node or change the name of this new joining Node`;
}

export function replaceNode(cluster: SimulatedCluster, node: SimulatedNode): SimulatedCluster {
  return { ...cluster, nodes: cluster.nodes.map((other) => (other.name === node.name ? node : other)) };
}

/** True if the Node's kubelet runs and reaches the API. */
export function kubeletReports(cluster: SimulatedCluster, node: Pick<SimulatedNode, 'name'>): boolean {
  const machine = findMachine(cluster, node.name);
  return machine !== undefined && isOnline(machine) && (machine.kubelet?.upAt ?? Infinity) <= cluster.at;
}

/**
 * Updates whether Nodes are Ready. The kubelet reports True; the controller manager sets Unknown after the kubelet has
 * been silent for too long.
 */
export function updateNodes(cluster: SimulatedCluster): SimulatedCluster {
  // Nodes cannot change while no API server answers.
  if (cluster.nodes.length === 0 || !endpointAnswers(cluster)) return cluster;
  const nodes = cluster.nodes.map((node) => updateNode(cluster, node));
  return nodes.every((node, index) => node === cluster.nodes[index]) ? cluster : { ...cluster, nodes };
}

function updateNode(cluster: SimulatedCluster, node: SimulatedNode): SimulatedNode {
  const { silentSince, ...rest } = node;
  if (kubeletReports(cluster, node)) {
    const isReady = readyFrom(cluster, node) <= cluster.at;
    if (isReady && node.ready !== 'True') return { ...rest, ready: 'True', since: cluster.at };
    return silentSince === undefined ? node : rest;
  }
  if (silentSince === undefined) return { ...node, silentSince: cluster.at };
  const isLost = silentSince + protocolTimes.nodeGrace <= cluster.at;
  return isLost && node.ready !== 'Unknown' ? { ...node, ready: 'Unknown', since: cluster.at } : node;
}

/** Returns the time at which a simulated Node becomes Ready; Infinity while the cluster has no network add-on. */
function readyFrom(cluster: SimulatedCluster, node: SimulatedNode): number {
  if (cluster.workloads.networkAddon === false) return Infinity;
  const machine = findMachine(cluster, node.name);
  return (machine?.kubelet?.upAt ?? Infinity) + (machine?.timing.node ?? 0);
}

export function nextNodeTimes(cluster: SimulatedCluster): readonly number[] {
  return cluster.nodes.flatMap((node) => {
    if (node.ready !== 'True' && kubeletReports(cluster, node)) return [readyFrom(cluster, node)];
    return node.silentSince === undefined || node.ready === 'Unknown' ? [] : [node.silentSince + protocolTimes.nodeGrace];
  });
}

/** Message of a real Node's Ready condition while containerd has no CNI configuration. */
const noNetwork =
  'container runtime network not ready: NetworkReady=false reason:NetworkPluginNotReady message:Network plugin returns error: cni plugin not initialized';

/** Returns reason and message of the Node's Ready condition. */
export function describeNode(node: SimulatedNode): { readonly reason: string; readonly message: string } {
  switch (node.ready) {
    case 'True':
      return { reason: 'KubeletReady', message: 'kubelet is posting ready status' };
    case 'False':
      return { reason: 'KubeletNotReady', message: noNetwork };
    case 'Unknown':
      return { reason: 'NodeStatusUnknown', message: 'Kubelet stopped posting node status.' };
  }
}

/** Returns a simulated Node's conditions: Ready, and those set by programs such as node-problem-detector. */
export function conditionsOf(node: SimulatedNode): readonly NodeCondition[] {
  return [{ type: 'Ready', status: node.ready, ...describeNode(node), changedAt: node.since }, ...(node.conditions ?? [])];
}
