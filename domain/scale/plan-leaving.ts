import { membersMatchMachines } from '../quorum/checks.ts';
import { hasJoined, isUntouched } from '../state/machine.ts';
import { automatic } from '../state/operation.ts';
import {
  componentConditions,
  componentOf,
  memberOf,
  strayMembers,
  type ControlPlaneMachine,
  type ControlPlaneView,
} from '../quorum/control-plane-view.ts';
import { preflight } from '../quorum/preflight.ts';
import { waitForChecks, type QuorumStep } from './control-plane-plan.ts';
import { planRemoval } from './plan-removal.ts';
import { isLost, isVoter } from './select-control-plane-victim.ts';
import type { Sorted } from './sort-machines.ts';
import type { VictimDecision } from './failure-domains.ts';
import { describeMember, type EtcdMember } from '../quorum/etcd-member.ts';

type Leaver = VictimDecision<ControlPlaneMachine>;

/**
 * Plans the control-plane removals that must precede any join, in this order: non-voting etcd members (a learner blocks other joins), lost
 * Machines, Machines in Deleting. A broken Machine that still votes stays until its replacement votes, unless it blocks that join. Returns
 * undefined if there is nothing to remove.
 * @param target number of control planes to keep for now
 */
export function planUrgentRemoval(view: ControlPlaneView, sorted: Sorted, target: number): QuorumStep | undefined {
  const leavers = leaversOf(sorted).filter(({ machine }) => machine.phase === 'Deleting' || !isUntouched(machine));
  const silent = leavers.find(({ machine }) => !isVoter(machine, view));
  if (silent !== undefined) return remove(view, silent);
  const lost = leavers.find(({ machine }) => isLost(machine, view)) ?? leavers.find(({ machine }) => machine.phase === 'Deleting');
  if (lost !== undefined) return removeLearner(view.etcd.known ? view.etcd.value : [], lost.machine.name) ?? remove(view, lost);
  const broken = leavers.filter(({ machine }) => !hasJoined(machine) || (isBroken(machine) && maySpareVoter(view, sorted, target)));
  return broken.map((leaver) => remove(view, leaver)).find(({ action }) => action !== 'wait');
}

/** Plans the removal of a healthy Machine. All others must be healthy first. Undefined: no Machine is to be removed. */
export function planLeaving(view: ControlPlaneView, sorted: Sorted): QuorumStep | undefined {
  const leaver = leaversOf(sorted).find(({ machine }) => hasJoined(machine) || machine.phase === 'Bootstrapping');
  if (leaver === undefined) return undefined;
  const { action, checks, reasons } = preflight(view, { kind: 'scaleDown', machine: leaver.machine });
  return action === 'wait' ? { action, checks, reasons } : remove(view, leaver);
}

export function leaversOf({ deleting, leaving, surplus }: Sorted): readonly Leaver[] {
  return [
    ...deleting.map((machine) => ({ machine, reasons: ['it is being removed'] })),
    ...leaving.map((machine) => ({ machine, reasons: [whyLeaving(machine)] })),
    ...surplus,
  ];
}

function whyLeaving({ gone, deletion }: ControlPlaneMachine): string {
  if (gone === true) return 'its infrastructure is gone';
  return deletion === undefined ? 'its template has changed since it was created' : 'its removal was requested';
}

function remove(view: ControlPlaneView, { machine, reasons }: Leaver): QuorumStep {
  // An etcd member that matches no Machine may be this Machine's member under another name, so the removal waits.
  if (hasJoined(machine) && memberOf(view, machine) === undefined && strayMembers(view).length > 0) {
    return waitForChecks(membersMatchMachines(view));
  }
  const stage = planRemoval(view, machine);
  if (stage.stage === 'wait') return waitForChecks(...stage.checks);
  return { action: 'removeMachine', machine: machine.name, stage: stage.stage, reasons: [...reasons, ...stage.reasons] };
}

/** True if a voting etcd member may be removed now: its replacement already votes, or can join only after the removal. */
function maySpareVoter(view: ControlPlaneView, { staying }: Sorted, target: number): boolean {
  const voters = view.machines.filter((machine) => isVoter(machine, view)).length;
  return voters > target || (voters === target && staying.every(hasJoined));
}

/**
 * True if the Machine is being remediated or one of its components is known to be unhealthy. Components that were not
 * observed do not count.
 */
export function isBroken(machine: ControlPlaneMachine): boolean {
  const isRemediated = machine.deletion?.actor === automatic || machine.deletion?.keep === true;
  return isRemediated || componentConditions.some((type) => componentOf(machine, type).status === 'False');
}

/**
 * Plans the removal of an etcd learner that blocks the removal of a lost voter: no voter may be removed while there is a learner, and the
 * learner cannot be promoted while that voter is down. The learner's Machine joins again later. Undefined: there is no learner.
 */
export function removeLearner(members: readonly EtcdMember[], first: string): QuorumStep | undefined {
  const learner = members.find((member) => member.learner);
  if (learner === undefined) return undefined;
  return {
    action: 'removeMember',
    memberId: learner.id,
    reasons: [`${describeMember(learner)} is a learner, and ${first} must be removed before any Machine joins`],
  };
}
