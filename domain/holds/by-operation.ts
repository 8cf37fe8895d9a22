import { type HoldRule, waitOf, explainRecorded } from './hold.ts';
import { followsSpecification, hasRank, hasStage } from '../state/operation-kinds.ts';
import { hostUpdates } from '../steps/step-kinds.ts';
import { operationOfOwner, operationOfStep, runningStepsOf } from '../state/operations-of.ts';
import { runningSteps, controlPlaneWait, isStepRunning } from '../state/plan-parts.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Wait } from '../state/wait.ts';
import { beforePatch, openPatch } from '../state/patch.ts';
import { isRecovering } from '../state/recovery.ts';
import { progressMs } from './explained-wait.ts';
import { controlPlanesOf } from '../state/machine.ts';
import { nextRestartAt } from '../state/lost-machines.ts';

/** A host's update, or an uncordon before a removal, would work on the same Node. */
export const otherStep: HoldRule = {
  wait(state, { step: { kind, machine } = {} }) {
    const other = runningSteps(state).find(
      (step) => step.machine === machine && (hostUpdates.includes(step.kind) || (step.kind === 'UncordonNode' && kind === 'RemoveMachine')),
    );
    return other?.machine === undefined ? undefined : { subject: other.machine, reasons: [`${other.id} ends first`] };
  },
};

export const otherOperation: HoldRule = {
  wait(state, { owner, step, operation }) {
    if (hasStage(operation, 'host patches')) return goesFirst(state, beforePatch(state)?.id);
    if (operation === undefined || owner === undefined || !followsSpecification(operation)) return undefined;
    const { id = '', phase } = (step === undefined ? operationOfOwner(state, owner) : operationOfStep(state, step)) ?? {};
    const reason = phase === 'Running' ? `${id} is changing it` : `it belongs to ${id}, which is ${phase}`;
    return id === operation.id ? undefined : waitOf(owner, { type: 'operation', id }, reason);
  },
  explain(state) {
    const [patch, other] = [openPatch(state), beforePatch(state)];
    if (patch?.phase !== 'Running' || other === undefined || runningStepsOf(state, patch).length > 0) return [];
    const next = [`slipway cancel ${patch.id}   (patches no more hosts)`];
    const reasons = [`operation ${other.id} has to end first`];
    return [{ kind: 'HeldUp', subject: patch.id, what: `operation ${patch.id}`, reasons, next }];
  },
};

/** A renewal or a defragmentation interrupts API servers or etcd's members. */
export const maintenance: HoldRule = {
  wait: (state, { operation, maintaining }) => (maintaining === operation?.id ? undefined : goesFirst(state, maintaining)),
};

export function goesFirst({ identity }: ClusterState, id: string | undefined): Wait | undefined {
  return id === undefined ? undefined : { subject: identity.name, reasons: [`${id} goes first`], cause: { type: 'operation', id } };
}

/** A recovery goes on, because it makes a new etcd. */
export const lostQuorum: HoldRule = {
  wait(state, { operation }) {
    const lost = state.health?.quorumLost;
    if (lost === undefined || operation === undefined || hasRank(operation, 'recovery') || isRecovering(state)) return undefined;
    return controlPlaneWait(state, { reasons: [`${lost.message}; no step starts until it is back`] });
  },
};

/** The planner counts on the Machines that will get the hosts, so their whole operation waits. */
export const missingHost: HoldRule = {
  wait: (state, { operation, hostless }) =>
    hostless?.find(
      ({ subject: name, role = 'worker' }) =>
        state.allocation === undefined || operationOfOwner(state, { role, name })?.id === operation?.id,
    ),
  explain: (state) =>
    explainRecorded(state, 'host', ({ since }, { role }) => ({
      waitsFor: 'a host',
      next: ['slipway host list   (the operation continues by itself once it has a host)'],
      ...(role === 'control-plane' && { tellAt: since + progressMs }),
    })),
};

export const failedRestart: HoldRule = {
  wait: (state, { step }) => restartWaits(state).find(({ subject }) => subject === step?.machine),
  explain: (state) =>
    restartWaits(state).map((wait) => ({
      ...wait,
      kind: 'HeldUp',
      what: `another restart of Machine ${wait.subject}`,
      next: [`slipway describe machine ${wait.subject}   (shows its conditions)`],
    })),
};

function restartWaits(state: ClusterState): readonly Wait[] {
  return controlPlanesOf(state.machines).flatMap((machine) => {
    const until = isStepRunning(state, machine, ['RestartMachine']) ? undefined : nextRestartAt(state, machine);
    return until === undefined ? [] : { subject: machine.name, reasons: ['its last restart has not helped'], until };
  });
}
