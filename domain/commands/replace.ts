import { defined } from '../../api/defined.ts';
import { whyIrreplaceable } from '../network/only-address.ts';
import { isReplaceableBeside } from '../holds/blocked.ts';
import { confirmReplacement } from '../signals/well-again.ts';
import { startOperation } from '../state/accept-command.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Machine, MachineDeletion } from '../state/machine.ts';
import { isOpen } from '../state/operation.ts';
import { operationOfOwner, cancelOf } from '../state/operations-of.ts';
import { ownerOf } from '../state/owner.ts';
import type { Scope } from '../state/scope.ts';
import { agreedBefore, mayBeSideBySide, mayChange, wholeBefore, keepAgreed } from './change-cluster.ts';
import { accept, operationFor, refuse, type Caller, type Decision } from './command.ts';
import { changeMachine } from '../state/update-state.ts';

export type ReplaceRequest = Caller & { readonly machine: string };

/**
 * Removes one Machine. Its owner keeps its number of replicas and therefore creates a new one.
 * @param changes text for the operation's record; undefined: a sentence that the Machine is replaced
 */
export function replace(state: ClusterState, request: ReplaceRequest, now: number, changes?: readonly string[]): Decision {
  const { machine: name, actor, reason } = request;
  const machine = state.machines.find((candidate) => candidate.name === name);
  if (machine === undefined) return refuse('NotFound', `cluster ${state.identity.name} has no Machine ${name}`);
  if (state.phase === 'Deleting') return refuse('Conflict', `cluster ${state.identity.name} is being deleted`);
  const owner = ownerOf(machine);
  const fixed = whyIrreplaceable(state.desired, owner);
  if (fixed !== undefined) return refuse('Conflict', fixed);
  const operation = operationOfOwner(state, owner);
  // If the Machine is already being removed, attaches to that operation only if it is open, because a cancelled one removes nothing.
  if (operation !== undefined && isOpen(operation) && (machine.deletion !== undefined || machine.phase === 'Deleting')) {
    const message = `Machine ${name} is already being removed`;
    return accept(confirmReplacement(state, name, actor), 'attached', { message, operation: operation.id });
  }
  const isBeside = operation?.phase === 'Blocked' && isReplaceableBeside(state, operation, machine);
  const conflict = isBeside ? undefined : mayChange(state, [owner]);
  if (conflict !== undefined) return conflict;
  const reasons = isBeside
    ? [
        `Machine ${name} is replaced now; operation ${operation.id} stays Blocked`,
        ...(state.paused === undefined ? [] : ['it begins when the cluster is resumed']),
      ]
    : [`Machine ${name} will be replaced`];
  const scope = scopeOfReplace(state, machine);
  const marked = { ...markToGo(keepAgreed(state), name, { actor, at: now, ...defined({ reason }) }), ...wholeBefore(state) };
  // Replacing a Machine does not change the specification, so the plan that the user confirmed stays valid.
  const start = {
    verb: 'replace',
    ...operationFor(request, changes ?? reasons, now),
    ...defined({ scope, plan: agreedBefore(state, scope) }),
  } as const;
  return accept(startOperation(marked, start), 'started', { reasons });
}

/**
 * Returns the scope of an operation that replaces a Machine: normally only that Machine. If the replacement supersedes a stopped operation
 * on the Machine's control plane or MachineDeployment, it inherits that operation's scope.
 */
function scopeOfReplace(state: ClusterState, machine: Machine): Scope {
  if (!mayBeSideBySide(state)) return undefined;
  const owner = ownerOf(machine);
  const operation = operationOfOwner(state, owner);
  const staysCancelled = machine.deletion === undefined && cancelOf(state, owner, 'surplus') === operation;
  const isBeside =
    operation === undefined || operation.phase === 'Running' || staysCancelled || isReplaceableBeside(state, operation, machine);
  return isBeside ? [{ ...owner, machine: machine.name }] : operation.scope;
}

export function markToGo(state: ClusterState, name: string, deletion: MachineDeletion): ClusterState {
  return changeMachine(state, name, (machine) => ({ ...machine, deletion }));
}
