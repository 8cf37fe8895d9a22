import type { ClusterState } from '../state/cluster-state.ts';
import { operationOfOwner, runningStepsOf, unfinishedOperations } from '../state/operations-of.ts';
import type { Wait } from '../state/wait.ts';
import { waitingPlan, finished, type StepPlan, distinct } from './step-plan.ts';
import { isStaying } from '../state/machine.ts';
import type { Operation } from '../state/operation.ts';
import { machinesOf, findDesired, type Owner } from '../state/owner.ts';
import { remediationOf } from '../state/remediation.ts';
import { touchesOwner } from '../state/scope.ts';

/** When the plans of concurrent operations are merged, the action that comes first in this list wins. */
const order: readonly StepPlan['action'][] = ['start', 'observe', 'wait', 'stuck', 'finished'];

/** Combines the plans of operations that run side by side into one plan for the cluster, without their waits for each other. */
export function combinePlans(plans: readonly StepPlan[]): StepPlan {
  const action = order.find((candidate) => plans.some((plan) => plan.action === candidate)) ?? 'finished';
  const surge = plans.flatMap((plan) => plan.surge ?? []);
  const rechecks = plans.flatMap(({ recheckMs }) => recheckMs ?? []);
  return {
    action,
    start: plans.flatMap(({ start }) => start),
    waiting: distinct(plans.flatMap(({ waiting }) => waiting).filter(({ cause }) => cause?.type !== 'operation')),
    reasons: [...new Set(plans.filter((plan) => plan.action === action).flatMap(({ reasons }) => reasons))],
    ...(surge.length === 0 ? {} : { surge }),
    ...(rechecks.length === 0 ? {} : { recheckMs: Math.min(...rechecks) }),
  };
}

/**
 * Plans the restart or replacement of a Machine whose control plane or MachineDeployment is being changed by another operation. That
 * operation does the work, so this plan only waits for the result. Undefined: there is no such operation.
 */
export function planReplacement(state: ClusterState, operation: Operation): StepPlan | undefined {
  if (isRestartOver(state, operation)) return finished('the restarted Machine is healthy again');
  const waits = (operation.scope ?? []).map(({ machine, ...owner }) => {
    const other = operationOfOwner(state, owner);
    return machine === undefined || other === undefined || other.id === operation.id
      ? undefined
      : waitForAnother(state, machine, owner, other);
  });
  if (waits.length === 0 || waits.includes(undefined)) return undefined;
  const waiting = waits.flatMap((wait) => wait ?? []);
  return waiting.length === 0
    ? finished('the Machine is healthy, or has been replaced')
    : waitingPlan(waiting, "another operation is changing the Machine's control plane or MachineDeployment");
}

/**
 * True if a restarted Machine is healthy again while another operation changes its control plane or MachineDeployment. The restart then
 * ends at once, because the other operation may wait a long time for a person.
 */
function isRestartOver(state: ClusterState, operation: Operation): boolean {
  const { id, scope = [] } = operation;
  const recovered = new Set((state.remediations ?? []).flatMap((each) => (each.phase === 'Recovered' ? each.operation : [])));
  if (!recovered.has(id) || runningStepsOf(state, operation).length > 0) return false;
  return unfinishedOperations(state).some((other) => !recovered.has(other.id) && scope.some((part) => touchesOwner(other.scope, part)));
}

function waitForAnother(state: ClusterState, machine: string, owner: Owner, other: Operation): readonly Wait[] {
  // An operation that has successfully restarted a Machine ends first. If it ended together with the waiting operation, neither would
  // remove a surplus Machine.
  if (other.phase === 'Running' && isRestartOver(state, other)) {
    return [{ subject: owner.name, role: owner.role, reasons: [`${other.id} ends first`], cause: { type: 'operation', id: other.id } }];
  }
  const found = state.machines.find(({ name }) => name === machine);
  if (found !== undefined) {
    const isRemediated = isStaying(found);
    if (isRemediated && remediationOf(state, machine) === undefined) return [];
    return [
      {
        subject: machine,
        reasons: [`it is ${isRemediated ? 'remediated' : 'removed'} while ${other.id} is open`],
        cause: { type: 'operation', id: other.id },
      },
    ];
  }
  const serving = machinesOf(state.machines, owner).filter((each) => isStaying(each) && each.phase === 'Running');
  if (serving.length >= (findDesired(state.desired, owner)?.replicas ?? 0)) return [];
  return [
    {
      subject: owner.name,
      role: owner.role,
      reasons: [`the Machine's replacement is created while ${other.id} is open`],
      cause: { type: 'operation', id: other.id },
    },
  ];
}
