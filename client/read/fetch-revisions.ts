import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { runWorkflow, type InputOf, type ResultOf } from '../temporal/run-workflow.ts';
import type { TemporalSession } from '../temporal/session.ts';

/**
 * Fetches the revisions of a cluster's specification from the store.
 * @throws NotFoundError if the cluster or revision does not exist
 */
export async function fetchRevisions(session: TemporalSession, input: InputOf<'readRevisions'>): Promise<ResultOf<'readRevisions'>> {
  return runWorkflow(session, {
    type: 'readRevisions',
    idPrefix: `${clusterWorkflowId(input.name)}/revisions`,
    input,
    where: `cluster ${input.name}`,
    unchanged: 'nothing was changed',
    next: [`slipway rollout history cluster/${input.name}`],
  });
}
