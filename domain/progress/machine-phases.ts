import type { Machine, MachinePhase } from '../state/machine.ts';

const order: readonly MachinePhase[] = ['Pending', 'Provisioning', 'Provisioned', 'Bootstrapping', 'Joined', 'Running', 'Deleting'];

/** Moves a Machine to a later phase, never back. A repeated step on a Joined Machine leaves it Joined. */
export function advanceMachine(
  machines: readonly Machine[],
  change: { readonly name: string | undefined; readonly phase: MachinePhase | undefined; readonly now: number },
): readonly Machine[] {
  const { name, phase, now } = change;
  if (name === undefined || phase === undefined) return machines;
  const index = machines.findIndex((machine) => machine.name === name);
  const machine = machines[index];
  if (machine === undefined || order.indexOf(phase) <= order.indexOf(machine.phase)) return machines;
  return machines.with(index, { ...machine, phase, phaseSince: now });
}
