import type { ClusterState } from '../state/cluster-state.ts';
import { claimsOn } from '../state/machine-data.ts';
import type { Machine } from '../state/machine.ts';
import type { ObservedData } from '../state/observation.ts';
import type { Loss } from './loss.ts';

/** The removal of a Machine by a rollout, scale-down, undo, abort, remediation or `delete machine`. */
export type MachineRemoval = {
  readonly state: ClusterState;
  readonly machine: Machine;
  readonly data: ObservedData | undefined;
  /** Names of other Machines that are about to be removed, so that a replica on them does not count. */
  readonly removed?: ReadonlySet<string> | undefined;
};

export function lostWithMachine({ state, machine, data, removed }: MachineRemoval): readonly Loss[] {
  const { wanted, givenUp } = claimsOn(state, machine, data, removed);
  return [...wanted.map((name): Loss => ({ kind: 'data', name })), ...givenUp.map((name): Loss => ({ kind: 'data', name, givenUp: true }))];
}
