import type { NodeMaintenance } from '../seams/node-maintenance.ts';
import type { ApiAccess, WorkloadCluster } from '../seams/workload-cluster.ts';

/**
 * Deletes the static and DaemonSet Pods of deleted control-plane Nodes, a minute before Kubernetes would. Such Pods make kubeadm believe
 * that the control plane still exists, and can stall a DaemonSet's rollout for five minutes (controller_utils.go, ExpectationsTimeout).
 */
export async function removeStaticPodsOfLostNodes(request: {
  readonly workload: Pick<WorkloadCluster, 'listNodes' | 'listComponents'>;
  readonly maintenance: Pick<NodeMaintenance, 'listPods' | 'deletePod'>;
  readonly access: ApiAccess;
  readonly signal: AbortSignal;
}): Promise<void> {
  const { workload, maintenance, access, signal } = request;
  // Lists Pods before Nodes. A Node that joins between the two requests is then not mistaken for a lost one.
  const components = await workload.listComponents(access, signal);
  const nodes = await workload.listNodes(access, signal);
  const lost = new Set(components.map(({ machine }) => machine).filter((machine) => !nodes.some(({ name }) => name === machine)));
  for (const node of lost) {
    const pods = await maintenance.listPods(access, node, signal);
    for (const pod of pods.filter(({ mirror, controller }) => mirror || controller?.kind === 'DaemonSet')) {
      await maintenance.deletePod(access, pod, 0, signal);
    }
  }
}
