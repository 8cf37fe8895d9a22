import type { TestWorkflowEnvironment } from '@temporalio/testing';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { ClusterPlan } from '../../domain/plan/cluster-plan.ts';
import { sendApply } from './cluster-fixture.ts';
import { runRequest } from './temporal.ts';

export function ofVersion(desired: DesiredCluster, version: string): DesiredCluster {
  const machineDeployments = desired.machineDeployments.map((deployment) => ({ ...deployment, version }));
  return { ...desired, controlPlane: { ...desired.controlPlane, version }, machineDeployments };
}

export async function planOf(env: TestWorkflowEnvironment, desired: DesiredCluster): Promise<ClusterPlan> {
  return runRequest(env, 'planCluster', { cluster: desired.name, command: 'apply', request: { desired } });
}

/** Applies a manifest as the CLI does after a person has agreed to the plan. */
export async function applyAgreed(env: TestWorkflowEnvironment, desired: DesiredCluster, plan: Pick<ClusterPlan, 'order'>) {
  const admitted = await runRequest(env, 'admitCluster', { desired });
  return sendApply(env, { ...admitted, onFailure: 'block', ...(plan.order === undefined ? {} : { plan: plan.order }) });
}
