import { proxyActivities } from '@temporalio/workflow';
import type { createCommandActivities } from '../../activities/entry/command-activities.ts';
import { defined } from '../../api/defined.ts';
import { withoutEmpty } from '../../api/generate/without-empty.ts';
import { describeReleaseData, describeReleaseWarnings } from '../../domain/helm/release-preview.ts';
import { listLosses } from '../../domain/plan/cluster-plan.ts';
import { refusal } from '../contracts/refusal.ts';
import { quick } from '../contracts/activity-options.ts';
import type { ApplyInput, ApplyResult } from '../contracts/request-contracts.ts';
import { planCluster } from './plan-cluster.ts';
import { admitCluster } from './requests.ts';

const { sendCommand } = proxyActivities<ReturnType<typeof createCommandActivities>>({ ...quick, summary: 'send the manifest' });

/**
 * Applies a manifest to one cluster: plans the change, admits the manifest, and sends it to the cluster's workflow. Ends when that has
 * accepted it; the operation goes on.
 * @throws ApplicationFailure with the type of the refusal; the cluster is then unchanged
 */
export async function applyCluster({ host, isPlanned, allowDataLoss, ...request }: ApplyInput): Promise<ApplyResult> {
  const cluster = request.desired.name;
  const plan = isPlanned === true ? undefined : await planCluster({ cluster, command: 'apply', request });
  if (plan?.action === 'refuse') throw refusal(plan.refusal ?? 'Conflict', plan.reasons);
  const agreement = withoutEmpty({ mayLose: allowDataLoss && plan && listLosses(plan) });
  const warnings = plan?.releases?.flatMap((each) => [
    ...describeReleaseData(each, allowDataLoss === true),
    ...describeReleaseWarnings(each),
  ]);
  const { desired, placement, isPlaced } = await admitCluster({ desired: request.desired, ...defined({ host }) });
  const accepted = await sendCommand({ cluster, command: 'apply', request: { ...request, ...agreement, desired, placement } });
  return { ...accepted, ...withoutEmpty({ warnings }), ...(isPlaced && { placedOn: placement.host }) };
}
