import { isProtected } from '../../api/annotations.ts';
import { withoutEmpty } from '../../api/generate/without-empty.ts';
import { explainProtection } from '../loss/decide-deletion.ts';
import { startOperation } from '../state/accept-command.ts';
import { type ClusterState, currentOperation, isInitialized } from '../state/cluster-state.ts';
import { hasRank } from '../state/operation-kinds.ts';
import { type Decision, accept, operationFor, refuse, type Caller, type Refusal } from './command.ts';

export type DeleteRequest = Caller & {
  /** Set once the workflow `requestDeletion` has found that nothing is lost unasked. Its lines name what the deletion leaves. */
  readonly prepared?: readonly string[];
};

/** Deletes the cluster with everything that belongs to it. */
export function deleteCluster(state: ClusterState, request: DeleteRequest, now: number): Decision {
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
  if (request.prepared === undefined && state.phase !== 'Deleting' && isInitialized(state)) {
    return refuse('Conflict', `cluster ${cluster} may hold data. slipway delete cluster ${cluster} checks that, and takes a last backup`);
  }
  const { changes, ...rest } = operationFor(request, request.prepared ?? [], now);
  const start = { ...rest, ...withoutEmpty({ changes }) };
  return accept(startOperation(state, { verb: 'delete', ...start }), 'started', { reasons: [`cluster ${cluster} is deleted`] });
}

/** Refuses the deletion of a protected cluster. A deletion that has already begun may continue. */
export function refuseProtected({ identity, desired, phase }: ClusterState): Refusal | undefined {
  if (!isProtected(desired.metadata) || phase === 'Deleting') return undefined;
  return refuse('Conflict', explainProtection({ identity }));
}
