import { findMachine } from './machines.ts';
import { isConnected, memberOf } from './members.ts';
import { kubeletReports } from './nodes.ts';
import type { SimulatedCluster, SimulatedNode } from './state.ts';

/** Returns the health of the control planes' static Pods, with Cluster API's names for the conditions. */
export function observeComponents(cluster: SimulatedCluster) {
  return cluster.nodes.filter(({ labels }) => 'node-role.kubernetes.io/control-plane' in labels).flatMap((node) => podsOf(cluster, node));
}

function podsOf(cluster: SimulatedCluster, node: SimulatedNode) {
  const machine = findMachine(cluster, node.name);
  const member = machine && memberOf(cluster, machine);
  const apiServer = machine?.readyz.ok === true;
  const pods = [
    ['EtcdPodHealthy', member !== undefined && isConnected(cluster, member)],
    ['APIServerPodHealthy', apiServer],
    // Controller manager and scheduler only depend on the API server on the same Machine.
    ['ControllerManagerPodHealthy', apiServer],
    ['SchedulerPodHealthy', apiServer],
  ] as const;
  return pods.map(([type, works]) => {
    // While the kubelet does not report, its static Pods count as healthy until the Node's Ready condition becomes Unknown.
    const healthy = kubeletReports(cluster, node) ? works : node.ready !== 'Unknown';
    return { machine: node.name, type, healthy, message: healthy ? '' : 'its Pod is not Ready' };
  });
}
