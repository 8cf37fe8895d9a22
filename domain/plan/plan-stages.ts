import { planRemoveFormerData } from '../recovery/plan-recovery.ts';
import { planPutWebhooksBack } from '../recovery/webhooks/put-back.ts';
import { planRestarts } from '../remediation/plan-restarts.ts';
import { planAwaitSets } from '../rollout/await-sets.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { type HoldName, type StageName, operationKind } from '../state/operation-kinds.ts';
import type { Operation } from '../state/operation.ts';
import { unfinishedOperations } from '../state/operations-of.ts';
import { describePause, pauseThatHolds } from '../state/pause-cluster.ts';
import { controlPlaneWait, runningSteps, type WantedStep } from '../state/plan-parts.ts';
import { isRecovering } from '../state/recovery.ts';
import { planLife } from './lifecycle.ts';
import type { PlanFacts } from '../holds/facts.ts';
import { planDefragmentation, planRenewal } from './plan-maintenance.ts';
import { planImageUpdate, planPatch } from './plan-patch.ts';
import { planReplacement } from './side-by-side.ts';
import { type StepPlan, finished, recheckEveryMs, toStepPlan, waitForRunning, waitingPlan, startAll } from './step-plan.ts';

/** Returns the plan of an operation that is held. Undefined: this hold does not apply. */
type Hold = (state: ClusterState, operation: Operation) => StepPlan | undefined;

const holds: Readonly<Record<HoldName, Hold>> = {
  pause: waitWhilePaused,
  'lost quorum': waitWhileQuorumLost,
  'other operation': (state, operation) => (unfinishedOperations(state).length > 1 ? planReplacement(state, operation) : undefined),
};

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

/** Plans a Running operation by its definition: the first hold that applies, or else the first stage that has not finished. */
export function planStages(state: ClusterState, operation: Operation, facts: PlanFacts | undefined): StepPlan {
  const kind = operationKind(operation);
  for (const name of kind.holds) {
    const held = holds[name](state, operation);
    if (held !== undefined) return held;
  }
  let plan = finished('nothing is left to do');
  for (const name of kind.stages) {
    plan = stages[name](state, operation, facts, plan) ?? plan;
    if (plan.action !== 'finished') break;
  }
  return plan;
}

/** Starts nothing while the cluster is paused. Running steps continue to their end. */
function waitWhilePaused(state: ClusterState, operation: Operation): StepPlan | undefined {
  const paused = pauseThatHolds(state, operation);
  if (paused === undefined) return undefined;
  const reason = describePause(paused);
  return waitingPlan([...waitForRunning(state), { subject: state.identity.name, reasons: [reason] }], reason);
}

/**
 * Waits while etcd has no quorum. Only restarts of Machines are allowed then. A recovery is not held up, because it
 * creates new Machines.
 */
function waitWhileQuorumLost(state: ClusterState, operation: Operation): StepPlan | undefined {
  const lost = state.health?.quorumLost;
  if (lost === undefined || isRecovering(state)) return undefined;
  const reason = `${lost.message}; no step starts until it is back`;
  const held = controlPlaneWait(state, { reasons: [reason] });
  const restarts = toStepPlan(state, operation, [startAll(planRestarts(state, operation).start)]);
  if (restarts.action === 'start') return { ...restarts, waiting: [...restarts.waiting, held] };
  return { ...waitingPlan([...waitForRunning(state), held], reason), recheckMs: recheckEveryMs };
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
