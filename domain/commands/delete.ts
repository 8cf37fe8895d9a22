import { isProtected, DELETION_PROTECTION_ANNOTATION } from '../../api/annotations.ts';
import { startOperation } from '../state/accept-command.ts';
import { type ClusterState, currentOperation } from '../state/cluster-state.ts';
import { hasRank } from '../state/operation-kinds.ts';
import { type Decision, accept, operationFor, refuse, type Caller, type Refusal } from './command.ts';

/** Deletes the cluster with everything that belongs to it. */
export function deleteCluster(state: ClusterState, request: Caller, now: number): Decision {
  const operation = currentOperation(state);
  // A repeated delete also attaches to a delete that has just succeeded, because the cluster workflow is about to close.
  const isUnderWay = hasRank(operation, 'deletion') && (operation?.phase === 'Running' || operation?.phase === 'Succeeded');
  const cluster = state.identity.name;
  if (isUnderWay || operation?.phase === 'Undone') {
    const message = `cluster ${cluster}: operation ${operation.id} started`;
    return accept(state, 'attached', { reasons: [`cluster ${cluster} is being deleted`], message });
  }
  const refusal = refuseProtected(state);
  if (refusal !== undefined) return refusal;
  const { changes: _none, ...start } = operationFor(request, [], now);
  return accept(startOperation(state, { verb: 'delete', ...start }), 'started', { reasons: [`cluster ${cluster} is deleted`] });
}

/** Refuses the deletion of a protected cluster. A deletion that has already begun may continue. */
export function refuseProtected({ identity, desired, phase }: ClusterState): Refusal | undefined {
  if (!isProtected(desired.metadata) || phase === 'Deleting') return undefined;
  return refuse(
    'Conflict',
    `cluster ${identity.name} is protected from deletion by its annotation ${DELETION_PROTECTION_ANNOTATION}. To remove the protection: slipway annotate cluster/${identity.name} ${DELETION_PROTECTION_ANNOTATION}-`,
  );
}
