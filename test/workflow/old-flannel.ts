import { flannelObjects } from '../../activities/addons/flannel.ts';
import { readStoredObject } from '../../activities/simulator/read-objects.ts';
import type { RequestOf } from '../../simulator/protocol.ts';

/** Returns the simulator's request that gives a cluster the flannel of Slipway's first releases. */
export function withOldFlannel(cluster: string): RequestOf<'apply'> {
  const apiServer = { address: '172.30.0.2', port: 6443 };
  const objects = flannelObjects({ podCIDR: '10.244.0.0/16', image: 'ghcr.io/flannel-io/flannel:v0.28.4', apiServer });
  return { cluster, objects: [], stored: objects.flatMap(readStoredObject) };
}
