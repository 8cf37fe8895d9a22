import type { DeletionPolicy } from '../../api/desired-cluster.ts';
import type { ClusterState } from './cluster-state.ts';
import type { Machine } from './machine.ts';
import type { DrainPhase } from './phase.ts';

/**
 * Returns the deletion settings of the Machine's owner. If the owner was removed from the manifest, uses the
 * specification from before the current operation.
 */
export function deletionPolicy({ desired, previous }: Pick<ClusterState, 'desired' | 'previous'>, machine: Machine): DeletionPolicy {
  if (machine.role === 'control-plane') return desired.controlPlane.deletion ?? {};
  const pools = [...desired.machineDeployments, ...(previous?.machineDeployments ?? [])];
  return pools.find(({ name }) => name === machine.owner)?.deletion ?? {};
}

/** Returns the time limit of a removal's phase in milliseconds. 0: none. */
export function limitOfPhase({ drainTimeoutMs = 0, volumeDetachTimeoutMs = 0 }: DeletionPolicy, phase: DrainPhase): number {
  return phase === 'drain' ? drainTimeoutMs : volumeDetachTimeoutMs;
}
