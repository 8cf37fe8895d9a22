import { PROBE_FAILED, type Signal } from '../../api/remediation.ts';
import { describeLost, lostMachines } from '../state/lost-machines.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { isStaying, type Machine } from '../state/machine.ts';
import { ownerOf } from '../state/owner.ts';
import { currentAlerts } from './alerts.ts';
import { actionFor, rulesOf } from './rules.ts';

export type SeenSignal = {
  readonly machine: string;
  readonly signal: Signal;
  readonly message: string;
  /** Name of the liveness probe that has failed. Undefined for other signals. */
  readonly probe?: string;
  /** When the signal began, in epoch milliseconds. */ readonly since: number;
  /** When Alertmanager last sent the alert. Undefined for other signals. */
  readonly heardAt?: number;
};

/** Returns the Machines' health signals that match a remediation rule. Ignores Machines that are about to be removed. */
export function signalsOf(state: ClusterState): readonly SeenSignal[] {
  const { health, machines, alerts } = state;
  if (health === undefined && alerts === undefined) return [];
  const lost = lostMachines(state).map(({ since, ...machine }): SeenSignal => ({
    machine: machine.name,
    signal: machine.state === 'absent' ? 'MachineGone' : 'MachineStopped',
    message: describeLost(state, machine),
    since,
  }));
  const staying = new Map(machines.filter(isStaying).map((machine) => [machine.name, machine]));
  return [...lost, ...(health?.nodes ?? []), ...currentAlerts(state)].filter(({ machine: name, signal }) => {
    const machine = staying.get(name);
    return machine !== undefined && rulesOf(state.desired, ownerOf(machine)).has(signal);
  });
}

/**
 * Returns the names of Machines with a signal that asks for a remediation. Signals with the rule `ignore` may only add a
 * taint to the Node.
 */
export function machinesToRemediate(state: ClusterState): ReadonlySet<string> {
  const signals = Map.groupBy(signalsOf(state), ({ machine }) => machine);
  if (signals.size === 0) return new Set();
  const isActedUpon = (machine: Machine) =>
    signals.get(machine.name)?.some(({ signal }) => actionFor(state.desired, machine, signal) !== undefined);
  return new Set(state.machines.filter(isActedUpon).map(({ name }) => name));
}

/** Returns the names of the failed liveness probes that a restart of this Machine has to cure. */
export function probesToCure(state: ClusterState, name: string | undefined): readonly string[] {
  const machine = state.machines.find((each) => each.name === name);
  if (machine === undefined || actionFor(state.desired, machine, PROBE_FAILED) === undefined) return [];
  return signalsOf(state).flatMap((signal) => (signal.machine === name ? (signal.probe ?? []) : []));
}
