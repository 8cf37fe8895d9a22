import type { AddonRollout } from '../../domain/addons/addon-rollout.ts';
import { protocolTimes } from './timing.ts';
import type { SimulatedCluster } from './state.ts';

/** Number of CoreDNS Pods that kubeadm deploys. */
const replicas = 2;

/**
 * Returns the simulated rollout state of the add-ons. kube-proxy's Pods are replaced one by one on Ready Nodes. CoreDNS's Pods are all
 * replaced at once.
 */
export function observeAddons({ at, nodes, addonsVersion, addonsSince }: SimulatedCluster): readonly AddonRollout[] {
  if (addonsVersion === undefined) return [];
  const reachable = nodes.filter(({ ready }) => ready === 'True').length;
  const replaced = addonsSince === undefined ? Infinity : Math.floor((at - addonsSince) / protocolTimes.addonPod);
  const updated = Math.min(reachable, replaced);
  const fresh = replaced > 0 ? replicas : 0;
  return [
    { name: 'kube-proxy', wanted: reachable, updated, available: updated, old: 0 },
    { name: 'coredns', wanted: replicas, updated: fresh, available: reachable === 0 ? 0 : fresh, old: 0 },
  ];
}
