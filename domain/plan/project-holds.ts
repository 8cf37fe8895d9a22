import { withoutEmpty } from '../../api/generate/without-empty.ts';
import { writeSeconds } from '../../api/validation/durations.ts';
import { claimsOn } from '../state/machine-data.ts';
import { behindTemplate } from '../rollout/rollout-turn.ts';
import { destroys, draining } from '../steps/step-kinds.ts';
import { findWork } from './decide-windows.ts';
import { planUpgrade, recordUpgradeWays } from '../rollout/upgrade-way.ts';
import { hooksOf } from '../state/machine-annotations.ts';
import { currentOperation, type ClusterState } from '../state/cluster-state.ts';
import { isStaying, type Machine } from '../state/machine.ts';
import { operationKind } from '../state/operation-kinds.ts';
import { findDesired, ownerOf, ownersIn } from '../state/owner.ts';
import { includesOwner } from '../state/scope.ts';
import { rolloutOperation } from '../state/windows.ts';
import type { ClusterPlan } from './cluster-plan.ts';
import { failingChecks } from './decide-disruption.ts';
import { isGone, type PlanFacts } from '../holds/facts.ts';
import type { Prediction } from '../holds/hold.ts';
import { predictHolds } from '../holds/holds.ts';

type Projected = Pick<ClusterPlan, 'steps' | 'waiting'>;

/** Predicts where data, hooks, checks and maintenance windows will hold an operation's steps. */
export function projectHolds(state: ClusterState, operation: string, projected: Projected, facts: PlanFacts): Prediction {
  const leaving = machinesToRemove(state, operation, projected);
  const removed = new Set(leaving.map(({ name }) => name));
  const data = leaving.flatMap((machine) => {
    const { wanted: claims } = claimsOn(state, machine, facts.data, removed);
    const isKept = machine.deletion?.keep === true;
    return claims.length === 0 || isKept ? [] : [{ machine: machine.name, claims, ...(isGone(machine, facts) && { gone: true as const }) }];
  });
  const isChecked = projected.steps.some(
    ({ kind, machine }) => draining.includes(kind) && !state.machines.some((each) => each.name === machine && !isStaying(each)),
  );
  const { steps } = projected;
  const windowWork =
    state.desired.maintenanceSchedule === undefined
      ? []
      : findWork(recordUpgradeWays(state, facts), steps).filter(
          ({ subject, role }) => (role === undefined ? subject : rolloutOperation(state, { role, name: subject })?.id) === operation,
        );
  const { gates, holds = [] } = predictHolds(state, { facts, steps, leaving, windowWork });
  return withoutEmpty({
    gates,
    data,
    holds: [...holds, ...describeHooks(state, leaving), ...(isChecked ? describeChecks(state, facts) : [])],
  });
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

function describeHooks(state: ClusterState, leaving: readonly Machine[]): readonly string[] {
  const hooked = leaving.flatMap((machine) =>
    [...hooksOf(state, machine, 'pre-drain'), ...hooksOf(state, machine, 'pre-terminate')].map((key) => ({ key, machine })),
  );
  return [...Map.groupBy(hooked, ({ key }) => key)].map(([key, [first, ...others]]) => {
    const which = others.length === 0 ? first?.machine.name : `each of ${others.length + 1} Machines`;
    return `the removal of ${which} waits until its hook is removed: slipway annotate machine/${others.length === 0 ? which : 'NAME'} ${key}-`;
  });
}

function describeChecks({ desired }: ClusterState, facts: PlanFacts): readonly string[] {
  const failing = failingChecks(desired, facts);
  return (desired.checks ?? []).map(({ name, timeoutMs }) => {
    const problems = failing.find((check) => check.name === name)?.problems;
    const passing = selectsNothing(name, facts) ? 'it passes now, but selects no object' : 'it passes now';
    const now = problems === undefined ? passing : `it does not pass now: ${problems.join('; ')}`;
    return `each Machine waits up to ${writeSeconds(timeoutMs / 1000)} for ClusterCheck ${name}; ${now}`;
  });
}

function selectsNothing(name: string, { checks = [] }: PlanFacts): boolean {
  return checks.some((result) => result.name === name && result.selectsNothing === true);
}

/** Warns of the ClusterChecks that pass only because they select no object, so that a typing error does not look like a guard. */
export function warnOfIdleChecks({ desired }: ClusterState, facts: PlanFacts): Pick<ClusterPlan, 'warnings'> {
  const warnings = (desired.checks ?? [])
    .filter(({ name }) => selectsNothing(name, facts))
    .map(({ name, objects: { kind, namespace } }) => {
      const place = namespace === undefined ? '' : ` in the namespace ${namespace}`;
      return `ClusterCheck ${name} selects no ${kind}${place} now, so it guards nothing; check its spec.objects`;
    });
  return withoutEmpty({ warnings });
}
