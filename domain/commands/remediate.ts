import type { RemediationAction } from '../../api/remediation.ts';
import { whyIrreplaceable } from '../network/only-address.ts';
import { keepMachine } from '../steps/take-back.ts';
import { replacementsBefore } from '../remediation/attempts.ts';
import { decideLateStart, decideRemediation, isRemediable, mayRemediate } from '../remediation/decide-remediation.ts';
import { endRemediation, replaceRemediation, expireRestarts } from '../state/record-remediation.ts';
import { lateStarts } from '../remediation/late-starts.ts';
import { expireAlerts } from '../signals/alerts.ts';
import { machinesToRemediate, signalsOf, type SeenSignal } from '../signals/signals.ts';
import { isWellAgain } from '../signals/well-again.ts';
import { startOperation } from '../state/accept-command.ts';
import { type ClusterState, currentOperation } from '../state/cluster-state.ts';
import { isSeenNotReady } from '../state/control-plane-health.ts';
import { isStaying, type Machine, type MachineDeletion } from '../state/machine.ts';
import { automatic, isOpen } from '../state/operation.ts';
import { isSameOwner, machinesOf, findDesired, ownerOf } from '../state/owner.ts';
import { isStepRunning } from '../state/plan-parts.ts';
import {
  lastAction,
  phaseDuring,
  remediationOf,
  remediationsUnderWay,
  runningRemediation,
  type Asked,
  type Remediation,
} from '../state/remediation.ts';
import { touchesOwner } from '../state/scope.ts';
import { operationFor, accept, refuse, type Caller, type Decision } from './command.ts';
import { markToGo, replace } from './replace.ts';

/** Starts or continues the remediation of unhealthy Machines. Returns the same state if there is nothing to do. */
export function beginRemediations(state: ClusterState, now: number): ClusterState {
  const settled = endRemediations(expireAlerts(expireRestarts(state, now), now), now);
  if (!mayRemediate(settled)) return settled;
  const begun = [...machinesToRemediate(settled)].reduce((before, name) => {
    const machine = before.machines.find((each) => each.name === name);
    return machine === undefined || !isRemediable(machine) ? before : remediateUnhealthy(before, machine, now);
  }, settled);
  return lateStarts(begun).reduce((before, late) => replaceLate(before, late, now), begun);
}

function replaceLate(state: ClusterState, late: SeenSignal, now: number): ClusterState {
  const decision = decideLateStart(state, late, now);
  const machine = state.machines.find(({ name }) => name === late.machine);
  if (decision.action !== 'reprovision' || machine === undefined) return state;
  return startAction(state, { machine, action: 'reprovision', signal: late, reasons: decision.reasons }, now);
}

function remediateUnhealthy(state: ClusterState, machine: Machine, now: number): ClusterState {
  const underWay = remediationOf(state, machine.name);
  // Does nothing while a remediation step runs, because that step reports its own result.
  if (underWay !== undefined && underWay.phase !== 'Waiting') return state;
  const decision = decideRemediation(state, machine, now);
  if (decision.action === 'none') return state;
  if (decision.action !== 'wait') return startAction(state, { ...decision, machine, action: decision.action }, now);
  return underWay === undefined ? state : replaceRemediation(state, underWay, { ...underWay, waitsFor: decision.reasons });
}

/** Limits the size of the cluster's state, because a Machine whose replacement is held gets a restart every hour, perhaps for months. */
const keptAttempts = 10;

type Attempt = {
  readonly machine: Machine;
  readonly action: RemediationAction;
  readonly signal: SeenSignal;
  readonly reasons: readonly string[];
  /** The person who asked for the remediation. Undefined: Slipway started it by itself. */
  readonly asked?: Asked;
};

/**
 * Starts a remediation action (restart, reprovision or breakfix) on a Machine, as part of its current remediation or as a new operation.
 */
function startAction(state: ClusterState, { machine, action, signal, reasons, asked }: Attempt, now: number): ClusterState {
  const { name } = machine;
  const { actor, reason: said }: Asked = asked ?? { actor: automatic };
  const reason = [...(said === undefined ? [] : [said]), ...reasons].join('; ').slice(0, 1000);
  const deletion = { actor, at: now, reason, ...(action === 'breakfix' ? { keep: true as const } : {}) };
  const progress: Pick<Remediation, 'phase' | 'asked'> = { phase: phaseDuring(action), ...(actor === automatic ? {} : { asked: true }) };
  const tried = { action, at: now };
  const underWay = remediationOf(state, name);
  if (underWay !== undefined) {
    const { waitsFor: _before, ...rest } = underWay;
    const next = replaceRemediation(state, underWay, { ...rest, ...progress, tried: [...rest.tried, tried].slice(-keptAttempts) });
    return action === 'restart' ? next : markToGo(next, name, deletion);
  }
  const scope = [{ ...ownerOf(machine), machine: name }];
  const begun =
    action === 'restart'
      ? startOperation(state, { verb: 'repair', scope, ...operationFor({ actor, reason }, [reason], now) })
      : beginReplacement(state, name, deletion);
  if (begun === undefined) return state;
  const remediation: Remediation = {
    machine: name,
    owner: ownerOf(machine),
    ...progress,
    operation: begun.operations.at(-1)?.id ?? '',
    signal: signal.signal,
    message: signal.message,
    since: signal.since,
    attempt: replacementsBefore(state, machine, now) + 1,
    tried: [tried],
  };
  return { ...begun, remediations: [...(begun.remediations ?? []), remediation] };
}

/** A user's request to remediate a Machine. `action` is the first action, such as restart; it defaults to the next untried action. */
export type RemediateRequest = Caller & { readonly machine: string; readonly action?: RemediationAction };

/** Remediates one Machine now, even if a limit holds automatic remediations. */
export function remediate(state: ClusterState, request: RemediateRequest, now: number): Decision {
  const { machine: name } = request;
  const machine = state.machines.find((each) => each.name === name);
  if (machine === undefined) return refuse('NotFound', `cluster ${state.identity.name} has no Machine ${name}`);
  const late = lateStarts(state).find((each) => each.machine === name && each.since <= now);
  const wanted = request.action ?? (late === undefined ? undefined : 'reprovision');
  if (!isRemediable(machine) && (late === undefined || wanted !== 'reprovision')) {
    return refuse(
      'Conflict',
      `Machine ${name} is ${machine.phase}: only a Machine that has joined and is not being removed can be remediated`,
    );
  }
  if (!mayRemediate(state)) {
    const busy = state.paused === undefined ? 'being created, recovered or deleted' : 'paused';
    return refuse('Conflict', `cluster ${state.identity.name} is ${busy}, so no Machine can be remediated now`);
  }
  if (isStepRunning(state, machine, ['UpgradeMachine', 'ConfigureMachine'])) {
    return refuse('Conflict', `Machine ${name} is being upgraded: try again when that has ended`);
  }
  const running = runningRemediation(state, name);
  if (running !== undefined) {
    const reasons = [`Machine ${name} is being remediated: ${lastAction(running)}`];
    return accept(state, 'attached', { reasons, message: `Machine ${name} is being remediated already` });
  }
  const decision = decideRemediation(state, machine, now, true);
  if (decision.action === 'wait') return refuse('Conflict', ...decision.reasons);
  const action = wanted ?? (decision.action === 'none' ? 'restart' : decision.action);
  const fixed = action === 'restart' ? undefined : whyIrreplaceable(state.desired, machine);
  if (fixed !== undefined) return refuse('Conflict', fixed);
  const requested = { machine: name, signal: 'Requested', message: 'a person asked for it', since: now };
  const signal = signalsOf(state).find((seen) => seen.machine === name) ?? late ?? requested;
  const next = startAction(state, { machine, action, signal, reasons: [signal.message], asked: request }, now);
  if (next === state) return refuse('Conflict', ...replace(state, request, now).reasons);
  return accept(next, 'started', { reasons: [`${action} of Machine ${name}`] });
}

/**
 * Starts an operation that replaces an unhealthy Machine. Returns undefined if none starts, for example because an operation on the
 * Machine's MachineDeployment is Blocked.
 */
function beginReplacement(
  state: ClusterState,
  machine: string,
  deletion: MachineDeletion & { readonly reason: string },
): ClusterState | undefined {
  const { actor, reason, at } = deletion;
  const decision = replace(state, { machine, actor, reason }, at, [reason]);
  return decision.action === 'accept' && decision.answer.result === 'started' ? markToGo(decision.state, machine, deletion) : undefined;
}

/** Ends remediations whose Machine is healthy again or whose replacement is Running. */
function endRemediations(state: ClusterState, now: number): ClusterState {
  const underWay = remediationsUnderWay(state);
  if (underWay.length === 0) return state;
  const signalled = machinesToRemediate(state);
  return underWay.reduce((before, remediation) => {
    const machine = before.machines.find(({ name }) => name === remediation.machine);
    if (machine === undefined) return endReplacement(before, remediation, now);
    if (remediation.phase === 'Replacing') {
      // The user has aborted the operation, which cancelled the Machine's removal.
      if (isStaying(machine)) return endRemediation(before, remediation, { outcome: 'CalledOff', now });
      // A Machine that recovers while it is being replaced is kept, but only after the step that removes it has stopped.
      const stays = isWellAgain(before, machine.name) && !isStepRunning(before, machine, ['RemoveMachine']);
      return stays ? keepMachine(before, machine.name, now) : before;
    }
    if (currentOperation(before, remediation.operation)?.phase === 'Cancelled') {
      return endRemediation(before, remediation, { outcome: 'CalledOff', now });
    }
    const isReady = before.health?.unseen === undefined && !isSeenNotReady(before.health, machine.name);
    return remediation.phase === 'Waiting' && isReady && !signalled.has(machine.name)
      ? endRemediation(before, remediation, { outcome: 'Recovered', now })
      : before;
  }, state);
}

/**
 * Ends the remediation of a removed Machine once its replacement has a Ready Node. Ending it earlier would let a second control plane be
 * replaced before the first replacement is a voting etcd member.
 */
function endReplacement(state: ClusterState, remediation: Remediation, now: number): ClusterState {
  const { owner, phase, tried } = remediation;
  if (phase !== 'Replacing') return endRemediation(state, remediation, { outcome: 'CalledOff', now });
  const ready = machinesOf(state.machines, owner).filter((machine) => isStaying(machine) && machine.phase === 'Running');
  const missing = (findDesired(state.desired, owner)?.replicas ?? 0) - ready.length;
  const waiting = remediationsUnderWay(state).filter(
    (each) => isSameOwner(each.owner, owner) && !state.machines.some(({ name }) => name === each.machine),
  ).length;
  // Each new Ready Machine completes only one remediation. Several can be waiting at once, because a replacement Machine that fails gets
  // its own remediation.
  const decidedAt = tried.at(-1)?.at ?? now;
  const served = (state.remediations ?? []).filter(
    (each) => isSameOwner(each.owner, owner) && (each.phase === 'Replaced' || each.phase === 'SetAside') && (each.endedAt ?? 0) > decidedAt,
  );
  const successors = ready.filter(({ phaseSince }) => phaseSince > decidedAt).length;
  const isKept =
    lastAction(remediation) === 'breakfix' || state.breakfix?.some(({ machine }) => machine.name === remediation.machine) === true;
  const outcome = isKept ? 'SetAside' : successors > 0 ? 'Replaced' : 'Removed';
  if (missing <= 0 || (waiting > missing && successors > served.length)) return endRemediation(state, remediation, { outcome, now });
  // Calls the remediation off if a user has stopped the operation that would create the replacement Machine.
  const isMade = state.operations.some((operation) => isOpen(operation) && touchesOwner(operation.scope, owner));
  return isMade ? state : endRemediation(state, remediation, { outcome: 'CalledOff', now });
}
