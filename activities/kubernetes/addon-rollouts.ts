import { writeSelector } from '../../api/label-selector.ts';
import { nodeDnsLabels, nodeDnsName } from '../../domain/lost-host/spread-dns.ts';
import { daemonSetRollout, deploymentRollout } from '../../domain/addons/count-pods.ts';
import type { AddonRollout } from '../../domain/addons/addon-rollout.ts';
import { flannelPlace } from '../addons/flannel.ts';
import type { ApiClients } from './api-client.ts';
import { observeNode } from './node-status.ts';

const namespace = 'kube-system';
const kubeProxyPods = 'k8s-app=kube-proxy';

/**
 * Returns the rollout state of CoreDNS, kube-proxy and flannel. Leaves out an add-on that does not exist, because users may
 * remove or replace it.
 */
export async function listAddonRollouts({ core, apps }: ApiClients, signal: AbortSignal): Promise<readonly AddonRollout[]> {
  const [daemonSets, deployments, pods, nodes, flannels, flannelPods, copies, copiedPods] = await Promise.all([
    apps(signal).listNamespacedDaemonSet({ namespace, fieldSelector: 'metadata.name=kube-proxy' }),
    apps(signal).listNamespacedDeployment({ namespace, fieldSelector: 'metadata.name=coredns' }),
    core(signal).listNamespacedPod({ namespace, labelSelector: kubeProxyPods }),
    core(signal).listNode(),
    apps(signal).listNamespacedDaemonSet({ namespace: flannelPlace.namespace, fieldSelector: `metadata.name=${flannelPlace.name}` }),
    core(signal).listNamespacedPod({ namespace: flannelPlace.namespace }),
    apps(signal).listNamespacedDaemonSet({ namespace, fieldSelector: `metadata.name=${nodeDnsName}` }),
    core(signal).listNamespacedPod({ namespace, labelSelector: writeSelector({ matchLabels: nodeDnsLabels }) }),
  ]);
  // A Machine in breakfix may be broken although its Node is Ready, and Slipway copies no new images to it.
  const reachable = nodes.items
    .map(observeNode)
    .flatMap(({ name, ready, inBreakfix }) => (ready === 'True' && inBreakfix !== true ? [name] : []));
  const podsOf = (owner: string | undefined) =>
    flannelPods.items.filter(({ metadata }) => metadata?.ownerReferences?.some(({ uid }) => uid === owner) === true);
  return [
    ...daemonSets.items.map((daemonSet) => daemonSetRollout(daemonSet, { pods: pods.items, reachable })),
    ...deployments.items.map(deploymentRollout),
    ...copies.items.map((daemonSet) => daemonSetRollout(daemonSet, { pods: copiedPods.items, reachable })),
    ...flannels.items.map((daemonSet) => daemonSetRollout(daemonSet, { pods: podsOf(daemonSet.metadata?.uid), reachable })),
  ];
}
