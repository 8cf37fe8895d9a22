import { APPROVE_BEFORE_ANNOTATION, type ApprovalGate } from '../../api/approval-gates.ts';
import { waitingAt, gatesOf } from '../holds/by-person.ts';
import { recordRolloutControl, accept, operationFor, refuse, type Caller, type Decision } from './command.ts';
import { rolloutId } from '../rollout/wanted-templates.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { currentChange } from './change-cluster.ts';
import { goOn } from './go-on.ts';

export type ApproveRequest = Caller & { readonly gate: ApprovalGate; readonly reason: string };

/** Approves the gate at which a rollout is waiting. The approval covers only the current templates; a later change needs a new one. */
export function approve(state: ClusterState, request: ApproveRequest, now: number): Decision {
  const { gate, actor, reason } = request;
  const cluster = `cluster ${state.identity.name}`;
  if (reason.trim() === '') return refuse('Invalid', 'an approval needs a reason for the history');
  const asked = gatesOf(state);
  if (!asked.includes(gate)) {
    const gates = asked.length === 0 ? 'none' : asked.join(', ');
    return refuse('Conflict', `${cluster} has no approval gate "${gate}": its annotation ${APPROVE_BEFORE_ANNOTATION} names ${gates}`);
  }
  const rollout = rolloutId(state.desired);
  const { approvals = [] } = state.rollouts ?? {};
  const before = approvals.find((approval) => approval.gate === gate && approval.rollout === rollout);
  if (before !== undefined) {
    const reasons = [`"${gate}" was approved by ${before.actor}: ${before.reason}`];
    return accept(state, 'unchanged', { reasons, message: `${cluster}: ${gate} was approved already` });
  }
  const waiting = waitingAt(state, gate);
  if (waiting.length === 0) return refuse('Conflict', `no rollout of ${cluster} waits for approval at the gate "${gate}"`);
  const approved = recordRolloutControl(state, {
    change: { approvals: [...approvals, { gate, rollout, actor, at: now, reason }] },
    saying: { actor, at: now, reason, subject: `cluster/${state.identity.name}`, action: `approve ${gate}` },
  });
  const next = goOn(approved, operationFor(request, [`${gate} is approved`], now));
  return accept(next, 'resumed', {
    reasons: waiting.map(({ subject }) => `${subject} waits at "${gate}"`),
    message: `${cluster}: ${gate} is approved, operation ${currentChange(next)?.id} continues`,
  });
}
