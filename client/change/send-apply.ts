import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import type { ApplyInput, ApplyResult } from '../../workflows/contracts/request-contracts.ts';
import { untilListed } from '../temporal/deliver-update.ts';
import { runWorkflow } from '../temporal/run-workflow.ts';
import type { TemporalSession } from '../temporal/session.ts';
import { admissionTimeoutOf } from './admission-timeout.ts';

/**
 * Has a worker admit a manifest and send it to its cluster.
 * @throws CliError if the manifest is refused
 */
export async function sendApply(session: TemporalSession, input: ApplyInput): Promise<ApplyResult> {
  const { name } = input.desired;
  const accepted = await runWorkflow(session, {
    type: 'applyCluster',
    idPrefix: `${clusterWorkflowId(name)}/apply`,
    input,
    timeoutMs: admissionTimeoutOf(input.desired) ?? 3 * 60_000,
    where: `cluster ${name}`,
    unchanged: 'nothing was changed',
    unanswered: 'it is unknown whether the cluster has accepted the manifest; "slipway describe cluster" shows that',
  });
  await untilListed(session, name);
  return accepted;
}
