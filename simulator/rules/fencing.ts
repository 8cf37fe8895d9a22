import type { HostSigns } from '../../domain/fencing/decide-fence.ts';
import { FENCED_ANNOTATION, hasFenceMark, type NodeLease } from '../../domain/fencing/node-lease.ts';
import { findByName } from './find-by-name.ts';
import { findMachine, isReachable } from './machines.ts';
import { replaceNode } from './nodes.ts';
import { answer, type Outcome } from './outcome.ts';
import type { SimulatedCluster, SimulatedNode } from './state.ts';

/** Returns the Leases of all Nodes, or of one. A simulated kubelet renews its Lease all the time. */
export function listLeases({ nodes, at }: SimulatedCluster, node: string | undefined): readonly NodeLease[] {
  return nodes
    .filter(({ name }) => node === undefined || name === node)
    .map(({ name, silentSince = at }) => ({ node: name, renewedAt: `${silentSince}`, version: `${silentSince}`, readAt: `${at}` }));
}

export function lookAtHost(cluster: SimulatedCluster, name: string): HostSigns {
  const machine = findMachine(cluster, name);
  if (machine === undefined) return { ssh: 'unknown', power: 'unknown', problem: 'the simulator has no machine for it' };
  const ssh = isReachable(cluster, machine) ? 'answers' : 'silent';
  return machine.lacksPowerCommand === true ? { ssh } : { ssh, power: machine.power.on ? 'on' : 'off' };
}

/** Adds the out-of-service taint. With `marked`, also Slipway's annotation, unless a person has set the taint before. */
export function takeOutOfService(node: SimulatedNode, marked: true | undefined): SimulatedNode {
  if (node.outOfService) return node;
  return { ...node, outOfService: true, annotations: { ...node.annotations, ...(marked && { [FENCED_ANNOTATION]: 'true' }) } };
}

/** Removes Slipway's out-of-service taint. Answers false if the Node has none. */
export function returnToService(cluster: SimulatedCluster, name: string): Outcome<boolean> {
  const node = findByName(cluster.nodes, name);
  if (node === undefined || !hasFenceMark(node)) return answer(cluster, false);
  const { [FENCED_ANNOTATION]: _mark, ...annotations } = node.annotations;
  return answer(replaceNode(cluster, { ...node, outOfService: false, annotations }), true);
}
