import { defined } from '../../api/defined.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { operationOfOwner } from '../state/operations-of.ts';
import type { Owner } from '../state/owner.ts';
import { hooksOf, nextHook } from '../state/machine-annotations.ts';
import { heldMachines, type DatedWait } from '../state/wait.ts';
import type { NextCommand } from './lost-next.ts';
import { patienceMs, type ExplainedWait } from '../holds/explained-wait.ts';

type Explanation = Pick<ExplainedWait, 'cause' | 'reasons' | 'waitsFor' | 'person' | 'next' | 'tellAt'>;

/** Number of Machines for which a wait suggests a command. */
const suggestedAtMost = 3;

/** Explains why data, hooks or checks hold Machines of an owner, and which commands help. */
export function explainHeld(state: ClusterState, wait: DatedWait, owner: Owner): Explanation {
  const { cause, reasons, since } = wait;
  const named = heldMachines(wait).slice(0, suggestedAtMost);
  const machines = state.machines.filter(({ name }) => named.includes(name));
  const operation = operationOfOwner(state, owner);
  const cancel = operation?.phase === 'Running' ? [`slipway cancel ${operation.id}   (removes no more Machines)`] : [];
  const held = { reasons, ...defined({ cause }) };
  if (cause?.type === 'data') {
    const next = machines.map(({ name }) => `slipway delete machine ${name} --allow-data-loss   (deletes it with its data)`);
    return { ...held, waitsFor: 'these claims to be moved or deleted', person: true, next: [...next, ...cancel], tellAt: since };
  }
  if (cause?.type === 'hook') {
    const next = machines.flatMap((machine) => {
      const keys = hooksOf(state, machine, nextHook(machine));
      // After a user removes the hook, `state.holdUps` still names the Machine until the planner runs again.
      if (keys.length === 0) return [];
      return `slipway annotate machine/${machine.name} ${keys.map((key) => `${key}-`).join(' ')}   (lets its removal continue)`;
    });
    return { ...held, waitsFor: 'the hook to be removed', next: [...next, ...cancel], tellAt: since + patienceMs };
  }
  // A check sends no notice, because its operation is Blocked after the time limit.
  const skip =
    operation?.phase === 'Running' ? [`slipway resume operation ${operation.id} --skip   (continues without the ClusterChecks)`] : [];
  return { ...held, waitsFor: 'the checks to pass', next: [...cancel, ...skip] };
}

/** Returns the commands that end the waits for data and hooks, with the owners that wait. */
export function nextForHeld(state: ClusterState): readonly NextCommand[] {
  return (state.holdUps ?? [])
    .filter(({ cause }) => cause?.type === 'data' || cause?.type === 'hook')
    .flatMap((wait) => {
      const [command] = explainHeld(state, wait, { role: wait.role ?? 'worker', name: wait.subject }).next;
      return command === undefined ? [] : [{ subject: wait.subject, command }];
    });
}
