import { lostMachines } from '../state/lost-machines.ts';
import { hasJoined } from '../state/machine.ts';
import type { ClusterObservation } from '../state/observation.ts';
import type { ClusterState } from '../state/cluster-state.ts';

export type Down = {
  readonly state: 'stopped' | 'absent';
  /** Since when the Machine has been down, in epoch milliseconds. Undefined: not known. */ readonly since?: number;
};

/**
 * Returns the joined Machines that are stopped or gone, according to the provider or else the last health report. A Machine's phase does
 * not show this, because it stays Running.
 */
export function machinesDown(state: ClusterState, infrastructure?: ClusterObservation['machines']): ReadonlyMap<string, Down> {
  const told = new Map(lostMachines(state).map((machine): [string, Down] => [machine.name, machine]));
  if (infrastructure?.known !== true) return told;
  const seen = new Map(infrastructure.value.map((machine) => [machine.name, machine.state]));
  return new Map(
    state.machines.filter(hasJoined).flatMap(({ name }): readonly [string, Down][] => {
      const now = seen.get(name) ?? 'absent';
      return now === 'running' ? [] : [[name, { ...told.get(name), state: now }]];
    }),
  );
}

export function describeDown({ state }: Down): string {
  return state === 'stopped' ? 'the machine exists, but is not running' : 'the machine is gone';
}
