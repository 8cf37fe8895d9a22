import type { CheckResult, PlanFacts } from './facts.ts';
import type { ClusterCheck } from '../../api/cluster-check.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { type HoldRule, explainMachines, isBlank, waitOfMachine } from './hold.ts';
import { type Machine, isStaying } from '../state/machine.ts';
import { ownerOf } from '../state/owner.ts';
import type { WantedStep } from '../state/plan-parts.ts';
import { concerns } from '../state/wait.ts';
import { condition } from '../state/conditions.ts';
import { draining } from '../steps/step-kinds.ts';
import { isOpen } from '../state/operation.ts';
import { onlyOperationOf } from '../state/operation-kinds.ts';
import { touchesOwner } from '../state/scope.ts';
import { withoutEmpty } from '../../api/generate/without-empty.ts';
import { writeSeconds } from '../../api/validation/durations.ts';

/**
 * Holds a Machine that a rollout, patch or scale-down has chosen until all ClusterChecks pass. Such Machines go one at a time, because a
 * check cannot see the effect of a drain that has only begun. A Machine that a user or a remediation removes by name may be the reason why
 * a check fails, so it does not wait.
 */
export const clusterCheck: HoldRule = {
  wait(state, { step, disruption }) {
    if (state.desired.checks === undefined || step === undefined || disruption === undefined) return undefined;
    const { machine, facts, disrupted } = disruption;
    if (!isStaying(machine) || machine.upgrading !== undefined || isBlank(state, machine)) return undefined;
    const [[other], { owner: subject, role }] = [disrupted, machine];
    if (other !== undefined) return { subject, role, reasons: [`${other} goes first: ClusterChecks allow one Machine at a time`] };
    const failing = isSkipped(state, step, machine)
      ? []
      : failingChecks(state.desired, facts).map((each) => ({ ...each, message: each.problems.join('; ') }));
    if (failing.length === 0) return undefined;
    const { holdUps = [], watchedSince = 0 } = state;
    const [recorded, now] = [
      holdUps.filter((wait) => concerns(wait, ownerOf(machine))).flatMap(({ checks = [] }) => checks),
      facts?.nodes.at ?? 0,
    ];
    const failsSince = (name: string) => Math.max(watchedSince, recorded.find(({ type }) => type === `ClusterCheck/${name}`)?.since ?? now);
    const overdue = failing
      .filter(({ name, timeoutMs }) => now - failsSince(name) >= timeoutMs)
      .map(({ name, timeoutMs, message }) => `ClusterCheck ${name} has not passed within ${writeSeconds(timeoutMs / 1000)}: ${message}`);
    const checks = failing.map(({ name, message }) => condition(`ClusterCheck/${name}`, 'False', { reason: 'NotPassed', message }));
    const reasons = failing.map(({ name, message }) => `ClusterCheck ${name}: ${message}`);
    return { ...waitOfMachine('check', machine, reasons), checks, ...withoutEmpty({ overdue }) };
  },
  // A check sends no notice, because its operation is Blocked after the time limit.
  explain: (state) =>
    explainMachines(state, 'check', ({ running }) => {
      const next = running === undefined ? [] : [`slipway resume operation ${running.id} --skip   (continues without the ClusterChecks)`];
      return running?.skipsChecks ? undefined : { waitsFor: 'the checks to pass', next };
    }),
  predict({ desired, machines }, { steps, facts }) {
    const isChecked = steps.some(
      ({ kind, machine }) => draining.includes(kind) && !machines.some((each) => each.name === machine && !isStaying(each)),
    );
    const failing = failingChecks(desired, facts);
    const holds = (isChecked ? (desired.checks ?? []) : []).map(({ name, timeoutMs }) => {
      const problems = failing.find((each) => each.name === name)?.problems;
      const passing = selectsNothing(name, facts) ? 'it passes now, but selects no object' : 'it passes now';
      const now = problems === undefined ? passing : `it does not pass now: ${problems.join('; ')}`;
      return `each Machine waits up to ${writeSeconds(timeoutMs / 1000)} for ClusterCheck ${name}; ${now}`;
    });
    return { holds };
  },
};

function isSkipped({ operations }: ClusterState, { kind }: WantedStep, machine: Machine): boolean {
  const only = onlyOperationOf(kind);
  return operations
    .filter((operation) => operation.skipsChecks === true && isOpen(operation))
    .some(({ verb, scope }) => (only === undefined ? touchesOwner(scope, ownerOf(machine)) : verb === only.verb));
}

/** Returns the checks that do not pass. A check that was added while the cluster was being read has no result, and does not pass. */
export function failingChecks({ checks = [] }: DesiredCluster, facts: PlanFacts | undefined): readonly (ClusterCheck & CheckResult)[] {
  return checks
    .map((check) => ({
      ...check,
      problems: facts?.checks?.find(({ name }) => name === check.name)?.problems ?? ['it has not been run yet'],
    }))
    .filter(({ problems }) => problems.length > 0);
}

function selectsNothing(name: string, { checks = [] }: PlanFacts): boolean {
  return checks.some((result) => result.name === name && result.selectsNothing === true);
}

/** Warns of the ClusterChecks that pass only because they select no object, so that a typing error does not look like a guard. */
export function warnOfIdleChecks({ desired }: ClusterState, facts: PlanFacts): { readonly warnings?: readonly string[] } {
  const warnings = (desired.checks ?? [])
    .filter(({ name }) => selectsNothing(name, facts))
    .map(({ name, objects: { kind, namespace } }) => {
      const place = namespace === undefined ? '' : ` in the namespace ${namespace}`;
      return `ClusterCheck ${name} selects no ${kind}${place} now, so it guards nothing; check its spec.objects`;
    });
  return withoutEmpty({ warnings });
}
