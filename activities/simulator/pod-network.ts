import { z } from 'zod';
import { bringsNetwork } from '../../api/delivered-objects.ts';

/**
 * Folder in which flannel stores its subnet lease. Once the lease is there, a real Machine sets up its Pod network (systemd unit
 * slipway-pod-network.path).
 */
const leaseFolder = '/run/flannel';

const anyObject = z.record(z.string(), z.unknown());
const volume = z.object({ hostPath: z.object({ path: z.string() }).optional() });
const daemonSet = z.object({
  kind: z.literal('DaemonSet'),
  spec: z.object({ template: z.object({ spec: z.object({ volumes: z.array(volume) }) }) }),
});

/** True if this Kubernetes object installs a Pod network, Slipway's flannel or any other. Simulated Nodes need one to become Ready. */
export function makesNodesReady(value: unknown): boolean {
  const object = anyObject.safeParse(value).data;
  if (object !== undefined && bringsNetwork(object)) return true;
  const volumes = daemonSet.safeParse(value).data?.spec.template.spec.volumes ?? [];
  return volumes.some(({ hostPath }) => hostPath?.path === leaseFolder);
}
