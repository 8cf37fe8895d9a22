import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { SimulatedWorld } from './simulated-world.ts';

/** Creates a cluster for which no machine is free, so that it is upgraded in place. */
export async function createWithoutSpare(world: SimulatedWorld, desired: DesiredCluster) {
  const created = await world.create(desired);
  await world.call('control/setFreeMachines', { cluster: created.identity.uid, count: 0 });
  return created;
}

/** Returns the kubelet's version of each Node, followed by " cordoned" if it takes no Pods. */
export const nodesOf = async (world: SimulatedWorld, uid: string) =>
  (await world.read(uid)).nodes.map((node) => `${String(node['version'])}${node['unschedulable'] === true ? ' cordoned' : ''}`);
