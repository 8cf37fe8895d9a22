import type { Budget } from '../../domain/drain/blocking-budgets.ts';
import type { Eviction, RequestOf } from '../protocol.ts';
import type { Outcome } from './outcome.ts';
import { isHealthyPod, withWorkloads } from './pods.ts';
import type { DisruptionBudget, Labels, SimulatedCluster, SimulatedPod } from './state.ts';

type EndOfPod = RequestOf<'evictPod'>;

export function evictPod(cluster: SimulatedCluster, name: EndOfPod): Outcome<Eviction> {
  const pod = findPod(cluster, name);
  if (pod === undefined) return { cluster, value: { status: 404, message: `pods "${name.name}" not found` } };
  if (pod.terminatingSince !== undefined) return { cluster, value: { status: 201, message: 'is ending already' } };
  const budgets = cluster.workloads.budgets.filter((budget) => covers(budget, pod));
  const [budget, second] = budgets;
  if (second !== undefined) {
    const message = 'This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.';
    return { cluster, value: { status: 500, message } };
  }
  if (budget !== undefined) {
    const { healthy, needed } = count(cluster, budget);
    // The PodDisruptionBudget allows evicting an unhealthy Pod as long as enough other Pods are healthy.
    const isAllowed = isHealthyPod(cluster, pod) ? healthy > needed : healthy >= needed;
    if (!isAllowed) {
      const message = "Cannot evict pod as it would violate the pod's disruption budget.";
      const cause = `The disruption budget ${budget.name} needs ${needed} healthy pods and has ${healthy} currently`;
      return { cluster, value: { status: 429, message, budget: budget.name, cause } };
    }
  }
  return { cluster: endPod(cluster, withGrace(pod, name)), value: { status: 201, message: 'evicted' } };
}

/**
 * Deletes a Pod regardless of budgets. With a grace period of 0 it disappears immediately, even if its kubelet does not
 * answer.
 */
export function deletePod(cluster: SimulatedCluster, name: EndOfPod): SimulatedCluster {
  const pod = findPod(cluster, name);
  if (pod === undefined) {
    const nodes = cluster.nodes.map((node) =>
      name.name === `kube-apiserver-${node.name}` ? { ...node, apiServerPodDeleted: true as const } : node,
    );
    return { ...cluster, nodes };
  }
  if (name.graceSeconds === 0) return withWorkloads(cluster, { pods: cluster.workloads.pods.filter((other) => other !== pod) });
  return endPod(cluster, withGrace(pod, name));
}

export function listBudgets(cluster: SimulatedCluster): readonly Budget[] {
  return cluster.workloads.budgets.map((budget) => ({
    ...budget,
    selector: { matchLabels: budget.selector },
    expectedPods: count(cluster, budget).expected,
  }));
}

function withGrace(pod: SimulatedPod, { graceSeconds }: EndOfPod): SimulatedPod {
  return graceSeconds === undefined ? pod : { ...pod, graceSeconds };
}

function endPod(cluster: SimulatedCluster, pod: SimulatedPod): SimulatedCluster {
  const ending = { ...pod, terminatingSince: pod.terminatingSince ?? cluster.at };
  const pods = cluster.workloads.pods.map((other) => (other.namespace === pod.namespace && other.name === pod.name ? ending : other));
  return withWorkloads(cluster, { pods });
}

function findPod(cluster: SimulatedCluster, { namespace, name }: EndOfPod): SimulatedPod | undefined {
  return cluster.workloads.pods.find((pod) => pod.namespace === namespace && pod.name === name);
}

function covers(budget: DisruptionBudget, pod: SimulatedPod): boolean {
  return budget.namespace === pod.namespace && isSubset(budget.selector, pod.labels);
}

function isSubset(selector: Labels, labels: Labels): boolean {
  return Object.entries(selector).every(([name, value]) => labels[name] === value);
}

/**
 * Counts healthy and needed Pods like the disruption controller, which uses the replicas that controllers want and not
 * the existing Pods.
 */
function count(cluster: SimulatedCluster, budget: DisruptionBudget): Readonly<Record<'healthy' | 'expected' | 'needed', number>> {
  const { pods, controllers } = cluster.workloads;
  const healthy = pods.filter((pod) => covers(budget, pod) && isHealthyPod(cluster, pod)).length;
  const owned = controllers.filter(
    ({ kind, namespace, labels }) => kind !== 'DaemonSet' && namespace === budget.namespace && isSubset(budget.selector, labels),
  );
  const bare = pods.filter((pod) => covers(budget, pod) && pod.controller === undefined).length;
  const expected = owned.reduce((sum, { replicas }) => sum + replicas, bare);
  return { healthy, expected, needed: Math.max(0, budget.minAvailable ?? expected - (budget.maxUnavailable ?? 1)) };
}
