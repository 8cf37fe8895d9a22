import { hasJoined, isMade, isUntouched } from '../state/machine.ts';
import { memberOf, type ControlPlaneMachine, type ControlPlaneView } from '../quorum/control-plane-view.ts';
import type { ControlPlaneGoal } from './control-plane-plan.ts';
import { byAge, type VictimDecision } from './failure-domains.ts';
import { selectControlPlaneVictims } from './select-control-plane-victim.ts';

/**
 * Control-plane Machines by what happens to them next. Each Machine is in exactly one of `deleting`, `leaving`,
 * `surplus` and `staying`.
 */
export type Sorted = {
  /** Machines in phase Deleting, whose removal continues. */
  readonly deleting: readonly ControlPlaneMachine[];
  /**
   * Machines to be removed and replaced: on request, because their infrastructure is gone, or because they became
   * outdated before they joined.
   */
  readonly leaving: readonly ControlPlaneMachine[];
  /** Control-plane Machines that stay and count towards the replicas. */
  readonly staying: readonly ControlPlaneMachine[];
  /** Machines beyond the desired number, with the reason why each was selected. */
  readonly surplus: readonly VictimDecision<ControlPlaneMachine>[];
  /** Control-plane Machines that count towards the replicas and are ready to join. Those whose join has started come first. */
  readonly joining: readonly ControlPlaneMachine[];
};

export function sortMachines(view: ControlPlaneView, goal: ControlPlaneGoal): Sorted {
  const deleting = view.machines.filter(({ phase }) => phase === 'Deleting').toSorted(byAge);
  const live = view.machines.filter(({ phase }) => phase !== 'Deleting');
  const leaving = live.filter(isLeaving).toSorted(byAge);
  const candidates = live.filter((machine) => !isLeaving(machine));
  const count = candidates.length - (goal.target ?? goal.replicas);
  // Picks surplus Machines only among the outdated ones if there are enough, so that a new Machine is not removed for not being healthy
  // yet.
  const outdated = candidates.filter((machine) => machine.outdated === true);
  const surplus = selectControlPlaneVictims(view, {
    candidates: outdated.length >= count ? outdated : candidates,
    failureDomains: goal.failureDomains,
    count,
  });
  const victims = new Set(surplus.map(({ machine }) => machine.name));
  const staying = candidates.filter(({ name }) => !victims.has(name)).toSorted(byAge);
  return { deleting, leaving, staying, surplus, joining: inTurn(view, staying) };
}

/**
 * Sorts control-plane Machines in the order in which they join: one with an etcd member first, because its learner blocks all others; then
 * Machines whose join has started; then Machines that kubeadm has prepared for it; then the rest. Within each group the oldest is first.
 */
function inTurn(view: ControlPlaneView, staying: readonly ControlPlaneMachine[]): readonly ControlPlaneMachine[] {
  const rank = (machine: ControlPlaneMachine): number =>
    memberOf(view, machine) !== undefined ? 0 : !isUntouched(machine) ? 1 : machine.prepared === true ? 2 : 3;
  const ready = staying.filter((machine) => !hasJoined(machine) && isMade(machine));
  return ready.toSorted((a, b) => rank(a) - rank(b) || byAge(a, b));
}

/**
 * True if the Machine is to be removed. A Machine that is outdated before it has joined is removed too, because its
 * join would be useless.
 */
function isLeaving(machine: ControlPlaneMachine): boolean {
  return machine.deletion !== undefined || machine.gone === true || (machine.outdated === true && !hasJoined(machine));
}
