import { describeClaims } from '../state/machine-data.ts';
import type { BreakfixTicket } from '../state/breakfix.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Machine } from '../state/machine.ts';
import { automatic } from '../state/operation.ts';
import type { PlannedStep } from '../state/plan-parts.ts';

/** Turns a Machine's removal into a breakfix if the planner has found data on it that must be kept. */
export function keepForData(machines: readonly Machine[], { machine: name, data }: PlannedStep, now: number): readonly Machine[] {
  if (data?.kept === undefined) return machines;
  const holds = `it holds the data of ${describeClaims(data.kept)}`;
  return machines.map((machine) => {
    const { deletion = { actor: automatic, at: now } } = machine;
    if (machine.name !== name || deletion.keep === true) return machine;
    const reason = deletion.reason === undefined ? holds : `${deletion.reason}; ${holds}`;
    return { ...machine, deletion: { ...deletion, reason, keep: true } };
  });
}

/** Records a breakfix ticket after a removal that has kept the Machine's infrastructure for a person to examine. */
export function openTicket(
  state: ClusterState,
  name: string | undefined,
  { journal, now }: { readonly journal?: readonly string[]; readonly now: number },
): ClusterState {
  const machine = state.machines.find((each) => each.name === name);
  if (machine?.deletion?.keep !== true) return state;
  const { actor, reason = 'it is unhealthy' } = machine.deletion;
  const ticket: BreakfixTicket = { machine, since: now, actor, reason, ...(journal === undefined ? {} : { journal }) };
  return { ...state, breakfix: [...(state.breakfix ?? []), ticket] };
}
