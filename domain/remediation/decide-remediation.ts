import { abilitiesOf } from '../../api/provider-abilities.ts';
import { REMEDIATION_ACTIONS, type RemediationAction } from '../../api/remediation.ts';
import { isHeldBack } from '../state/machine-annotations.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { hasJoined, isStaying, type Machine } from '../state/machine.ts';
import { operationKind } from '../state/operation-kinds.ts';
import { unfinishedOperations } from '../state/operations-of.ts';
import { ownerOf } from '../state/owner.ts';
import { isRecovering } from '../state/recovery.ts';
import { remediationOf, runningRemediation, type Remediation } from '../state/remediation.ts';
import { lookedAgainMs } from '../state/watched-time.ts';
import { findRemediationWait, type RemediationWait } from './remediation-wait.ts';
import { lateStarts } from './late-starts.ts';
import { alertExpiries } from '../signals/alerts.ts';
import { isOfNode, rulesOf } from '../signals/rules.ts';
import { machinesToRemediate, signalsOf, type SeenSignal } from '../signals/signals.ts';
import { isJustReinstalled } from '../steps/host-fate.ts';
import { nextRestartAt } from '../state/lost-machines.ts';

export type RemediationDecision =
  /** The Machine has no health signals, or none that a rule acts on. */
  | { readonly action: 'none'; readonly reasons: readonly string[] }
  | ({ readonly action: 'wait' } & RemediationWait)
  | { readonly action: RemediationAction; readonly signal: SeenSignal; readonly reasons: readonly string[] };

/** Delay before a Machine is remediated after a remediation, upgrade, patch or renewal, because outdated health signals may still arrive. */
const settleMs = 45_000;
/**
 * How long a restarted Machine's Node must be unhealthy again before the Machine is replaced. This leaves time for two more health checks,
 * because the Node may still recover and a replacement cannot be undone.
 */
const surelyMs = 60_000;
/** If a Machine fails again within this time after a restart, it is replaced and not restarted again. */
const againMs = 60 * 60_000;

/**
 * Chooses the mildest remediation for an unhealthy Machine (restart before replacement) that the rules allow and that has not failed yet.
 * @param asked true if a user requested the remediation; it then ignores timeouts and limits on unhealthy Machines
 */
export function decideRemediation(
  state: ClusterState,
  machine: Machine,
  now: number,
  asked = remediationOf(state, machine.name)?.asked === true,
): RemediationDecision {
  const rules = rulesOf(state.desired, ownerOf(machine));
  const own = (state.remediations ?? []).filter((remediation) => remediation.machine === machine.name);
  const restart = lastRestart(own, now);
  // A rule's delay counts from the end of an upgrade, patch or renewal, because these take the Machine's services down themselves.
  const workEndedAt = Math.max(
    ...[machine.upgradedAt, machine.configuredAt, machine.patchEndedAt, machine.renewedAt].filter((at) => at !== undefined),
  );
  const found = signalsOf(state).flatMap((signal): readonly Due[] => {
    const rule = signal.machine === machine.name ? rules.get(signal.signal) : undefined;
    if (rule === undefined || rule.action === 'ignore') return [];
    const { since, confirmedAt } = countFrom(signal, state);
    const due = {
      signal,
      since,
      action: rule.action,
      dueAt: Math.max(confirmedAt, Math.max(since, workEndedAt) + rule.afterSeconds * 1000),
    };
    return [rule.action === 'restart' && restart !== undefined ? afterRestart(due, restart, machine) : due];
  });
  if (found.length === 0) return { action: 'none', reasons: ['no signal shows that the Machine is unhealthy'] };
  const held = findOwnHold(state, machine, asked);
  if (held !== undefined) return { action: 'wait', ...held };
  const settledAt = Math.max(own.at(-1)?.endedAt ?? workEndedAt, workEndedAt) + settleMs;
  const dueAt = Math.max(settledAt, Math.min(...found.map((each) => each.dueAt)));
  if (dueAt > now && !asked) {
    return {
      action: 'wait',
      reasons: found.map(({ signal }) => signal.message),
      waitsFor: "the rule's delay to pass, because many problems end by themselves",
      until: dueAt,
    };
  }
  const [first] = found
    .filter((each) => asked || each.dueAt <= now)
    .toSorted((a, b) => REMEDIATION_ACTIONS.indexOf(b.action) - REMEDIATION_ACTIONS.indexOf(a.action));
  if (first === undefined) return { action: 'none', reasons: ['nothing is due'] };
  const { signal } = first;
  const isAgain = first.action === 'reprovision' && isJustReinstalled(machine, now);
  const action = isAgain ? 'breakfix' : first.action;
  const hold = findRemediationWait(state, { machine, signal: signal.signal, action, asked }, now);
  const reasons = [signal.message, ...(first.restart === undefined ? [] : [describeRestart(first.restart)])];
  if (isAgain) reasons.push('its host was installed anew less than a day ago');
  if (hold === undefined) return { action, signal, reasons };
  // Starts a Machine that has stopped again after a restart, because its replacement has to wait and another start does no harm.
  const isOffAgain = signal.signal === 'MachineStopped' && first.restart !== undefined && first.restart.notHelped === undefined;
  return isOffAgain ? { action: 'restart', signal, reasons } : { action: 'wait', ...hold };
}

/** Time in which Alertmanager sends again what it could not deliver, such as the end of an alert. */
const resentMs = 2 * 60_000;

/**
 * Returns from when a signal's delay counts, and when the signal can be trusted. A signal from before a gap in watching may have ended
 * since, so its delay restarts, and its source gets time to withdraw it.
 */
function countFrom({ since, heardAt }: SeenSignal, { watchedSince = 0 }: ClusterState) {
  if ((heardAt ?? since) >= watchedSince) return { since, confirmedAt: since };
  return { since: watchedSince, confirmedAt: watchedSince + (heardAt === undefined ? lookedAgainMs : resentMs) };
}

/**
 * The remediation action that a health signal calls for, and its earliest start. `since` is when its delay began, and `restart` is the
 * Machine's last restart.
 */
type Due = {
  readonly signal: SeenSignal;
  readonly since: number;
  readonly action: RemediationAction;
  readonly dueAt: number;
  readonly restart?: Restart;
};
type Restart = Remediation['tried'][number];

/**
 * Escalates to a replacement if a recently restarted Machine is unhealthy again. A Node condition must first persist for a while. An SSH
 * host always gets time to boot, because its administrator may have rebooted it.
 */
function afterRestart(due: Due, restart: Restart, { infrastructure }: Machine): Due {
  const mayReturn = restart.notHelped === undefined && isOfNode(due.signal.signal);
  const { bootMs: patienceMs = mayReturn ? surelyMs : 0 } = abilitiesOf(infrastructure);
  return { ...due, action: 'reprovision', restart, dueAt: Math.max(due.dueAt, due.since + patienceMs) };
}

/** Decides whether to replace a Machine whose Node has not appeared within nodeStartupTimeout. */
export function decideLateStart(state: ClusterState, late: SeenSignal, now: number): RemediationDecision {
  const machine = state.machines.find(({ name }) => name === late.machine);
  if (machine === undefined || remediationOf(state, machine.name) !== undefined) {
    return { action: 'none', reasons: ['it is being replaced'] };
  }
  const held = findOwnHold(state, machine);
  if (held !== undefined) return { action: 'wait', ...held };
  if (late.since > now) {
    return { action: 'wait', reasons: ['it is starting'], waitsFor: `Machine ${machine.name} to become a Node`, until: late.since };
  }
  const hold = findRemediationWait(state, { machine, signal: late.signal, action: 'reprovision', asked: false }, now);
  return hold === undefined ? { action: 'reprovision', signal: late, reasons: [late.message] } : { action: 'wait', ...hold };
}

/**
 * Returns why this Machine is not remediated, if a person has decided so: in the manifest, with an annotation, or by
 * stopping its remediation. A person who has `asked` for it overrides an earlier cancel.
 */
export function findOwnHold(state: ClusterState, machine: Machine, asked = false): RemediationWait | undefined {
  if (state.desired.remediation?.off === true) {
    return { reasons: ['the manifest turns remediation off'], waitsFor: 'a manifest that turns remediation on', person: true };
  }
  if (isHeldBack(state, machine)) {
    return {
      reasons: [`Machine ${machine.name} has an annotation that skips remediation`],
      waitsFor: `a person to remove the annotation from Machine ${machine.name}`,
      person: true,
    };
  }
  const own = unfinishedOperations(state).find(
    ({ scope, phase }) => phase !== 'Running' && scope?.some((part) => part.machine === machine.name),
  );
  if (own === undefined || (asked && own.phase === 'Cancelled')) return undefined;
  const advice = own.phase === 'Blocked' ? `: slipway resume operation ${own.id} --retry continues it` : '';
  return {
    reasons: [`operation ${own.id} is ${own.phase}${advice}`],
    waitsFor: `a person to decide about operation ${own.id}`,
    person: true,
  };
}

/** Returns the Machine's last restart if it is recent enough that a new failure calls for a replacement instead. */
function lastRestart(own: readonly Remediation[], now: number): Restart | undefined {
  return own.flatMap(({ tried }) => tried.filter(({ action, endedAt = 0 }) => action === 'restart' && endedAt > now - againMs)).at(-1);
}

function describeRestart({ notHelped }: Restart): string {
  return notHelped === undefined ? 'it was restarted less than an hour ago' : `a restart has not helped: ${notHelped}`;
}

/**
 * Returns the next time (epoch milliseconds) at which an alert expires or a remediation's wait ends. The cluster workflow sets a timer for
 * it, because no event reports either. Undefined: there is no such time.
 */
export function nextRemediation(state: ClusterState, now: number): number | undefined {
  const restarts = state.machines.flatMap((machine) => nextRestartAt(state, machine) ?? []).filter((at) => at > now);
  const times = [...alertExpiries(state, now), ...holdEnds(state, now), ...restarts];
  return times.length === 0 ? undefined : Math.min(...times);
}

function holdEnds(state: ClusterState, now: number): readonly number[] {
  return decideAll(state, lateStarts(state), now).flatMap((decision) => (decision.action === 'wait' ? (decision.until ?? []) : []));
}

/** True if a Machine has a health signal that leads to a remediation unless it ends in time. */
export function isRemediationAhead(state: ClusterState, now: number): boolean {
  return decideAll(state, [], now).some((decision) =>
    decision.action === 'wait' ? decision.until !== undefined : decision.action !== 'none',
  );
}

function decideAll(state: ClusterState, late: readonly SeenSignal[], now: number): readonly RemediationDecision[] {
  const names = machinesToRemediate(state);
  if ((names.size === 0 && late.length === 0) || !mayRemediate(state)) return [];
  const waiting = state.machines.filter((machine) => names.has(machine.name) && isStaying(machine));
  return [...waiting.map((machine) => decideRemediation(state, machine, now)), ...late.map((each) => decideLateStart(state, each, now))];
}

/**
 * True if Slipway may remediate Machines of this cluster. It may not while the cluster is created, deleted, recovered or
 * paused.
 */
export function mayRemediate(state: ClusterState): boolean {
  if (state.phase !== 'Provisioned' || state.paused !== undefined || isRecovering(state)) return false;
  return !unfinishedOperations(state).some((operation) => operation.phase === 'Running' && operationKind(operation).scope === 'cluster');
}

/** True if Slipway will not remediate this unhealthy Machine until a person acts. */
export function needsPerson(state: ClusterState, name: string, now: number): boolean {
  if (state.paused !== undefined) return true;
  const machine = state.machines.find((each) => each.name === name);
  if (machine === undefined || runningRemediation(state, name) !== undefined) return false;
  const decision = decideRemediation(state, machine, now);
  return decision.action === 'wait' && decision.person === true;
}

/** True if the Machine can be remediated: it has joined and is not to be removed. */
export function isRemediable(machine: Machine): boolean {
  return hasJoined(machine) && isStaying(machine);
}
