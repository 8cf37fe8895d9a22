import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { isReachedAtMachine } from '../../api/own-endpoint.ts';

/** Returns why a Machine cannot be replaced if it is a control plane whose address is the cluster's endpoint; else undefined. */
export function whyIrreplaceable(
  desired: Pick<DesiredCluster, 'controlPlane' | 'endpoint'>,
  { role }: { readonly role: 'control-plane' | 'worker' },
): string | undefined {
  if (role !== 'control-plane' || !isReachedAtMachine(desired)) return undefined;
  return "the control plane's only Machine cannot be replaced: its address is the cluster's endpoint, and another Machine has another address. Keep its settings, or create a new cluster with a controlPlaneEndpoint in its SSHCluster";
}
