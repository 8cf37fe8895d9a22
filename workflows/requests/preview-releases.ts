import { proxyActivities } from '@temporalio/workflow';
import type { createPreviewActivities } from '../../activities/entry/preview-activities.ts';
import { defined } from '../../api/defined.ts';
import { withoutEmpty } from '../../api/generate/without-empty.ts';
import { releaseKey } from '../../api/helm-release.ts';
import type { Decision } from '../../domain/commands/command.ts';
import { pendingReleases } from '../../domain/helm/plan-releases.ts';
import type { ClusterPlan } from '../../domain/plan/cluster-plan.ts';
import { joinedControlPlanes } from '../../domain/state/machine.ts';
import { interactive } from '../contracts/activity-options.ts';
import type { PlanInput } from '../contracts/request-contracts.ts';

const { previewReleases } = proxyActivities<ReturnType<typeof createPreviewActivities>>({
  ...interactive,
  startToCloseTimeout: '5 minutes',
});

/** Adds to a plan what its Helm releases do to definitions and data. Refuses it if a chart does not render, or the Pod network would go. */
export async function withReleases(input: PlanInput, decision: Decision, plan: ClusterPlan): Promise<ClusterPlan> {
  if (decision.action === 'refuse' || plan.action === 'refuse' || plan.action === 'unchanged') return plan;
  if (!['apply', 'undo', 'resume'].includes(input.command)) return plan;
  const { identity: cluster, allocation, machines, desired } = decision.state;
  const { leaving, coming } = pendingReleases(decision.state);
  if (leaving.length + coming.length === 0) return plan;
  const scope = allocation && joinedControlPlanes(machines).length > 0 ? { cluster, allocation } : undefined;
  const previews = await previewReleases({
    // The store does not have the secrets of an apply yet.
    desired: input.command === 'apply' ? input.request.desired : desired,
    coming: coming.map(releaseKey),
    leaving,
    ...defined({ scope, fetchId: input.fetchId }),
  });
  const reasons = previews.flatMap(({ objection }) => objection ?? []);
  // An abort must always remain a way out, and an attached command changes nothing.
  if (reasons.length > 0 && input.command !== 'resume' && plan.action !== 'attach') {
    const losesNetwork = previews.some(({ release, objection }) => objection && leaving.some((each) => releaseKey(each) === release));
    const refusal = losesNetwork ? 'ChangeNotSupported' : 'Invalid';
    return { cluster: plan.cluster, action: 'refuse', refusal, reasons, changes: [], steps: [], waiting: [] };
  }
  const releases = previews
    .map(({ objection, ...preview }) => (objection === undefined ? preview : { ...preview, warnings: [objection] }))
    .filter((preview) => Object.keys(preview).length > 1);
  return { ...plan, ...withoutEmpty({ releases }) };
}
