import type { ClusterCheck } from '../../api/cluster-check.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { withoutEmpty } from '../../api/generate/without-empty.ts';
import { isUnusableAfterRestore } from '../recovery/plan-recovery.ts';
import { claimsOn, describeClaims } from '../state/machine-data.ts';
import { hooksOf, nextHook } from '../state/machine-annotations.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { isMade, isStaying, isUntouched, type Machine } from '../state/machine.ts';
import { isReused } from '../state/recovery.ts';
import { isGivenUp } from '../state/remediation.ts';
import type { RemovalData } from '../state/step.ts';
import { destroys } from '../steps/step-kinds.ts';
import { isGone, type PlanFacts, type CheckResult } from '../holds/facts.ts';
import { onlyOperationOf } from '../state/operation-kinds.ts';
import { isOpen } from '../state/operation.ts';
import { touchesOwner } from '../state/scope.ts';
import { ownerOf } from '../state/owner.ts';
import type { WantedStep } from '../state/plan-parts.ts';

/**
 * Whether a step that drains a Machine may start.
 * `go`: `step` may start. For a removal, its `data` and `endsAfterDrain` are filled in.
 * `observe`: the decision needs facts from the running cluster.
 * `wait`: `cause` says why the step waits. `unseen`: the volumes could not be read. `turn`: another Machine goes first.
 */
export type Disruption = { readonly reasons: readonly string[] } & (
  | { readonly action: 'go'; readonly step: WantedStep }
  | { readonly action: 'observe' }
  | { readonly action: 'wait'; readonly cause: 'data' | 'hook' | 'check' | 'unseen' | 'turn' }
);

export type DisruptionFacts = {
  readonly machine: Machine;
  readonly facts: PlanFacts | undefined;
  /** Names of the Machines that other steps drain now, or start to drain in the same pass. */
  readonly disrupted: ReadonlySet<string>;
};

/**
 * Decides whether a Machine may be removed, upgraded in place or patched now. Every such step is decided here before it cordons, whichever
 * operation wants it. The control plane's lane has already checked etcd's quorum.
 */
export function decideDisruption(state: ClusterState, step: WantedStep, seen: DisruptionFacts): Disruption {
  const { machine, facts } = seen;
  const isRemoval = destroys(step, 'Machine');
  if (isRemoval && isUntouched(machine) && !isReused(state, machine.name)) {
    return (isMade(machine) ? forHooks(state, machine) : undefined) ?? go(step);
  }
  if (facts === undefined) return { action: 'observe', reasons: ["the cluster's volumes and checks must be read first"] };
  if (!isRemoval) return forChecks(state, step, seen) ?? go(step);
  const data = decideData(state, { ...seen, facts });
  if (data.action === 'wait') return data;
  return forHooks(state, machine) ?? forChecks(state, step, seen) ?? go(withData(state, machine, step, data.data));
}

function go(step: WantedStep): Disruption {
  return { action: 'go', step, reasons: step.reasons };
}

type DataDecision = { readonly action: 'go'; readonly data: RemovalData } | Extract<Disruption, { action: 'wait' }>;

/** Decides what a removal does with the data on its Machine. Data that no person has given up is never deleted. */
export function decideData(
  state: ClusterState,
  { machine, facts, disrupted }: DisruptionFacts & { readonly facts: PlanFacts },
): DataDecision {
  if (facts.data?.known === false) {
    return { action: 'wait', cause: 'unseen', reasons: [`whether ${machine.name} holds data could not be checked: ${facts.data.reason}`] };
  }
  const { wanted, givenUp } = claimsOn(state, machine, facts.data, disrupted);
  const isKeptAnyway = machine.deletion?.keep === true;
  if (isGone(machine, facts)) return { action: 'go', data: withoutEmpty({ givenUp: isKeptAnyway ? [] : givenUp, lost: wanted }) };
  if (wanted.length === 0 && !isKeptAnyway) return { action: 'go', data: withoutEmpty({ givenUp }) };
  if (isKeptAnyway || mustMakeWay(state, machine, facts)) return { action: 'go', data: withoutEmpty({ kept: [...wanted, ...givenUp] }) };
  return { action: 'wait', cause: 'data', reasons: [`${machine.name} holds the data of ${describeClaims(wanted)}`] };
}

/** True if the cluster cannot become healthy while the Machine is part of it, so that its removal must not wait for a person. */
function mustMakeWay(state: ClusterState, machine: Machine, { nodes }: PlanFacts): boolean {
  // A Machine that a user retires from breakfix is drained, and would otherwise return there.
  if (machine.drained === true) return false;
  return isGivenUp(state, machine.name) || isUnusableAfterRestore(state, machine, nodes);
}

function withData(state: ClusterState, machine: Machine, step: WantedStep, data: RemovalData): WantedStep {
  const isKept = data.kept !== undefined || machine.deletion?.keep === true;
  const endsAfterDrain = !isKept && hooksOf(state, machine, 'pre-terminate').length > 0;
  return {
    ...step,
    ...withoutEmpty({ data }),
    ...(endsAfterDrain && { endsAfterDrain }),
    reasons: [...step.reasons, ...describeData(data)],
  };
}

export function describeData({ givenUp, kept, lost }: RemovalData): readonly string[] {
  return [
    ...(givenUp === undefined ? [] : [`the data of ${describeClaims(givenUp)}${givenUpEnding}`]),
    ...(kept === undefined ? [] : [`the machine is kept, because it holds the data of ${describeClaims(kept)}`]),
    ...(lost === undefined ? [] : [`the data of ${describeClaims(lost)} was lost with the machine`]),
  ];
}

const givenUpEnding = ' is given up';

/** True for the sentence of `describeData` about claims that are given up. Decides only where a printed plan shows it. */
export function reportsGivenUpData(reason: string): boolean {
  return reason.endsWith(givenUpEnding);
}

function forHooks(state: ClusterState, machine: Machine): Disruption | undefined {
  const keys = hooksOf(state, machine, nextHook(machine));
  return keys.length === 0 ? undefined : { action: 'wait', cause: 'hook', reasons: [`${machine.name} has the hook ${keys.join(', ')}`] };
}

/**
 * Holds a Machine that a rollout, patch or scale-down has chosen until all ClusterChecks pass. Such Machines go one at a time, because a
 * check cannot see the effect of a drain that has only begun. A Machine that a user or a remediation removes by name may be the reason why
 * a check fails, so it does not wait.
 */
function forChecks(state: ClusterState, step: WantedStep, { machine, facts, disrupted }: DisruptionFacts): Disruption | undefined {
  const { desired, operations } = state;
  if (desired.checks === undefined || !isStaying(machine) || machine.upgrading !== undefined) return undefined;
  const [other] = disrupted;
  if (other !== undefined) {
    return { action: 'wait', cause: 'turn', reasons: [`${other} goes first: ClusterChecks allow one Machine at a time`] };
  }
  const only = onlyOperationOf(step.kind);
  const skipping = operations.filter((operation) => operation.skipsChecks === true && isOpen(operation));
  if (skipping.some(({ verb, scope }) => (only === undefined ? touchesOwner(scope, ownerOf(machine)) : verb === only.verb))) {
    return undefined;
  }
  const reasons = failingChecks(desired, facts).map(({ name, problems }) => `ClusterCheck ${name}: ${problems.join('; ')}`);
  return reasons.length === 0 ? undefined : { action: 'wait', cause: 'check', reasons };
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
