import { planRemoveFormerData } from '../recovery/plan-recovery.ts';
import { planPutWebhooksBack } from '../recovery/webhooks/put-back.ts';
import { planAwaitSets } from '../rollout/await-sets.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { type StageName, operationKind } from '../state/operation-kinds.ts';
import type { Operation } from '../state/operation.ts';
import { runningSteps, type WantedStep, controlPlaneWait } from '../state/plan-parts.ts';
import { planLife } from './lifecycle.ts';
import type { PlanFacts } from '../holds/facts.ts';
import { planImageUpdate, planPatch } from './plan-patch.ts';
import { type StepPlan, finished, toStepPlan, waitForRunning, waitingPlan, startAll, recheckEveryMs } from './step-plan.ts';
import { decideDefragmentation } from '../quorum/decide-defragmentation.ts';
import { hasNoSpace } from '../quorum/etcd-member.ts';
import { runningMaintenanceStep } from '../state/maintenance.ts';
import { ownerOfStep } from '../state/operations-of.ts';
import type { StepKind } from '../state/step.ts';

/** Plans a stage of an operation. `before` is the finished plan of the stages before it. Undefined: the stage has nothing to do. */
type Stage = (state: ClusterState, operation: Operation, facts: PlanFacts | undefined, before: StepPlan) => StepPlan | undefined;

const stages: Readonly<Record<StageName, Stage>> = {
  specification: planLife,
  'images of all hosts': planImageUpdate,
  'images of new hosts': planImageUpdate,
  webhooks: oneStep(planPutWebhooksBack),
  'resource sets': oneStep(planAwaitSets),
  'former data': oneStep(planRemoveFormerData),
  'host patches': planPatch,
  certificates: planRenewal,
  defragmentation: (state, _operation, facts) => planDefragmentation(state, facts),
  deletion: planDelete,
  release: planClusterRelease,
};

function oneStep(plan: (state: ClusterState, operation: Operation) => WantedStep | undefined): Stage {
  return (state, operation, _facts, { waiting }) => {
    const step = plan(state, operation);
    return step && toStepPlan(state, operation, [{ start: [step], waiting }]);
  };
}

/** Plans the first stage of an operation that has not finished. */
export function planStages(state: ClusterState, operation: Operation, facts: PlanFacts | undefined): StepPlan {
  let plan = finished('nothing is left to do');
  for (const name of operationKind(operation).stages) {
    plan = stages[name](state, operation, facts, plan) ?? plan;
    if (plan.action !== 'finished') break;
  }
  return plan;
}

export function planDelete(state: ClusterState, operation: Operation): StepPlan {
  if (state.steps.some((step) => step.kind === 'DeleteCluster' && step.state === 'Done')) return finished('everything is gone');
  const others = runningSteps(state).filter((step) => step.kind !== 'DeleteCluster');
  if (others.length > 0) return waitingPlan(waitForRunning(state), 'steps that were under way must end first');
  return toStepPlan(state, operation, [
    startAll([{ kind: 'DeleteCluster', purpose: 'deletion', reasons: ['deletion of the cluster was requested'] }]),
  ]);
}

function planClusterRelease(state: ClusterState, operation: Operation): StepPlan {
  if (state.steps.some((step) => step.kind === 'ReleaseCluster' && step.state === 'Done')) return finished('the cluster is released');
  if (runningSteps(state).length > 0) return waitingPlan(waitForRunning(state), 'steps that are under way must end first');
  return toStepPlan(state, operation, [
    startAll([{ kind: 'ReleaseCluster', purpose: 'deletion', reasons: ['the release of the cluster was requested'] }]),
  ]);
}

/** Plans the renewal of certificates. It waits for the control plane's steps, unless the API is down: they may then be waiting for it. */
function planRenewal(state: ClusterState): StepPlan {
  if (runningMaintenanceStep(state) !== undefined) return waitForSteps(state);
  const isDown = state.health?.apiSilentSince !== undefined || state.health?.quorumLost !== undefined;
  return isControlPlaneBusy(state) && !isDown ? waitForSteps(state) : startOnly('RenewCertificates', 'one API server restarts at a time');
}

/** Plans the defragmentation of etcd. It waits for the control plane's steps, unless etcd is full: they may then be waiting for it. */
function planDefragmentation(state: ClusterState, facts: PlanFacts | undefined): StepPlan {
  if (runningMaintenanceStep(state) !== undefined) return waitForSteps(state);
  if (facts === undefined) return { ...noPlan, action: 'observe', reasons: ["etcd's health must be checked first"] };
  const { etcd } = facts;
  if (!etcd.known) return waitForEtcd(state, [etcd.reason]);
  if (isControlPlaneBusy(state) && !hasNoSpace(etcd.value)) return { ...waitForSteps(state), recheckMs: recheckEveryMs };
  const { action, reasons } = decideDefragmentation(etcd.value, []);
  if (action === 'refuse') return { ...noPlan, action: 'stuck', reasons };
  return action === 'wait' ? waitForEtcd(state, reasons) : startOnly('DefragmentEtcd', 'one member at a time, the leader last');
}

function isControlPlaneBusy(state: ClusterState): boolean {
  return runningSteps(state).some((step) => ownerOfStep(state, step).role === 'control-plane');
}

function waitForSteps(state: ClusterState): StepPlan {
  return waitingPlan(waitForRunning(state), 'steps are under way');
}

function startOnly(kind: StepKind, reason: string): StepPlan {
  return { ...noPlan, action: 'start', start: [{ kind, purpose: 'maintenance', reasons: [reason] }] };
}

const noPlan = { start: [], waiting: [], reasons: [] };

function waitForEtcd(state: ClusterState, reasons: readonly string[]): StepPlan {
  return waitingPlan([controlPlaneWait(state, { reasons })], 'etcd is not healthy');
}
