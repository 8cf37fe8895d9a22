import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { ObjectsSeen } from '../../domain/autoscaler/read/input-of.ts';

const size = 'cluster.x-k8s.io/cluster-api-autoscaler-node-group-';

/** Returns the cluster with a pool that the autoscaler may scale from 1 to 4 workers. */
export function growing(desired: DesiredCluster): DesiredCluster {
  const metadata = { labels: {}, annotations: { [`${size}min-size`]: '1', [`${size}max-size`]: '4' } };
  return { ...desired, machineDeployments: desired.machineDeployments.map((deployment) => ({ ...deployment, metadata })) };
}

/**
 * Returns fake Nodes and Pods for the autoscaler, because the simulator has no scheduler: one Pod that fills each worker Node, and
 * `waiting` unschedulable Pods.
 */
export function waitingPods(workers: readonly string[], waiting: number): ObjectsSeen {
  const room = { cpu: 2000, memory: 2 ** 33, pods: 110 };
  const ready = Date.now() - 3_600_000;
  const places = [...workers.keys(), ...Array.from({ length: waiting }, () => -1)];
  return {
    see: (known) => ({
      nodes: workers.map((name) => ({
        name,
        labels: {},
        taints: [],
        allocatable: room,
        capacity: room,
        createdAt: ready,
        readySince: ready,
        ...known(name),
      })),
      classes: [{ namespace: 'default', labels: {}, requests: { cpu: 1500, pods: 1 }, owner: { kind: 'ReplicaSet', name: 'web' } }],
      pods: places.map((node, index) => [`web-${index}`, 0, node, ready] as const),
      budgets: [],
      daemonSets: [],
      claims: {},
      namespaces: { default: {} },
    }),
  };
}
