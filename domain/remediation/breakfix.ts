import type { BreakfixTicket } from '../state/breakfix.ts';
import type { ClusterState } from '../state/cluster-state.ts';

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
