import { behindTemplate } from '../rollout/rollout-turn.ts';
import { destroys } from '../steps/step-kinds.ts';
import { findWork } from './decide-windows.ts';
import { planUpgrade, recordUpgradeWays } from '../rollout/upgrade-way.ts';
import { currentOperation, type ClusterState } from '../state/cluster-state.ts';
import { isStaying, type Machine } from '../state/machine.ts';
import { operationKind } from '../state/operation-kinds.ts';
import { findDesired, ownerOf, ownersIn } from '../state/owner.ts';
import { includesOwner } from '../state/scope.ts';
import { rolloutOperation } from '../state/windows.ts';
import type { ClusterPlan } from './cluster-plan.ts';
import type { PlanFacts } from '../holds/facts.ts';
import type { Prediction, WindowWork } from '../holds/hold.ts';
import { predictHolds } from '../holds/holds.ts';

type Projected = Pick<ClusterPlan, 'steps' | 'waiting'>;

/** Predicts what will hold an operation's steps. */
export function projectHolds(state: ClusterState, operation: string, projected: Projected, facts: PlanFacts): Prediction {
  const isOwn = ({ subject, role }: WindowWork) =>
    (role === undefined ? subject : rolloutOperation(state, { role, name: subject })?.id) === operation;
  const { steps } = projected;
  const work = state.desired.maintenanceSchedule === undefined ? [] : findWork(recordUpgradeWays(state, facts), steps);
  return predictHolds(state, { facts, steps, leaving: machinesToRemove(state, operation, projected), windowWork: work.filter(isOwn) });
}

/** Returns the existing Machines that the operation removes, including those whose steps cannot be predicted yet. */
function machinesToRemove(state: ClusterState, id: string, { steps, waiting }: Projected): readonly Machine[] {
  const operation = currentOperation(state, id);
  const scope = operation?.scope;
  const onlyScales = operation !== undefined && operationKind(operation).goal === 'replicas';
  const planned = new Set(steps.flatMap(({ kind, machine = [] }) => (destroys({ kind }, 'Machine') ? machine : [])));
  const outdated = new Set(
    ownersIn(state.desired).flatMap((owner) => {
      const wanted = waiting.length > 0 && !onlyScales && includesOwner(scope, owner) ? findDesired(state.desired, owner) : undefined;
      return wanted === undefined ? [] : [...behindTemplate(state, wanted).keys()];
    }),
  );
  return state.machines.filter((machine) => {
    if (planned.has(machine.name)) return true;
    if (outdated.has(machine.name)) return planUpgrade(state, machine) === undefined;
    return !isStaying(machine) && (includesOwner(scope, ownerOf(machine)) || scope?.some((part) => part.machine === machine.name) === true);
  });
}
