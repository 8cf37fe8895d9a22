import { daemonSetRollout, deploymentRollout } from '../../domain/addons/count-pods.ts';
import type { AddonRollout } from '../../domain/addons/addon-rollout.ts';
import type { ApiClients } from './api-client.ts';
import { observeNode } from './node-status.ts';

const namespace = 'kube-system';
const kubeProxyPods = 'k8s-app=kube-proxy';

/**
 * Returns the rollout state of CoreDNS and kube-proxy. Leaves out an add-on that does not exist, because users may
 * remove or replace it.
 */
export async function listAddonRollouts({ core, apps }: ApiClients, signal: AbortSignal): Promise<readonly AddonRollout[]> {
  const [daemonSets, deployments, pods, nodes] = await Promise.all([
    apps(signal).listNamespacedDaemonSet({ namespace, fieldSelector: 'metadata.name=kube-proxy' }),
    apps(signal).listNamespacedDeployment({ namespace, fieldSelector: 'metadata.name=coredns' }),
    core(signal).listNamespacedPod({ namespace, labelSelector: kubeProxyPods }),
    core(signal).listNode(),
  ]);
  const reachable = nodes.items.map(observeNode).flatMap(({ name, ready }) => (ready === 'True' ? [name] : []));
  return [
    ...daemonSets.items.map((daemonSet) => daemonSetRollout(daemonSet, { pods: pods.items, reachable })),
    ...deployments.items.map(deploymentRollout),
  ];
}
