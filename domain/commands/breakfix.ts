import { startOperation } from '../state/accept-command.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { hasRank } from '../state/operation-kinds.ts';
import { isOpen } from '../state/operation.ts';
import { ownerOf } from '../state/owner.ts';
import { accept, operationFor, refuse, type Caller, type Decision } from './command.ts';

/**
 * How a user ends the breakfix of a Machine:
 * resolve  the hardware is repaired: its infrastructure is removed, and the host is free for a new Machine
 * return   the Machine is healthy and returns to service
 * retire   the Machine is not worth a repair: its infrastructure is removed
 */
export const breakfixEnds = ['resolve', 'return', 'retire'] as const;
export type BreakfixEnd = (typeof breakfixEnds)[number];

export type BreakfixRequest = Caller & { readonly machine: string; readonly how: BreakfixEnd };

/** Ends the breakfix (manual repair) of a Machine. The cluster manages the Machine again, and either uses it or removes it. */
export function breakfix(state: ClusterState, request: BreakfixRequest, now: number): Decision {
  const { machine: name, how, actor, reason } = request;
  const { breakfix: tickets = [], ...others } = state;
  const { machine, hasOldKeys } = tickets.find((ticket) => ticket.machine.name === name) ?? {};
  if (machine === undefined) return refuse('NotFound', `cluster ${state.identity.name} has no Machine ${name} in breakfix`);
  if (state.operations.some((operation) => hasRank(operation, 'deletion') && isOpen(operation))) {
    return refuse('Conflict', `cluster ${state.identity.name} is being deleted`);
  }
  if (how === 'return' && machine.role === 'control-plane') {
    return refuse(
      'Conflict',
      `Machine ${name} was a control plane and is no longer an etcd member, so it cannot return to service. Resolve or retire it; another Machine has replaced it.`,
    );
  }
  if (how === 'return' && hasOldKeys) {
    return refuse(
      'Conflict',
      `Machine ${name} has missed a rotation and still trusts the old keys, so it cannot return to service. Copy what you need from its disk, then resolve or retire it.`,
    );
  }
  const { deletion: _before, returnsTo: _place, drained: _drained, ...rest } = machine;
  const why = `breakfix: ${how}${reason === undefined ? '' : `, ${reason}`}`;
  const back =
    how === 'return'
      ? { ...rest, phase: 'Running' as const, takenBack: true as const, returnedAt: now }
      : { ...rest, phase: 'Deleting' as const, drained: true as const, deletion: { actor, at: now, reason: why } };
  const left = tickets.filter((ticket) => ticket.machine !== machine);
  const known = {
    ...others,
    machines: [...state.machines, { ...back, phaseSince: now }],
    ...(left.length === 0 ? {} : { breakfix: left }),
  };
  const reasons = [`breakfix: ${how} Machine ${name}`];
  const scope = [{ ...ownerOf(machine), machine: name }];
  return accept(startOperation(known, { verb: 'repair', scope, ...operationFor(request, reasons, now) }), 'started', { reasons });
}
