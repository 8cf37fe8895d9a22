import { proxyActivities } from '@temporalio/workflow';
import type { createCommandActivities } from '../../activities/temporal/command-activities.ts';
import { defined } from '../../api/defined.ts';
import { refusal } from '../cluster/cluster-inbox.ts';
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
export async function applyCluster({ host, isPlanned, ...request }: ApplyInput): Promise<ApplyResult> {
  const cluster = request.desired.name;
  if (isPlanned !== true) {
    const plan = await planCluster({ cluster, command: 'apply', request });
    if (plan.action === 'refuse') throw refusal(plan.refusal ?? 'Conflict', plan.reasons);
  }
  const { desired, placement, isPlaced } = await admitCluster({ desired: request.desired, ...defined({ host }) });
  const accepted = await sendCommand({ cluster, command: 'apply', request: { ...request, desired, placement } });
  return { ...accepted, ...(isPlaced && { placedOn: placement.host }) };
}
