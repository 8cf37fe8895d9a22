import type { NodeMaintenance } from '../seams/node-maintenance.ts';
import type { ApiAccess, WorkloadCluster } from '../seams/workload-cluster.ts';

/**
 * Deletes the static and DaemonSet Pods of deleted control-plane Nodes, a minute before Kubernetes would. Such Pods make kubeadm believe
 * that the control plane still exists, and can stall a DaemonSet's rollout for five minutes (controller_utils.go, ExpectationsTimeout).
 * Also deletes the mirror Pods of control planes in breakfix, whose kubelets cannot do that without their own API server.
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
  for (const machine of new Set(components.map((component) => component.machine))) {
    const node = nodes.find(({ name }) => name === machine);
    if (node !== undefined && node.inBreakfix !== true) continue;
    const pods = await maintenance.listPods(access, machine, signal);
    for (const pod of pods.filter(({ mirror, controller }) => mirror || (node === undefined && controller?.kind === 'DaemonSet'))) {
      await maintenance.deletePod(access, pod, 0, signal);
    }
  }
}
