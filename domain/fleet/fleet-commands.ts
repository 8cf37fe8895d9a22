import { defined } from '../../api/defined.ts';
import type { DesiredFleet } from '../../api/fleet.ts';
import { refuse, type Caller, type Refusal } from '../commands/command.ts';
import {
  awaitsApproval,
  currentWave,
  inPhase,
  isChanged,
  mapMembers,
  membersOf,
  toBeSaved,
  withEvent,
  type FleetOptions,
  type FleetState,
  type FleetWave,
  isDue,
  newestChange,
} from './fleet-state.ts';
import { mergeMember, type AppliedMember } from './merge-member.ts';

export type ApplyFleetRequest = FleetOptions & { readonly fleet: DesiredFleet; readonly members: readonly AppliedMember[] };

export type FleetDecision = { readonly action: 'accept'; readonly state: FleetState; readonly reasons: readonly string[] } | Refusal;

type Person = Pick<Caller, 'actor' | 'reason'>;

/** Replaces the fleet's manifests. What is under way goes on, a person's pause or cancel stays, and so does a stop without a remedy. */
function apply(before: FleetState | undefined, { fleet, members, ...options }: ApplyFleetRequest, now: number): FleetDecision {
  const old = new Map((before === undefined ? [] : membersOf(before)).map((member) => [member.identity.name, member]));
  const isBusy = before !== undefined && currentWave(before) !== undefined;
  if (isBusy && !members.some(({ identity }) => old.has(identity.name))) {
    return refuse('Conflict', `fleet ${fleet.name} is still changing other clusters; give these a Fleet with a name of its own`);
  }
  const merged = new Map(members.map((member) => [member.identity.name, mergeMember(old.get(member.identity.name), member, now)]));
  const waves = fleet.waves.map(({ clusters, ...wave }) => ({ ...wave, members: clusters.flatMap((name) => merged.get(name) ?? []) }));
  const { history = [], version = 0, hold, since = now, told, watchedSince } = before ?? {};
  const isRepeated = isBusy && members.every((member) => old.get(member.identity.name)?.manifest === member.manifest);
  const state: FleetState = {
    name: fleet.name,
    options: { ...(isRepeated && defined({ outsideWindow: before.options.outsideWindow })), ...options, askedAt: now },
    waves: reopen(withDropped(waves, before?.waves ?? []), now),
    since: before !== undefined && isBusy && !hasFailed(before) ? since : now,
    ...defined({ hold, told, watchedSince }),
    history,
    version,
  };
  const count = membersOf(state).filter((member) => isDue(member) && isChanged(member)).length;
  const stopped = hasFailed(state) ? `; it stays stopped until slipway resume fleet ${fleet.name}` : '';
  const held = hold === undefined ? stopped : `; it stays ${hold.phase.toLowerCase()} by ${hold.actor}`;
  return said(state, `applied: ${count} of ${members.length} clusters are to be changed${held}`, options, now);
}

/** Keeps the clusters that an apply leaves out in the middle of their wave, so that a missing file ends no soak and no stop. */
function withDropped(waves: readonly FleetWave[], before: readonly FleetWave[]): readonly FleetWave[] {
  const named = new Set(membersOf({ waves }).map(({ identity }) => identity.name));
  return before.reduceRight((all, wave) => {
    const dropped = wave.members
      .filter(({ identity, phase }) => !named.has(identity.name) && phase !== 'Done' && phase !== 'Pending')
      .map(({ isOvertaken: _overtaken, ...member }) => ({ ...member, isDropped: true as const }));
    if (dropped.length === 0) return all;
    return all.some(({ name }) => name === wave.name)
      ? all.map((each) => (each.name === wave.name ? { ...each, members: [...each.members, ...dropped] } : each))
      : [{ ...wave, members: dropped }, ...all];
  }, waves);
}

/** Has all waves up to the last one with work checked, so that no apply gets past an unhealthy cluster of an earlier wave. */
function reopen(waves: readonly FleetWave[], now: number): readonly FleetWave[] {
  const last = waves.findLastIndex(({ members }) => members.some(({ phase }) => phase !== 'Done'));
  return waves.map((wave, index) => ({
    ...wave,
    members: wave.members.map((member) => (index <= last && member.phase === 'Done' ? inPhase(member, 'Checking', now) : member)),
  }));
}

function pause(state: FleetState, person: Person, now: number): FleetDecision {
  const { name, hold } = state;
  if (hold !== undefined) return { action: 'accept', state, reasons: [`fleet ${name} is ${hold.phase.toLowerCase()} already`] };
  return said({ ...state, hold: { phase: 'Paused', ...person, at: now } }, 'paused: no further cluster begins', person, now);
}

function cancel(state: FleetState, person: Person, now: number): FleetDecision {
  const { name, hold } = state;
  if (currentWave(state) === undefined) return refuse('Conflict', `fleet ${name} has nothing to cancel; "pause" holds later changes`);
  if (hold?.phase === 'Cancelled') return { action: 'accept', state, reasons: [`fleet ${name} is cancelled already`] };
  const message = 'cancelled: its operations are cancelled too, and no further cluster begins';
  return said({ ...state, hold: { phase: 'Cancelled', ...person, at: now } }, message, person, now);
}

/** Ends a pause, a cancel or a stop. Stopped operations are continued, and the current wave soaks anew. */
function resume(state: FleetState, person: Person, now: number): FleetDecision {
  const { hold, told: _told, ...rest } = state;
  if (hold === undefined && !hasFailed(state)) return { action: 'accept', state, reasons: [`fleet ${state.name} is not stopped`] };
  if (hold?.phase === 'Cancelled' && membersOf(state).some(({ phase, operation }) => phase === 'Changing' && operation !== undefined)) {
    return refuse('Conflict', `operations of fleet ${state.name} are still being cancelled; try again when they have ended`);
  }
  const waves = state.waves.map((wave) => ({ ...wave, members: wave.members.filter(({ isDropped }) => isDropped !== true) }));
  const resumed = mapMembers({ ...rest, waves, since: now }, (member) => {
    const { hasStopped, isOvertaken, needsApply: _needed, ...others } = member;
    const { phase, specification } = member;
    // `specification` is set once the cluster has accepted the change, while `operation` may be left from an earlier change.
    const isUnsent = phase === 'Failed' && (specification === undefined || isOvertaken === true);
    if (newestChange(member) !== undefined && (hasStopped === true || isUnsent)) {
      return inPhase({ ...others, goesFirst: true, mayResume: true }, 'Pending', now);
    }
    return phase === 'Failed' || phase === 'Healthy' || phase === 'Checking' ? inPhase(others, 'Checking', now) : member;
  });
  return said(resumed, 'resumed', person, now);
}

/** Approves the wave that waits. `wave` guards against approving another one than the person has seen. */
function approve(state: FleetState, { wave: named, ...person }: Person & { readonly wave: string }, now: number): FleetDecision {
  const waiting = currentWave(state);
  if (waiting === undefined || !awaitsApproval(waiting)) return refuse('Conflict', `no wave of fleet ${state.name} waits for approval`);
  if (waiting.name !== named) return refuse('Conflict', `wave ${waiting.name} waits for approval, not ${named}`);
  const approved = mapMembers(state, (member, wave) => (wave === waiting ? { ...member, isApproved: true } : member));
  return said(approved, `approved for wave ${named}`, person, now);
}

export function hasFailed(state: FleetState): boolean {
  return membersOf(state).some(({ phase }) => phase === 'Failed');
}

function said(state: FleetState, message: string, { actor, reason }: Person, at: number): FleetDecision {
  const told = withEvent(state, { at, message, actor, ...defined({ reason }) });
  return { action: 'accept', state: toBeSaved(told), reasons: [`fleet ${state.name} is ${message}`] };
}

const ofExisting =
  <Request>(command: (state: FleetState, request: Request, now: number) => FleetDecision) =>
  (state: FleetState | undefined, request: Request, now: number): FleetDecision =>
    state === undefined ? refuse('NotFound', 'there is no such fleet') : command(state, request, now);

/** All commands of a fleet. The keys are the names of the fleet workflow's updates. */
const table = { apply, pause: ofExisting(pause), resume: ofExisting(resume), cancel: ofExisting(cancel), approve: ofExisting(approve) };

export type FleetCommand = keyof typeof table;
export type FleetRequests = { readonly [Name in FleetCommand]: Parameters<(typeof table)[Name]>[1] };

export const fleetCommands: {
  readonly [Name in FleetCommand]: (state: FleetState | undefined, request: FleetRequests[Name], now: number) => FleetDecision;
} = table;
