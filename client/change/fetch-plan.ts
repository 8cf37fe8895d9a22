import type { ClusterPlan } from '../../domain/plan/cluster-plan.ts';
import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import type { PlanInput } from '../../workflows/contracts/request-contracts.ts';
import { explainRefusedPlan } from '../temporal/cluster-failures.ts';
import { runWorkflow } from '../temporal/run-workflow.ts';
import type { TemporalSession } from '../temporal/session.ts';
import { admissionTimeoutOf } from './admission-timeout.ts';

/**
 * Asks the worker what a command would do.
 * @throws CliError with all reasons if the command would be refused
 */
export async function fetchPlan(session: TemporalSession, input: PlanInput, onWarning?: (text: string) => void): Promise<ClusterPlan> {
  const plan = await runWorkflow(session, {
    type: 'planCluster',
    idPrefix: `${clusterWorkflowId(input.cluster)}/plan`,
    input,
    timeoutMs: input.command === 'apply' ? admissionTimeoutOf(input.request.desired) : undefined,
    where: `cluster ${input.cluster}`,
    unchanged: 'nothing was changed',
  });
  for (const text of plan.warnings ?? []) onWarning?.(text);
  if (plan.action === 'refuse') throw explainRefusedPlan(plan);
  return plan;
}
