import { defined } from '../../api/defined.ts';
import { endpointAnswers } from './endpoint.ts';
import { findByName } from './find-by-name.ts';
import { kubeletReports } from './nodes.ts';
import type { Controller, SimulatedCluster, SimulatedNode, SimulatedPod, Workloads } from './state.ts';

const kubernetesControlPlane = ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler'] as const;

/** Removes Pods that have ended, lets controllers create missing ones, and assigns them to Nodes. */
export function updatePods(cluster: SimulatedCluster): SimulatedCluster {
  const { pods, controllers } = cluster.workloads;
  if (pods.length + controllers.length === 0 || !endpointAnswers(cluster)) return cluster;
  const living = pods.filter((pod) => !hasEnded(cluster, pod));
  const ended = living.length === pods.length ? cluster : withWorkloads(cluster, { pods: living });
  const kept = controllers.reduce(keepReplicas, ended);
  return kept.workloads.pods.reduce(schedulePod, kept);
}

export function withWorkloads(cluster: SimulatedCluster, change: Partial<Workloads>): SimulatedCluster {
  return { ...cluster, workloads: { ...cluster.workloads, ...change } };
}

function nodeOf(cluster: SimulatedCluster, pod: SimulatedPod): SimulatedNode | undefined {
  return pod.node === undefined ? undefined : findByName(cluster.nodes, pod.node);
}

/**
 * True if a simulated Pod is gone. A Pod disappears with its Node, or if that is out of service, which only a DaemonSet's Pod tolerates. A
 * terminating Pod also disappears once its grace period is over and its kubelet reports.
 */
function hasEnded(cluster: SimulatedCluster, pod: SimulatedPod): boolean {
  if (pod.node === undefined) return pod.terminatingSince !== undefined;
  const node = nodeOf(cluster, pod);
  if (node === undefined) return true;
  if (pod.terminatingSince === undefined) return node.outOfService && pod.owner !== 'DaemonSet';
  const isOver = pod.terminatingSince + pod.graceSeconds * 1000 <= cluster.at;
  return node.outOfService || (isOver && kubeletReports(cluster, node));
}

function keepReplicas(cluster: SimulatedCluster, controller: Controller): SimulatedCluster {
  const { pods } = cluster.workloads;
  if (controller.kind === 'StatefulSet') {
    // A StatefulSet replaces a Pod only when its object is gone.
    const missing = Array.from({ length: controller.replicas }, (_, index) => `${controller.namespace}/${controller.name}-${index}`).filter(
      (identity) => !pods.some((pod) => pod.identity === identity),
    );
    return missing.reduce((current, identity) => addPod(current, controller, { identity }), cluster);
  }
  const own = pods.filter((pod) => pod.controller === key(controller) && pod.terminatingSince === undefined);
  const served = new Set(own.map(({ node }) => node));
  const homes =
    controller.kind === 'DaemonSet'
      ? cluster.nodes.filter(({ name }) => !served.has(name)).map(({ name }) => name)
      : Array.from({ length: Math.max(0, controller.replicas - own.length) }, () => undefined);
  return homes.reduce((current, node) => addPod(current, controller, defined({ node })), cluster);
}

function addPod(cluster: SimulatedCluster, controller: Controller, own: Pick<SimulatedPod, 'node' | 'identity'>): SimulatedCluster {
  const { kind, namespace, name, labels, emptyDir, graceSeconds, onControlPlane } = controller;
  const { pods, podsEver } = cluster.workloads;
  const pod: SimulatedPod = {
    namespace,
    name: `${name}-${podsEver + 1}`,
    ...own,
    ...defined({ onControlPlane }),
    labels,
    owner: kind === 'Deployment' ? 'ReplicaSet' : kind,
    controller: key(controller),
    emptyDir,
    graceSeconds,
  };
  return withWorkloads(cluster, { pods: [...pods, pod], podsEver: podsEver + 1 });
}

/** Assigns a waiting Pod to the Ready Node with the fewest Pods, or the first by name. Control planes get only Pods that ask for one. */
function schedulePod(cluster: SimulatedCluster, waiting: SimulatedPod): SimulatedCluster {
  if (waiting.node !== undefined || waiting.terminatingSince !== undefined) return cluster;
  const load = (node: SimulatedNode): number => cluster.workloads.pods.filter((pod) => pod.node === node.name).length;
  const [target] = cluster.nodes
    .filter((node) => node.ready === 'True' && !node.unschedulable && !node.outOfService)
    .filter(({ labels }) => 'node-role.kubernetes.io/control-plane' in labels === (waiting.onControlPlane === true))
    .toSorted((a, b) => load(a) - load(b) || a.name.localeCompare(b.name));
  if (target === undefined) return cluster;
  return withWorkloads(cluster, { pods: cluster.workloads.pods.map((pod) => (pod === waiting ? { ...pod, node: target.name } : pod)) });
}

export function key(controller: Pick<Controller, 'kind' | 'namespace' | 'name'>): string {
  return `${controller.kind}/${controller.namespace}/${controller.name}`;
}

/** True if the Pod counts as healthy for a PodDisruptionBudget. */
export function isHealthyPod(cluster: SimulatedCluster, pod: SimulatedPod): boolean {
  return pod.terminatingSince === undefined && nodeOf(cluster, pod)?.ready === 'True';
}

/** Returns all Pods of a Node, including the mirror Pods of its static Pods. */
export function podsOn(cluster: SimulatedCluster, node: string): readonly SimulatedPod[] {
  const machine = cluster.machines.find(({ name, role }) => name === node && role === 'control-plane');
  const mirrors = machine === undefined ? [] : kubernetesControlPlane;
  return [
    ...cluster.workloads.pods.filter((pod) => pod.node === node),
    ...mirrors.map((component): SimulatedPod => ({
      namespace: 'kube-system',
      name: `${component}-${node}`,
      node,
      labels: { component },
      owner: 'StaticPod',
      emptyDir: false,
      graceSeconds: 30,
    })),
  ];
}

export function nextPodTimes(cluster: SimulatedCluster): readonly number[] {
  return cluster.workloads.pods.flatMap(({ terminatingSince, graceSeconds }) =>
    terminatingSince === undefined ? [] : [terminatingSince + graceSeconds * 1000],
  );
}
