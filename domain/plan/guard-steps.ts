import { writeSeconds } from '../../api/validation/durations.ts';
import { claimsOn, describeClaims } from '../state/machine-data.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { condition, type Condition } from '../state/conditions.ts';
import type { Machine } from '../state/machine.ts';
import { operationOfStep } from '../state/operations-of.ts';
import { describeOwner, ownerOf, type Owner } from '../state/owner.ts';
import { runningSteps, type LanePlan, type WantedStep, type PlannedStep } from '../state/plan-parts.ts';
import { concerns, heldMachines, type Wait } from '../state/wait.ts';
import { destroys, draining, stepKinds } from '../steps/step-kinds.ts';
import { decideData, decideDisruption, failingChecks, type Disruption, type DisruptionFacts, describeData } from './decide-disruption.ts';
import type { PlanFacts } from '../holds/facts.ts';

type Held = { readonly machine: Machine; readonly decision: Exclude<Disruption, { action: 'go' }> };

/** Number of Machines that one wait describes. The cluster state keeps each wait, and a pool may have hundreds of Machines. */
const namedAtMost = 10;

/**
 * Applies `decideDisruption` to planned steps. Returns the steps that may start, and a lane with the waits of each owner whose Machines
 * are held.
 */
export function guardSteps(
  state: ClusterState,
  planned: readonly WantedStep[],
  facts: PlanFacts | undefined,
): { readonly start: readonly WantedStep[]; readonly lanes: readonly LanePlan[] } {
  if (!planned.some(isGuarded)) return { start: planned, lanes: [] };
  const machines = new Map(state.machines.map((machine) => [machine.name, machine]));
  const running = new Set(
    runningSteps(state)
      .filter(isGuarded)
      .flatMap(({ machine = [] }) => machine),
  );
  const disrupted = new Set(running);
  const held: Held[] = [];
  const start = planned.flatMap((step) => {
    const machine = isGuarded(step) ? machines.get(step.machine ?? '') : undefined;
    if (machine === undefined || running.has(machine.name)) return [step];
    const decision =
      facts?.isPreview === true
        ? preview(state, step, { machine, facts, disrupted })
        : decideDisruption(state, step, { machine, facts, disrupted });
    if (decision.action !== 'go') held.push({ machine, decision });
    // A step of a stopped operation does not start, so no other Machine waits for it.
    else if (operationOfStep(state, step)?.phase === 'Running') disrupted.add(machine.name);
    return decision.action === 'go' ? [decision.step] : [];
  });
  const byOwner = Map.groupBy(held, ({ machine }) => describeOwner(ownerOf(machine)));
  return {
    start,
    lanes: [...byOwner.values()].flatMap((own) => own.slice(0, 1).map(({ machine }) => laneOf(state, ownerOf(machine), own, facts))),
  };
}

function isGuarded(step: PlannedStep): boolean {
  return draining.includes(step.kind) || stepKinds[step.kind].onMachine === 'settings' || destroys(step, 'Machine');
}

/** Lets a step of a preview pass. Its reasons say what happens to the data on its Machine. */
function preview(state: ClusterState, step: WantedStep, seen: DisruptionFacts & { readonly facts: PlanFacts }): Disruption {
  const reasons = [...step.reasons, ...(destroys(step, 'Machine') ? describeRemoval(state, seen) : describeStaying(state, seen))];
  return { action: 'go', step: { ...step, reasons }, reasons };
}

function describeRemoval(state: ClusterState, seen: DisruptionFacts & { readonly facts: PlanFacts }): readonly string[] {
  const decision = decideData(state, seen);
  return decision.action === 'go' ? describeData(decision.data) : decision.reasons;
}

function describeStaying(state: ClusterState, { machine, facts }: DisruptionFacts): readonly string[] {
  const { wanted, givenUp } = claimsOn(state, machine, facts?.data);
  return wanted.length + givenUp.length === 0 ? [] : [`it keeps the data of ${describeClaims([...wanted, ...givenUp])}`];
}

function laneOf(state: ClusterState, owner: Owner, held: readonly Held[], facts: PlanFacts | undefined): LanePlan {
  if (facts === undefined && held.some(({ decision }) => decision.action === 'observe')) {
    // Repeats the recorded waits until the cluster is read, so that they keep their dates and cause no second notice.
    const waiting = (state.holdUps ?? []).filter((wait) => concerns(wait, owner) && heldMachines(wait).length > 0);
    return { owner, start: [], waiting, needsFacts: true };
  }
  const byCause = Map.groupBy(held, ({ decision }) => (decision.action === 'wait' ? decision.cause : 'unseen'));
  const waiting = [...byCause].map(([type, alike]): Wait => {
    const shown = alike.slice(0, namedAtMost);
    const wait = { subject: owner.name, role: owner.role, reasons: [...new Set(shown.flatMap(({ decision }) => decision.reasons))] };
    if (type === 'turn') return wait;
    if (type === 'unseen') return { ...wait, recheck: true };
    const cause = { type, machines: shown.map(({ machine }) => machine.name) };
    return { ...wait, cause, recheck: true, ...(type === 'check' && { checks: checkConditions(state, facts) }) };
  });
  const stuck = byCause.has('check') ? overdueChecks(state, owner, facts) : [];
  return { owner, start: [], waiting, ...(stuck.length > 0 && { stuck }) };
}

function checkConditions({ desired }: ClusterState, facts: PlanFacts | undefined): readonly Condition[] {
  return failingChecks(desired, facts).map(({ name, problems }) =>
    condition(checkType(name), 'False', { reason: 'NotPassed', message: problems.join('; ') }),
  );
}

function checkType(name: string): string {
  return `ClusterCheck/${name}`;
}

/** Returns a line for each check that has held the owner's next Machine for longer than its time limit. */
function overdueChecks(
  { desired, holdUps = [], watchedSince = 0 }: ClusterState,
  owner: Owner,
  facts: PlanFacts | undefined,
): readonly string[] {
  const recorded = holdUps.filter((wait) => concerns(wait, owner)).flatMap(({ checks = [] }) => checks);
  const now = facts?.nodes.at ?? 0;
  const failsSince = (name: string) => Math.max(watchedSince, recorded.find(({ type }) => type === checkType(name))?.since ?? now);
  return failingChecks(desired, facts)
    .filter(({ name, timeoutMs }) => now - failsSince(name) >= timeoutMs)
    .map(
      ({ name, timeoutMs, problems }) =>
        `ClusterCheck ${name} has not passed within ${writeSeconds(timeoutMs / 1000)}: ${problems.join('; ')}`,
    );
}
