import { currentOperation, type ClusterState } from '../state/cluster-state.ts';
import { hasStage } from '../state/operation-kinds.ts';
import { operationOfOwner, plannedOperations } from '../state/operations-of.ts';
import { withoutSurgeIfNoHosts } from '../rollout/spare-hosts.ts';
import type { Wait } from '../state/wait.ts';
import type { PlanFacts } from '../holds/facts.ts';
import { maintenanceFirst } from './plan-maintenance.ts';
import { planDelete, planStages } from './plan-stages.ts';
import { holdBack, waitingPlan, finished, waitForRunning, type StepPlan } from './step-plan.ts';
import { planWhileBlocked } from './beside-blocked.ts';
import { combinePlans } from './side-by-side.ts';
import type { Operation } from '../state/operation.ts';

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
    hasStage({ verb }, 'specification') &&
    awaited.some(
      ({ subject: name, role = 'worker' }) => state.allocation === undefined || operationOfOwner(state, { role, name })?.id === id,
    );
  const held = waitingPlan([], 'hosts are ordered');
  const heeded = { ...state, desired: withoutSurgeIfNoHosts(state) };
  const planOf = (operation: Operation): StepPlan => {
    const plan = planOperation(heeded, operation, facts);
    return isHeld(operation) ? holdBack(plan, held) : plan;
  };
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
      return planStages(state, operation, facts);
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
