import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { nodeImage } from '../../api/versions.mjs';

/**
 * Returns the image of a Machine: `customImage` if set, else the one that `slipway setup` built for this Kubernetes
 * version.
 */
export function machineImage(machine: { readonly version: string; readonly customImage?: string }): string {
  return machine.customImage ?? nodeImage(machine.version);
}

export function networkName(cluster: ClusterIdentity): string {
  return `slipway-${cluster.name}`;
}

export function loadBalancerName(cluster: ClusterIdentity): string {
  return `${cluster.name}-lb`;
}
