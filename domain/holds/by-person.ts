import { APPROVAL_GATES, type ApprovalGate, approvalGates } from '../../api/approval-gates.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { type HoldRule, explainRecorded, waitOf } from './hold.ts';
import { type Wait, causeOf } from '../state/wait.ts';
import { automatic, isUnfinished } from '../state/operation.ts';
import { cancelOf } from '../state/operations-of.ts';
import { defined } from '../../api/defined.ts';
import { describeOwner, ownerOfControlPlane } from '../state/owner.ts';
import { outdatedControlPlanes } from '../rollout/rollout-turn.ts';
import { pauseOf, pauseReasons, describePause, pauseThatHolds } from '../state/pause-cluster.ts';
import { rolloutId } from '../rollout/wanted-templates.ts';
import { endsOldKeys, nextRotation } from '../rollout/rotate-keys.ts';

/** No notice is sent, because a person has paused the cluster on purpose. */
export const clusterPause: HoldRule = {
  wait(state, { operation }) {
    const paused = operation && pauseThatHolds(state, operation);
    return paused && { subject: state.identity.name, reasons: [describePause(paused)] };
  },
  explain({ identity: { name }, paused }) {
    if (paused === undefined) return [];
    const [reasons, next] = [[describePause(paused)], [`slipway resume cluster ${name}   (resumes it)`]];
    return [{ kind: 'Paused', subject: name, what: 'all new steps of the cluster', reasons, person: true, since: paused.at, next }];
  },
};

export const approvalGate: HoldRule = {
  wait(state, { purpose, owner, beginsMachine = false, isPastCanary = false }) {
    if (purpose === 'keys') return gateOfKeys(state);
    const name = owner?.role === 'control-plane' ? 'control-plane' : 'after-canary';
    const isReached = () => (name === 'control-plane' ? beginsMachine || outdatedControlPlanes(state).size > 0 : isPastCanary);
    if (owner === undefined || !needsApproval(state, name) || !isReached()) return undefined;
    return { ...waitOf(owner, { type: 'gate', gate: name }, describeGate(state, name)), person: true };
  },
  explain: (state) =>
    explainRecorded(state, 'gate', (wait) => {
      const name = causeOf(wait, 'gate')?.gate;
      if (name === undefined || !needsApproval(state, name)) return undefined;
      const next = [`slipway approve cluster/${state.identity.name} --gate ${name} --reason TEXT`];
      const dependents = name === 'old-keys' ? listDependents(state) : [];
      return { reasons: [`it needs a person's approval: ${name}`, ...dependents], person: true, next, tellAt: wait.since };
    }),
  predict(state, { steps }) {
    const isReached = (name: ApprovalGate): boolean =>
      steps.some(({ kind, from }) => (kind === 'RotateKeys' ? name !== 'after-canary' : from !== undefined && name !== 'old-keys'));
    const ahead = APPROVAL_GATES.filter((name) => isReached(name) && needsApproval(state, name));
    return { gates: ahead.map((name) => `${name} ${describeGate(state, name)}`) };
  },
};

/** A rotation begins after the gate of the control plane, and ends after a gate of its own. */
function gateOfKeys(state: ClusterState): Wait | undefined {
  const gate = state.keys?.rotation === undefined ? 'control-plane' : endsOldKeys(nextRotation(state)) && 'old-keys';
  if (gate === false || !needsApproval(state, gate)) return undefined;
  const wait = waitOf(ownerOfControlPlane(state.desired), { type: 'gate', gate }, describeGate(state, gate));
  return { ...wait, reasons: [...wait.reasons, ...(gate === 'old-keys' ? listDependents(state) : [])], person: true };
}

function listDependents({ keys, breakfix = [] }: ClusterState): readonly string[] {
  const found = [
    ...(keys?.rotation?.review?.dependents ?? []),
    ...breakfix.map(({ machine }) => `Machine ${machine.name}, which is out of service`),
  ];
  return found.length === 0 ? ['Slipway has found nothing that needs the old keys'] : found.map((each) => `will stop working: ${each}`);
}

/** Returns the gates at which this cluster's changes wait. */
export function gatesOf(state: ClusterState): readonly ApprovalGate[] {
  const rotation = nextRotation(state);
  return [
    ...new Set([
      ...approvalGates(state.desired.metadata),
      ...(rotation && !rotation.isBack && !rotation.isFinal ? (['old-keys'] as const) : []),
    ]),
  ];
}

/** True if the cluster has this approval gate and no user has approved it for the current rollout. */
export function needsApproval(state: ClusterState, gate: ApprovalGate): boolean {
  const { desired, rollouts } = state;
  if (!gatesOf(state).includes(gate)) return false;
  const rollout = rolloutId(desired);
  return rollouts?.approvals?.some((approval) => approval.gate === gate && approval.rollout === rollout) !== true;
}

function describeGate({ identity }: ClusterState, gate: ApprovalGate): string {
  return `waits for approval: slipway approve cluster/${identity.name} --gate ${gate} --reason …`;
}

/** Returns the recorded waits of the control planes and MachineDeployments whose rollout needs approval at this gate. */
export function waitingAt(state: ClusterState, gate: ApprovalGate): readonly Wait[] {
  return needsApproval(state, gate) ? (state.holdUps ?? []).filter((wait) => causeOf(wait, 'gate')?.gate === gate) : [];
}

export const rolloutPause: HoldRule = {
  wait(state, { owner }) {
    const [reason] = owner === undefined ? [] : pauseReasons(state, owner);
    return owner && reason !== undefined ? { ...waitOf(owner, { type: 'pause' }, reason), person: true } : undefined;
  },
  explain: (state) =>
    explainRecorded(state, 'pause', (_wait, owner) => {
      return pauseOf(state, owner) && { person: true, next: [`slipway rollout resume ${describeOwner(owner)}   (resumes it)`] };
    }),
};

export const cancel: HoldRule = {
  wait(state, { owner, purpose }) {
    const id = owner && cancelOf(state, owner, purpose === 'scale' ? 'surplus' : 'rollout')?.id;
    if (owner === undefined || id === undefined) return undefined;
    return { ...waitOf(owner, { type: 'cancel' }, `operation ${id} stays cancelled`), person: true };
  },
  explain: ({ operations }, waysOut) =>
    operations.flatMap((operation) => {
      const { id, phase, cancelled, endedAt } = operation;
      if (phase !== 'Cancelled' || !isUnfinished(operation)) return [];
      const { actor = automatic, reason, at: since = endedAt } = cancelled ?? {};
      const who = `${actor} cancelled it${reason === undefined ? '' : ` (${reason})`}`;
      const [reasons, next] = [[`${who}; the specification still asks for the rest of the change`], waysOut(operation)];
      return { kind: 'Cancelled', subject: id, what: `operation ${id}`, reasons, person: true, ...defined({ since }), next };
    }),
};
