import type { RemediationAction } from '../../api/remediation.ts';
import { keepMachine } from '../progress/take-back.ts';
import { replacementsBefore } from '../remediation/attempts.ts';
import { decideRemediate, type RemediateRequest } from '../remediation/decide-remediate.ts';
import { decideLateStart, decideRemediation, isRemediable, mayRemediate } from '../remediation/decide-remediation.ts';
import { endRemediation, replaceRemediation } from '../remediation/end-remediation.ts';
import { lateStarts } from '../remediation/late-starts.ts';
import { expireAlerts } from '../remediation/record-alerts.ts';
import { machinesToRemediate, type SeenSignal } from '../remediation/signals.ts';
import { isWellAgain } from '../remediation/well-again.ts';
import { startOperation } from '../state/accept-command.ts';
import { currentOperation, type ClusterState } from '../state/cluster-state.ts';
import { isSeenNotReady } from '../state/control-plane-health.ts';
import { isStaying, type Machine } from '../state/machine.ts';
import { automatic, isOpen } from '../state/operation.ts';
import { findDesired, ownerOf, type Owner } from '../state/owner.ts';
import { isStepRunning } from '../state/plan-parts.ts';
import { lastAction, phaseDuring, remediationOf, remediationsUnderWay, type Asked, type Remediation } from '../state/remediation.ts';
import { touchesOwner } from '../state/scope.ts';
import { accept, refuse, type Caller, type Decision } from './command.ts';
import { markToGo, replace } from './replace.ts';

/** Starts or continues the repair of unhealthy Machines. Returns the same state if there is nothing to do. */
export function beginRemediations(state: ClusterState, now: number): ClusterState {
  const settled = endRemediations(expireAlerts(state, now), now);
  if (!mayRemediate(settled)) return settled;
  const repaired = [...machinesToRemediate(settled)].reduce((before, name) => {
    const machine = before.machines.find((each) => each.name === name);
    return machine === undefined || !isRemediable(machine) ? before : remediateUnhealthy(before, machine, now);
  }, settled);
  return lateStarts(repaired).reduce((before, late) => replaceLate(before, late, now), repaired);
}

function replaceLate(state: ClusterState, late: SeenSignal, now: number): ClusterState {
  const decision = decideLateStart(state, late, now);
  const machine = state.machines.find(({ name }) => name === late.machine);
  if (decision.action !== 'reprovision' || machine === undefined) return state;
  return startAction(state, { machine, rung: 'reprovision', signal: late, reasons: decision.reasons }, { actor: automatic }, now);
}

function remediateUnhealthy(state: ClusterState, machine: Machine, now: number): ClusterState {
  const underWay = remediationOf(state, machine.name);
  // The running repair step reports its result itself.
  if (underWay !== undefined && underWay.phase !== 'Waiting') return state;
  const decision = decideRemediation(state, machine, now);
  switch (decision.action) {
    case 'none':
      return state;
    case 'wait':
      return underWay === undefined ? state : replaceRemediation(state, underWay, { ...underWay, waitsFor: decision.reasons });
    case 'restart':
    case 'reprovision':
    case 'breakfix':
      return startAction(
        state,
        { machine, rung: decision.action, signal: decision.signal, reasons: decision.reasons },
        { actor: automatic },
        now,
      );
  }
}

type Attempt = {
  readonly machine: Machine;
  readonly rung: RemediationAction;
  readonly signal: SeenSignal;
  readonly reasons: readonly string[];
};

/** Starts the next repair method for a Machine, as part of its current repair or as a new operation. */
function startAction(
  state: ClusterState,
  { machine, rung, signal, reasons }: Attempt,
  { actor, reason: said }: Asked,
  now: number,
): ClusterState {
  const { name } = machine;
  const tried = { rung, at: now };
  const reason = [...(said === undefined ? [] : [said]), ...reasons].join('; ').slice(0, 1000);
  const underWay = remediationOf(state, name);
  if (underWay !== undefined) {
    const { waitsFor: _before, ...rest } = underWay;
    const next = replaceRemediation(state, underWay, {
      ...rest,
      ...byPerson(actor),
      phase: phaseDuring(rung),
      tried: [...rest.tried, tried],
    });
    return rung === 'restart' ? next : markToGo(next, name, { actor, at: now, reason, ...setAside(rung) });
  }
  const begun =
    rung === 'restart'
      ? beginRestart(state, machine, { actor, reason, now })
      : beginReplacement(state, machine, { actor, reason, now, rung });
  if (begun === undefined) return state;
  const remediation: Remediation = {
    machine: name,
    owner: ownerOf(machine),
    phase: phaseDuring(rung),
    operation: currentOperation({ operations: begun.operations.slice(-1) })?.id ?? '',
    signal: signal.signal,
    message: signal.message,
    since: signal.since,
    attempt: replacementsBefore(state, machine, now) + 1,
    tried: [tried],
    ...byPerson(actor),
  };
  return { ...begun, remediations: [...(begun.remediations ?? []), remediation] };
}

/** Repairs one Machine on a person's request, with the given method or else with the next one that was not tried. */
export function remediate(state: ClusterState, request: RemediateRequest & Caller, now: number): Decision {
  const decision = decideRemediate(state, request, now);
  const { reasons } = decision;
  switch (decision.action) {
    case 'refuse':
      return decision;
    case 'attach':
      return accept(state, 'attached', { reasons, message: `Machine ${request.machine} is being repaired already` });
    case 'remediate': {
      const next = startAction(state, { ...decision, reasons: [decision.signal.message] }, request, now);
      return next === state ? refuse('Conflict', ...replace(state, request, now).reasons) : accept(next, 'started', { reasons });
    }
  }
}

type Begin = { readonly actor: string; readonly reason: string; readonly now: number };

function beginRestart(state: ClusterState, machine: Machine, { actor, reason, now }: Begin): ClusterState {
  const scope = [{ ...ownerOf(machine), machine: machine.name }];
  return startOperation(state, { verb: 'repair', scope, actor, reason, onFailure: 'block', changes: [reason], now });
}

/**
 * Starts the replacement of a Machine. Undefined: a person has to decide about a Blocked operation on its owner first.
 */
function beginReplacement(
  state: ClusterState,
  machine: Machine,
  { actor, reason, now, rung }: Begin & { readonly rung: RemediationAction },
): ClusterState | undefined {
  const decision = replace(state, { machine: machine.name, actor, reason }, now, [reason]);
  if (decision.action === 'refuse' || decision.answer.result !== 'started') return undefined;
  return rung === 'breakfix' ? markToGo(decision.state, machine.name, { actor, at: now, reason, ...setAside(rung) }) : decision.state;
}

function byPerson(actor: string): { readonly asked?: true } {
  return actor === automatic ? {} : { asked: true };
}

function setAside(rung: RemediationAction): { readonly keep?: true } {
  return rung === 'breakfix' ? { keep: true } : {};
}

/** Ends repairs whose Machine is healthy again or whose replacement is Running. */
function endRemediations(state: ClusterState, now: number): ClusterState {
  const underWay = remediationsUnderWay(state);
  if (underWay.length === 0) return state;
  const signalled = machinesToRemediate(state);
  return underWay.reduce((before, remediation) => {
    const machine = before.machines.find(({ name }) => name === remediation.machine);
    if (machine === undefined) return endReplacement(before, remediation, now);
    if (remediation.phase === 'Replacing') {
      // A person has aborted the operation, which took the removal back.
      if (isStaying(machine)) return endRemediation(before, remediation, { outcome: 'CalledOff', now });
      // A running removal has to stop first: see stepsToStop.
      const stays = isWellAgain(before, machine.name) && !isStepRunning(before, machine, ['RemoveMachine']);
      return stays ? keepMachine(before, machine.name, now) : before;
    }
    const isReady = before.health?.unseen === undefined && !isSeenNotReady(before.health, machine.name);
    return remediation.phase === 'Waiting' && isReady && !signalled.has(machine.name)
      ? endRemediation(before, remediation, { outcome: 'Recovered', now })
      : before;
  }, state);
}

/**
 * Ends the repair of a removed Machine when its owner has a replacement with a Ready Node. Until then the repair counts
 * as under way, so that a second control plane is not replaced before the first replacement votes.
 */
function endReplacement(state: ClusterState, remediation: Remediation, now: number): ClusterState {
  const { owner, phase, tried } = remediation;
  if (phase !== 'Replacing') return endRemediation(state, remediation, { outcome: 'CalledOff', now });
  const isOwn = (other: Owner): boolean => other.role === owner.role && other.name === owner.name;
  const ready = state.machines.filter((machine) => isOwn(ownerOf(machine)) && isStaying(machine) && machine.phase === 'Running');
  const missing = (findDesired(state.desired, owner)?.replicas ?? 0) - ready.length;
  const waiting = remediationsUnderWay(state).filter(
    (each) => isOwn(each.owner) && !state.machines.some(({ name }) => name === each.machine),
  ).length;
  // A replacement that fails adds a remediation too, so each one that ends needs a Node that has become Ready for it.
  const decidedAt = tried.at(-1)?.at ?? now;
  const served = (state.remediations ?? []).filter(
    (each) => isOwn(each.owner) && (each.phase === 'Replaced' || each.phase === 'SetAside') && (each.endedAt ?? 0) > decidedAt,
  );
  const successors = ready.filter(({ phaseSince }) => phaseSince > decidedAt).length;
  const outcome = lastAction(remediation) === 'breakfix' ? 'SetAside' : successors > 0 ? 'Replaced' : 'Removed';
  if (missing <= 0 || (waiting > missing && successors > served.length)) return endRemediation(state, remediation, { outcome, now });
  // Without an open operation on the owner nothing creates the replacement, because a person has stopped it.
  const isMade = state.operations.some((operation) => isOpen(operation) && touchesOwner(operation.scope, owner));
  return isMade ? state : endRemediation(state, remediation, { outcome: 'CalledOff', now });
}
