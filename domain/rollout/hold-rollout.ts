import { type ClusterState, currentOperation } from '../state/cluster-state.ts';
import { APPROVAL_GATES, approvalGates, type ApprovalGate } from '../../api/approval-gates.ts';
import type { Owner } from '../state/owner.ts';
import type { RolloutPause, RolloutRequest, RolloutControl } from '../state/rollout-control.ts';
import { bump } from '../state/update-state.ts';
import { type Wait, causeOf } from '../state/wait.ts';
import { rolloutId } from './wanted-templates.ts';
import { describePause } from '../state/pause-cluster.ts';
import { cancelOf } from '../state/operations-of.ts';

/**
 * Returns why no Machine of this owner is replaced now. Empty: its rollout is not paused. Remediations and scaling continue
 * during a pause.
 */
export function pauseReasons(state: ClusterState, owner: Owner): readonly string[] {
  const pause = pauseOf(state, owner);
  if (pause === undefined) return [];
  return [`its rollout is ${describePause(pause)}`];
}

/** Like `pauseReasons`, and also if a person has cancelled the rollout. */
export function holdReasons(state: ClusterState, owner: Owner): readonly string[] {
  return [...pauseReasons(state, owner), ...(cancelWait(state, owner)?.reasons ?? [])];
}

export function cancelWait(state: ClusterState, owner: Owner, work?: 'surplus'): Wait | undefined {
  const id = cancelOf(state, owner, work)?.id;
  return id === undefined
    ? undefined
    : { subject: owner.name, role: owner.role, reasons: [`operation ${id} stays cancelled`], person: true };
}

export function pauseOf({ rollouts }: Pick<ClusterState, 'rollouts'>, { role, name }: Owner): RolloutPause | undefined {
  return rollouts?.paused?.find((pause) => pause.owner === name && pause.role === role);
}

/** True if the Cluster lists this approval gate and no user has approved it for the current rollout. */
export function needsApproval({ desired, rollouts }: ClusterState, gate: ApprovalGate): boolean {
  if (!approvalGates(desired.metadata).includes(gate)) return false;
  const rollout = rolloutId(desired);
  return rollouts?.approvals?.some((approval) => approval.gate === gate && approval.rollout === rollout) !== true;
}

/** Returns the wait of an owner's rollout at an approval gate. Undefined: it needs no approval there. */
export function gateWait(state: ClusterState, gate: ApprovalGate, { role, name: subject }: Owner): Wait | undefined {
  if (!needsApproval(state, gate)) return undefined;
  return { subject, role, cause: { type: 'gate', gate }, reasons: [describeGate(state, gate)], person: true };
}

function describeGate({ identity }: ClusterState, gate: ApprovalGate): string {
  return `waits for approval: slipway approve cluster/${identity.name} --gate ${gate} --reason …`;
}

/** Returns the recorded waits of the control planes and MachineDeployments whose rollout needs approval at this gate. */
export function waitingAt(state: ClusterState, gate: ApprovalGate): readonly Wait[] {
  return needsApproval(state, gate) ? (state.holdUps ?? []).filter((wait) => causeOf(wait, 'gate')?.gate === gate) : [];
}

/** Returns the cluster state as if every approval had been given, so that a preview also shows the steps after an approval. */
export function withGatesOpen(state: ClusterState): ClusterState {
  const rollout = rolloutId(state.desired);
  const approvals = APPROVAL_GATES.map((gate) => ({ gate, rollout, actor: '', at: 0, reason: '' }));
  return { ...state, rollouts: { ...state.rollouts, approvals } };
}

/** Returns one line for each gate at which the rollout will need an approval. */
export function gatesAhead(state: ClusterState): readonly string[] {
  return APPROVAL_GATES.filter((gate) => needsApproval(state, gate)).map((gate) => `${gate} ${describeGate(state, gate)}`);
}

/**
 * Records a user's pause, resume, approval or annotation for the journal, and updates the paused rollouts and the approvals. Starts no
 * operation.
 */
export function recordRolloutControl(
  state: ClusterState,
  word: { readonly change?: Pick<RolloutControl, 'paused' | 'approvals'>; readonly saying: Omit<RolloutRequest, 'id' | 'operation'> },
): ClusterState {
  const { said = { count: 0, unsaved: [] } } = state.rollouts ?? {};
  const operation = currentOperation(state)?.id ?? '';
  const count = said.count + 1;
  const saying: RolloutRequest = { ...word.saying, operation, id: `${operation}/word-${count}` };
  return bump({ ...state, rollouts: { ...state.rollouts, ...word.change, said: { count, unsaved: [...said.unsaved, saying] } } });
}
