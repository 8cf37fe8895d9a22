import { startOperation } from '../state/accept-command.ts';
import { type ClusterState, currentOperation } from '../state/cluster-state.ts';
import { type Decision, accept, operationFor, type Caller } from './command.ts';

/** Deletes the cluster with everything that belongs to it. */
export function deleteCluster(state: ClusterState, request: Caller, now: number): Decision {
  const operation = currentOperation(state);
  // A repeated delete also attaches to a delete that has just succeeded, because the cluster workflow is about to close.
  const isUnderWay = operation?.verb === 'delete' && (operation.phase === 'Running' || operation.phase === 'Succeeded');
  const cluster = state.identity.name;
  if (isUnderWay || operation?.phase === 'Undone') {
    const message = `cluster ${cluster}: operation ${operation.id} started`;
    return accept(state, 'attached', { reasons: [`cluster ${cluster} is being deleted`], message });
  }
  const { changes: _none, ...start } = operationFor(request, [], now);
  return accept(startOperation(state, { verb: 'delete', ...start }), 'started', { reasons: [`cluster ${cluster} is deleted`] });
}
