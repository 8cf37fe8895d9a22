import { checkControlPlaneReplicas } from '../../api/validation/replicas.ts';
import {
  certificatesAvailable,
  controlPlaneOperational,
  etcdHasQuorum,
  etcdMembersKnown,
  etcdNoAlarms,
  etcdTargetHealthy,
  membersMatchMachines,
  oneChangeAtATime,
} from '../quorum/checks.ts';
import { hasJoined, isUntouched, mayHaveJoined } from '../state/machine.ts';
import { type ControlPlaneMachine, type ControlPlaneView, memberOf, strayMembers } from '../quorum/control-plane-view.ts';
import { describeMember, type EtcdMember, isSound } from '../quorum/etcd-member.ts';
import {
  waitBecause,
  waitForChecks,
  type ControlPlaneGoal,
  type ControlPlanePlan,
  type FreeStep,
  type QuorumStep,
} from './control-plane-plan.ts';
import { preflight } from '../quorum/preflight.ts';
import { isBroken, removeLearner, leaversOf, planLeaving, planUrgentRemoval } from './plan-leaving.ts';
import { type Sorted, sortMachines } from './sort-machines.ts';

/**
 * Plans the next steps of a control plane that has its first etcd member. Each call decides from the current facts
 * alone, so killed workers, abandoned steps and withdrawn changes need no rules of their own. The order of precedence
 * is:
 * 1. Running membership changes end first.
 * 2. Without a majority, nothing changes: only the return of the members or a restore helps, and one look may be wrong.
 * 3. Members without a Machine are removed, because each makes the next change less safe.
 * 4. Removals of members that do not vote, then of lost Machines, then removals that have begun. Dead members go before
 * their replacements join, because etcd accepts no new member while a voter is down.
 * 5. Joins, so that each voter stays until its replacement votes.
 * 6. Removals of healthy Machines.
 */
export function planControlPlane(view: ControlPlaneView, goal: ControlPlaneGoal): ControlPlanePlan {
  const wrong = checkControlPlaneReplicas(goal.replicas);
  if (wrong !== undefined) return stop(`replicas ${goal.replicas}: ${wrong.message}; ${wrong.expected}`);
  if (view.machines.every((machine) => machine.gone === true || !mayHaveJoined(machine))) {
    return stop('all control-plane Machines that had joined are gone: restore the cluster from a backup with slipway recover');
  }
  // A join waits while a Machine is Deleting, and a removal needs another joined Machine, so neither could ever start here.
  if (view.machines.every((machine) => machine.phase === 'Deleting' || !mayHaveJoined(machine))) {
    return stop('all control-plane Machines that had joined are being removed: restore the cluster from a backup with slipway recover');
  }
  const sorted = sortMachines(view, goal);
  return { free: planFreeSteps(view, sorted), next: planQuorumStep(view, sorted, goal) };
}

function planQuorumStep(view: ControlPlaneView, sorted: Sorted, { replicas, target = replicas }: ControlPlaneGoal): QuorumStep {
  const flying = oneChangeAtATime(view);
  if (flying.status !== 'True') return waitForChecks(flying);
  const known = etcdMembersKnown(view);
  if (!view.etcd.known || known.status !== 'True') return waitForChecks(known);
  const quorum = etcdHasQuorum(view.etcd.value);
  if (quorum.status !== 'True') return waitForChecks(quorum);
  // After a replacement has joined, an old Machine is removed before the next one joins, which keeps etcd's member list short. No voter is
  // removed while a joining member is still a learner.
  // `joined` is also compared with `replicas`, because `target` is one higher while a surge Machine waits to join.
  const joined = view.machines.filter(hasJoined).length;
  const isLearning = sorted.joining.some((machine) => memberOf(view, machine)?.learner === true);
  return (
    planStrayMember(view, view.etcd.value) ??
    planUrgentRemoval(view, sorted, target) ??
    (joined > Math.min(target, replicas) && !isLearning ? planLeaving(view, sorted) : undefined) ??
    planJoin(view, sorted, replicas) ??
    (sorted.staying.length < target ? waitForMachines(view.etcd.value) : undefined) ??
    planLeaving(view, sorted) ??
    conclude(view, sorted, replicas)
  );
}

function waitForMachines(members: readonly EtcdMember[]): QuorumStep {
  const alarms = etcdNoAlarms(members);
  return alarms.status === 'True' ? waitBecause('the missing Machines must be created first') : waitForChecks(alarms);
}

/** Returns `done` if no control-plane Machine is left to remove and etcd's members match the Machines, else `wait`. */
function conclude(view: ControlPlaneView, sorted: Sorted, replicas: number): QuorumStep {
  const leavers = [...sorted.leaving, ...sorted.surplus.map(({ machine }) => machine)];
  if (leavers.length > 0) return waitBecause(...leavers.map(({ name }) => `${name} must be removed first`));
  const match = membersMatchMachines(view);
  if (match.status !== 'True') return waitForChecks(match);
  return { action: 'done', reasons: [`${replicas} control-plane ${replicas === 1 ? 'Machine' : 'Machines'}, as wanted`] };
}

function stop(reason: string): ControlPlanePlan {
  return { free: [], next: { action: 'stop', reasons: [reason] } };
}

/** Plans the preparation of joins, and the removal of Machines whose join has not started. */
function planFreeSteps(view: ControlPlaneView, sorted: Sorted): readonly FreeStep[] {
  const isFree = (machine: ControlPlaneMachine) => isUntouched(machine) && !view.inFlight.some((change) => change.machine === machine.name);
  const discarded = leaversOf(sorted).filter(({ machine }) => isFree(machine));
  return [
    ...discarded.map(({ machine, reasons }): FreeStep => ({ action: 'discard', machine: machine.name, reasons })),
    ...prepare(view, sorted),
  ];
}

/**
 * Plans the preparation of several Machines in parallel, also during another Machine's join. kubeadm reads its settings
 * from the API server, so that must be available.
 */
function prepare(view: ControlPlaneView, sorted: Sorted): readonly FreeStep[] {
  if (!view.etcd.known) return [];
  const checks = [certificatesAvailable(view), etcdMembersKnown(view), etcdHasQuorum(view.etcd.value), controlPlaneOperational(view)];
  if (checks.some(({ status }) => status !== 'True')) return [];
  const unprepared = sorted.joining.filter((machine) => isUntouched(machine) && machine.prepared !== true);
  return unprepared.map(({ name }) => ({
    action: 'prepare',
    machine: name,
    reasons: ['preparing a join does not change etcd, so it need not wait'],
  }));
}

/**
 * Plans the removal of an etcd member without a Machine. A failed join (CAPI#13221) or an incomplete removal leaves
 * such a member behind. Learners go first, then unhealthy voters. A voter stays while a joined Machine has no member,
 * because it may belong to that Machine under another name (kubeadmcontrolplane_controller.go, reconcileEtcdMembers).
 * Undefined: there is no such member.
 */
function planStrayMember(view: ControlPlaneView, members: readonly EtcdMember[]): QuorumStep | undefined {
  const [stray] = strayMembers(view).toSorted((a, b) => rank(a) - rank(b));
  if (stray === undefined) return undefined;
  if (!stray.learner) {
    const isAnybodyMissing = view.machines.some((machine) => hasJoined(machine) && memberOf(view, machine) === undefined);
    const learner = isAnybodyMissing ? undefined : removeLearner(members, describeMember(stray));
    if (learner !== undefined) return learner;
    const check = isAnybodyMissing ? membersMatchMachines(view) : etcdTargetHealthy(members, { kind: 'remove', memberId: stray.id });
    if (check.status !== 'True') return waitForChecks(check);
  }
  return { action: 'removeMember', memberId: stray.id, reasons: [`${describeMember(stray)} belongs to no Machine`] };
}

function rank(member: EtcdMember): number {
  return member.learner ? 0 : isSound(member) ? 2 : 1;
}

/** Returns the next Machine to join, or what it waits for. Undefined: all Machines that stay have joined. */
function planJoin(view: ControlPlaneView, sorted: Sorted, replicas: number): QuorumStep | undefined {
  const [machine] = sorted.joining;
  if (machine === undefined) {
    const coming = sorted.staying.filter((other) => !hasJoined(other));
    return coming.length === 0 ? undefined : waitBecause(...coming.map(({ name, phase }) => `${name} is ${phase}`));
  }
  const { action, checks, reasons } = preflight(view, {
    kind: 'scaleUp',
    machine,
    isMissed: view.machines.filter((other) => hasJoined(other) && !isToBeReplaced(other)).length < replicas,
  });
  if (action === 'wait') return { action, checks, reasons };
  if (isUntouched(machine) && machine.prepared !== true) return waitBecause(`${machine.name} is prepared first`);
  const own = memberOf(view, machine);
  const reason =
    own === undefined
      ? "no other change of etcd's membership is running"
      : own.learner
        ? 'its join continues with its existing etcd learner'
        : 'its etcd member votes, but its join has not finished';
  return { action: 'join', machine: machine.name, reasons: [reason] };
}

/**
 * True for a broken control-plane Machine that is to be removed. Its etcd member stays until the replacement has joined, so its bad health
 * must not block that join.
 */
function isToBeReplaced(machine: ControlPlaneMachine): boolean {
  return machine.deletion !== undefined && isBroken(machine);
}
