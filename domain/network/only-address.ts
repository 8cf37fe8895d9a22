import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { isReachedAtMachine, ADD_ENDPOINT } from '../../api/own-endpoint.ts';

/** Returns why a Machine cannot be replaced if it is a control plane whose address is the cluster's endpoint; else undefined. */
export function whyIrreplaceable(
  desired: Pick<DesiredCluster, 'controlPlane' | 'endpoint'>,
  { role }: { readonly role: 'control-plane' | 'worker' },
): string | undefined {
  if (role !== 'control-plane' || !isReachedAtMachine(desired)) return undefined;
  return `the control plane's only Machine cannot be replaced: its address is the cluster's endpoint, and another Machine has another address. ${ADD_ENDPOINT}`;
}
