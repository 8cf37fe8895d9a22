import { condition, failingReasons, type Condition } from '../state/conditions.ts';
import { etcdHasQuorum, etcdMembersKnown, oneChangeAtATime } from '../quorum/checks.ts';
import { memberOf, type ControlPlaneMachine, type ControlPlaneView } from '../quorum/control-plane-view.ts';
import { isUntouched } from '../state/machine.ts';
import type { EtcdMember } from '../quorum/etcd-member.ts';
import { preflight } from '../quorum/preflight.ts';

/** The next stage of removing a control-plane Machine. `memberId` is the ID of its etcd member. */
export type RemovalStage =
  | { readonly stage: 'moveLeader' | 'removeMember'; readonly memberId: string; readonly reasons: readonly string[] }
  | { readonly stage: 'deleteMachine'; readonly reasons: readonly string[] }
  | { readonly stage: 'wait'; readonly checks: readonly Condition[]; readonly reasons: readonly string[] };

/**
 * Decides the next stage of a control-plane Machine's removal from etcd's current state, so an interrupted removal can resume anywhere. It
 * never waits for a member that is already gone (CAPI#4365), and never deletes a Machine that etcd still lists (CAPI#11772). This check
 * precedes the drain; leader and health are checked again just before the member is removed.
 */
export function planRemoval(view: ControlPlaneView, machine: ControlPlaneMachine): RemovalStage {
  if (isUntouched(machine)) return { stage: 'deleteMachine', reasons: ['kubeadm has not run on it'] };
  const { etcd } = view;
  const first = [oneChangeAtATime(view, machine.name), etcdMembersKnown(view)];
  if (!etcd.known || isHeldUp(first)) return wait(first);
  const own = memberOf(view, machine);
  if (own === undefined) return { stage: 'deleteMachine', reasons: ['it has no etcd member'] };
  if (own.learner) {
    // A learner has no vote, so the health of the other members does not matter, only that etcd has its majority.
    const ofLearner = [...first, etcdHasQuorum(etcd.value)];
    return isHeldUp(ofLearner) ? wait(ofLearner) : { stage: 'removeMember', memberId: own.id, reasons: ['its etcd member does not vote'] };
  }
  const checks = [...preflight(view, { kind: 'remediate', machine }).checks, ...(own.healthy ? [leaderKnown(etcd.value)] : [])];
  if (isHeldUp(checks)) return wait(checks);
  if (own.leader === true) {
    return { stage: 'moveLeader', memberId: own.id, reasons: ['its etcd member is the leader: leadership moves to another member first'] };
  }
  return { stage: 'removeMember', memberId: own.id, reasons: ['the other etcd members keep a healthy majority'] };
}

/** Checks that the leader is known. Otherwise, the removal could remove the leader and force an election. */
function leaderKnown(members: readonly EtcdMember[]): Condition {
  const type = 'EtcdLeaderKnown';
  if (members.some(({ leader }) => leader === true)) return condition(type, 'True', { reason: 'Known' });
  return condition(type, 'Unknown', { reason: 'NoLeader', message: "etcd's leader is unknown" });
}

function isHeldUp(checks: readonly Condition[]): boolean {
  return checks.some(({ status }) => status !== 'True');
}

function wait(checks: readonly Condition[]): RemovalStage {
  return { stage: 'wait', checks, reasons: failingReasons(checks) };
}
