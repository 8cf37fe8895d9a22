import type { LostCluster } from '../../domain/recovery/lost-cluster.ts';
import { sshReach } from '../../domain/network/reach.ts';
import type { Services } from '../services/services.ts';

/** Returns the cluster's machines that exist, and reserves their addresses and ports. */
export async function findMachines(
  { provider }: Pick<Services, 'provider'>,
  { identity: cluster, allocation }: Pick<LostCluster, 'identity' | 'allocation'>,
  signal: AbortSignal,
): Promise<LostCluster['found']> {
  const found = await provider.machines.list(cluster, signal);
  const places = Object.fromEntries(found.map((machine) => [machine.machine, { address: machine.address, ...sshReach(machine) }]));
  await provider.addresses.restoreClaims({ cluster, allocation, places }, signal);
  return found.map(({ machine, machineUid, state: _state, ...facts }) => ({ name: machine, uid: machineUid, ...facts }));
}
