import { defined } from '../../api/defined.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { isOpen, isCancellable } from '../state/operation.ts';
import { withOperation } from '../state/update-state.ts';
import { accept, refuse, type Caller, type Decision } from './command.ts';

export type CancelRequest = Caller & { readonly operationId: string };

/** Cancels an operation: its running steps are stopped. What it has created stays. */
export function cancel(state: ClusterState, { operationId, actor, reason }: CancelRequest, now: number): Decision {
  const operation = state.operations.find(({ id }) => id === operationId);
  if (operation === undefined) return refuse('NotFound', `cluster ${state.identity.name} has no operation ${operationId}`);
  if (!isOpen(operation)) return refuse('Conflict', `operation ${operationId} has ended: ${operation.phase}`);
  if (!isCancellable(operation)) return refuse('Conflict', `operation ${operationId} is deleting the cluster, which cannot be cancelled`);
  const cancelled = { actor, at: now, ...defined({ reason }) };
  const message = `${operationId} is being cancelled`;
  return accept(withOperation(state, { ...operation, phase: 'Cancelling', cancelled }), 'started', { operation: operationId, message });
}

/**
 * Cancels all open operations. A cancel of the workflow in Temporal's Web UI calls this. Deletes and undos continue.
 */
export function cancelAll(state: ClusterState): ClusterState {
  return state.operations
    .filter(isCancellable)
    .reduce((before, operation) => withOperation(before, { ...operation, phase: 'Cancelling' }), state);
}
