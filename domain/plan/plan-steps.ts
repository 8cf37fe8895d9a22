import { currentOperation, type ClusterState } from '../state/cluster-state.ts';
import { operationOfOwner, plannedOperations, unfinishedOperations } from '../state/operations-of.ts';
import { withoutSurgeIfNoHosts } from '../rollout/spare-hosts.ts';
import { controlPlaneWait, runningSteps } from '../state/plan-parts.ts';
import type { Wait } from '../state/wait.ts';
import type { PlanFacts } from './plan-facts.ts';
import { maintenanceFirst, planMaintenance } from './plan-maintenance.ts';
import { waitingPlan, finished, recheckEveryMs, toStepPlan, waitForRunning, type StepPlan } from './step-plan.ts';
import { describePause, pauseThatHolds } from '../state/pause-cluster.ts';
import { isRecovering } from '../state/recovery.ts';
import { planRestarts } from '../remediation/plan-restarts.ts';
import { planLife } from './lifecycle.ts';
import { planPatch } from './plan-patch.ts';
import { planWhileBlocked } from './beside-blocked.ts';
import { combinePlans, planReplacement } from './side-by-side.ts';
import { type Operation, isMaintenance } from '../state/operation.ts';

/** Next steps of a cluster, for all its operations together. */
export type ClusterStepPlan = StepPlan & {
  /** Plan of each unfinished operation, by ID. */
  readonly operations: ReadonlyMap<string, StepPlan>;
};

/**
 * Plans the next steps of all unfinished operations.
 * @param awaited control planes and MachineDeployments that are waiting for ordered hosts; their operations start no steps,
 * because the planner counts on the Machines that will get those hosts
 */
export function planSteps(state: ClusterState, facts?: PlanFacts, awaited: readonly Wait[] = []): ClusterStepPlan {
  const isHeld = ({ id, phase, verb }: Operation): boolean =>
    phase === 'Running' &&
    verb !== 'delete' &&
    !isMaintenance(verb) &&
    awaited.some(
      ({ subject: name, role = 'worker' }) => state.allocation === undefined || operationOfOwner(state, { role, name })?.id === id,
    );
  const held = waitingPlan([], 'hosts are ordered');
  const heeded = { ...state, desired: withoutSurgeIfNoHosts(state) };
  const planOf = (operation: Operation): StepPlan => (isHeld(operation) ? held : planOperation(heeded, operation, facts));
  const plans = new Map(plannedOperations(state).map((operation) => [operation.id, planOf(operation)]));
  return joinPlans(maintenanceFirst(state, plans), state);
}

/** @param operations plans of the unfinished operations, by the operations' IDs */
export function joinPlans(operations: ReadonlyMap<string, StepPlan>, state: ClusterState): ClusterStepPlan {
  const plans = [...operations.values()];
  const current = currentOperation(state);
  const idle = finished(current === undefined ? 'no operation' : `operation ${current.id} is ${current.phase}`);
  return { ...(plans.length > 1 ? combinePlans(plans) : (plans[0] ?? idle)), operations };
}

/**
 * Plans the next steps of one operation. Steps that do not affect etcd's quorum run in parallel. Changes of etcd's membership run one at a
 * time, because etcd allows a single learner.
 */
function planOperation(state: ClusterState, operation: Operation, facts: PlanFacts | undefined): StepPlan {
  switch (operation.phase) {
    case 'Running':
      if (operation.verb === 'delete') return planDelete(state, operation);
      if (operation.verb === 'patch') return waitWhilePaused(state, operation) ?? planPatch(state, operation, facts);
      if (isMaintenance(operation.verb)) return waitWhilePaused(state, operation) ?? planMaintenance(state, operation.verb, facts);
      return (
        waitWhilePaused(state, operation) ??
        waitWhileQuorumLost(state, operation) ??
        (unfinishedOperations(state).length > 1 ? planReplacement(state, operation) : undefined) ??
        planLife(state, operation, facts)
      );
    case 'Undoing':
      return planDelete(state, operation);
    case 'Cancelling':
      return waitingPlan(waitForRunning(state), 'the operation is being cancelled');
    case 'Blocked':
      return planWhileBlocked(state, operation, facts);
    case 'Cancelled':
    case 'Undone':
    case 'Failed':
    case 'Superseded':
    case 'Succeeded':
      return finished(`operation ${operation.id} is ${operation.phase}`);
  }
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
  if (lost === undefined || isRecovering(state) || operation.verb === 'recover') return undefined;
  const reason = `${lost.message}; no step starts until it is back`;
  const held = controlPlaneWait(state, { reasons: [reason] });
  const restarts = toStepPlan(state, operation, { start: planRestarts(state, operation).start });
  if (restarts.action === 'start') return { ...restarts, waiting: [...restarts.waiting, held] };
  return { ...waitingPlan([...waitForRunning(state), held], reason), recheckMs: recheckEveryMs };
}

function planDelete(state: ClusterState, operation: Operation): StepPlan {
  if (state.steps.some((step) => step.kind === 'DeleteCluster' && step.state === 'Done')) return finished('everything is gone');
  const others = runningSteps(state).filter((step) => step.kind !== 'DeleteCluster');
  if (others.length > 0) return waitingPlan(waitForRunning(state), 'steps that were under way must end first');
  return toStepPlan(state, operation, { start: [{ kind: 'DeleteCluster', reasons: ['deletion of the cluster was requested'] }] });
}
