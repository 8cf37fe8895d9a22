import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { type InputOf, type ResultOf, runWorkflow } from '../temporal/run-workflow.ts';
import type { TemporalSession } from '../temporal/session.ts';

/**
 * Has a worker check what a deletion destroys, take the last backup, and begin the deletion.
 * @throws CliError if the cluster must stay
 */
export function sendDeletion(session: TemporalSession, input: InputOf<'requestDeletion'>): Promise<ResultOf<'requestDeletion'>> {
  const { name } = input.cluster;
  return runWorkflow(session, {
    type: 'requestDeletion',
    idPrefix: `${clusterWorkflowId(name)}/request-deletion`,
    input,
    timeoutMs: 12 * 3_600_000,
    where: `cluster ${name}`,
    unchanged: 'nothing was deleted',
    unanswered: 'it is unknown whether the deletion has begun; "slipway describe cluster" shows that',
  });
}
