import type { DeletionPolicy } from '../../api/desired-cluster.ts';
import type { ClusterState } from './cluster-state.ts';
import type { Machine } from './machine.ts';
import { findOwnerOrPrevious } from './owner.ts';
import type { DrainPhase } from './phase.ts';

/** Returns the deletion settings of the Machine's owner. */
export function deletionPolicy(state: Pick<ClusterState, 'desired' | 'previous'>, machine: Machine): DeletionPolicy {
  return findOwnerOrPrevious(state, machine)?.deletion ?? {};
}

/** Returns the time limit of a removal's phase in milliseconds. 0: none. */
export function limitOfPhase({ drainTimeoutMs = 0, volumeDetachTimeoutMs = 0 }: DeletionPolicy, phase: DrainPhase): number {
  return phase === 'drain' ? drainTimeoutMs : volumeDetachTimeoutMs;
}
