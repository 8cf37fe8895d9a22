import type { MirrorEvent } from './mirror-object.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { type ExplainedWait, explainWait } from '../holds/explained-wait.ts';
import { describeOwner, kindOf, ownersIn } from '../state/owner.ts';
import { findWaits } from '../status/waits.ts';
import { heldMachines } from '../state/wait.ts';
import { remediationsUnderWay } from '../state/remediation.ts';
import { signalsOf } from '../signals/signals.ts';
import { stepKinds } from '../steps/step-kinds.ts';

/** Leaves out the error of a Blocked operation, because it may hold what the manifest's commands have printed. */
export function describeWaitInCluster(wait: ExplainedWait): string {
  return `${wait.what} waits: ${wait.kind === 'Blocked' ? 'a step has failed; slipway describe cluster says why' : explainWait(wait).join('; ')}`;
}

/** Milliseconds for which an ended step is still told. A step may begin and end between two looks. */
const recentMs = 60_000;

/** Returns the steps on Machines, the waits and the remediations of a cluster. */
export function findEvents(state: ClusterState, now: number): readonly MirrorEvent[] {
  const ofSteps = state.steps.flatMap(({ kind, machine, operation, generation, reasons, longWait, endedAt = now }) => {
    if (machine === undefined || endedAt < now - recentMs) return [];
    const message = `${stepKinds[kind].shown.plan}, in operation ${operation}: ${reasons.join('; ')}`;
    return [
      { ...onMachine(machine, kind, [operation, generation], message), type: 'Normal' as const },
      ...(longWait === undefined ? [] : [onMachine(machine, 'Waiting', [longWait.since], longWait.reasons.join('; '))]),
    ];
  });
  const ofHeld = (state.holdUps ?? []).flatMap((wait) =>
    heldMachines(wait).map((name) => onMachine(name, 'HeldUp', [wait.since], explainWait(wait).join('; '))),
  );
  const ofSignals = signalsOf(state).map(({ machine, signal, since, message }) =>
    onMachine(machine, 'Unhealthy', [signal, since], message),
  );
  const ofRemediations = remediationsUnderWay(state).flatMap(({ machine, tried, message }) =>
    tried.map(({ action, at }) => onMachine(machine, 'Remediating', [at], `${action}: ${message}`)),
  );
  const ofWaits = findWaits({ state }, now).map((wait): MirrorEvent => {
    const owner = ownersIn(state.desired).find((each) => describeOwner(each) === wait.subject);
    const about =
      owner === undefined ? { kind: 'Cluster' as const, name: state.identity.name } : { kind: kindOf(owner.role), name: owner.name };
    return {
      ...about,
      key: [wait.subject, wait.since].join(),
      type: wait.person ? 'Warning' : 'Normal',
      reason: wait.kind,
      message: describeWaitInCluster(wait),
    };
  });
  return [...ofSteps, ...ofHeld, ...ofSignals, ...ofRemediations, ...ofWaits];
}

function onMachine(name: string, reason: string, key: readonly (string | number)[], message: string): MirrorEvent {
  return { kind: 'Machine', name, key: key.join(), type: 'Warning', reason, message };
}
