import { defined } from '../../api/defined.ts';
import { lookedAgainMs } from '../state/watched-time.ts';
import type { Notice } from '../state/notice.ts';
import type { ClusterIdentity } from '../state/identity.ts';
import {
  awaitsApproval,
  currentWave,
  isChanged,
  mapMembers,
  membersOf,
  toBeSaved,
  withEvent,
  type FleetState,
  type Member,
  type MemberProgress,
  inPhase,
  isDue,
  newestChange,
  soakEnd,
} from './fleet-state.ts';
import { nextForFleet } from './view-fleet.ts';

/** News about one cluster of a fleet. */
export type MemberReport = MemberProgress &
  Pick<Member, 'operation' | 'hasStopped' | 'needsApply' | 'specification'> & { readonly name: string };

/** News about clusters, or the start of a gap in watching them. Has neither if they are all healthy at `soakEnd`. */
export type WatchResult = { readonly reports: readonly MemberReport[]; readonly unwatchedSince?: number };

export function recordReport(state: FleetState, { name, ...report }: MemberReport): FleetState {
  const before = membersOf(state).find(({ identity }) => identity.name === name);
  if (before === undefined) return state;
  const { deadline: _deadline, mayResume, isSending: _sent, hasStopped, isOvertaken, ...kept } = before;
  const reported = { ...kept, ...(report.phase === 'Changing' && before.phase === 'Changing' && defined({ hasStopped })), ...report };
  const after = isOvertaken === true && report.operation === undefined ? stillDue(reported) : reported;
  const recorded = mapMembers(state, (member) => (member === before ? after : member));
  const message = describeNews(before, after);
  const told = message === undefined ? recorded : withEvent(recorded, { at: report.since, message: `cluster ${name} ${message}` });
  const wave = currentWave(told);
  const beginsSoak = after.phase === 'Healthy' && wave !== undefined && wave.soakMs > 0 && soakEnd(wave) !== undefined;
  // No later look could find out when a soak began or broke off, or that a person's resume was used.
  return after.phase === 'Failed' || before.phase === 'Healthy' || beginsSoak || mayResume === true ? toBeSaved(told) : told;
}

export function recordSending(state: FleetState, members: readonly Member[]): FleetState {
  const names = new Set(members.map(({ identity }) => identity.name));
  return mapMembers(state, (member) => (names.has(member.identity.name) ? { ...member, isSending: true } : member));
}

/**
 * Takes the time from `from` to now, in which the clusters were not watched, out of soaks and deadlines. What is left of a soak lasts until
 * the health watch has looked again.
 */
export function recordGap(state: FleetState, from: number, now: number): FleetState {
  const shifted = mapMembers({ ...state, watchedSince: now }, (member, { soakMs }) => {
    const { phase, since, deadline } = member;
    const gapMs = now - Math.max(from, since);
    if (phase === 'Healthy') return { ...member, since: Math.max(since + gapMs, now - Math.max(0, soakMs - lookedAgainMs)) };
    return deadline === undefined ? member : { ...member, deadline: deadline + gapMs };
  });
  const message = `Slipway did not watch the clusters for ${Math.round((now - from) / 1000)} s, which do not count`;
  return toBeSaved(withEvent(shifted, { at: now, message }));
}

/**
 * Records a cluster's answer to the change with this hash. If an apply has replaced or removed that change meanwhile, its operation is
 * still watched.
 */
export function recordSent(state: FleetState, hash: string, report: MemberReport): FleetState {
  const { name, specification, operation, since } = report;
  const member = membersOf(state).find(({ identity }) => identity.name === name);
  const change = member && newestChange(member);
  if (change?.hash === hash) return recordReport(state, report);
  if (member === undefined) return state;
  const { isSending: _sent, ...rest } = member;
  if (operation === undefined) return mapMembers(state, (each) => (each === member ? rest : each));
  const due = change && {
    change: { ...change, ...defined({ seenSpecification: specification }) },
    isOvertaken: true as const,
  };
  return mapMembers(state, (each) => (each === member ? inPhase({ ...rest, ...due, operation }, 'Changing', since) : each));
}

/** Keeps the unsent change of a cluster whose earlier operation has news. */
function stillDue(member: Member): Member {
  if (member.phase === 'Changing' || member.phase === 'Failed') return { ...member, isOvertaken: true };
  return inPhase({ ...member, goesFirst: true }, 'Pending', member.since);
}

function describeNews(before: Member, after: Member): string | undefined {
  const { phase, operation, reasons } = after;
  if (phase === 'Failed') return `has failed: ${reasons.join('; ')}`;
  if (phase === 'Checking') return `is not healthy: ${reasons.join('; ')}`;
  if (phase === 'Healthy') return isChanged(after) || before.reasons.length > 0 ? 'is healthy' : undefined;
  if (isDue(before) && !isDue(after)) return isChanged(after) ? `begins operation ${operation}` : undefined;
  return reasons.length === 0 ? undefined : `waits: ${reasons.join('; ')}`;
}

/** Ends the current wave. Its manifests are no longer needed. */
export function passWave(state: FleetState, now: number): FleetState {
  const { told: _told, ...rest } = state;
  const done = currentWave(state);
  const members = (done?.members ?? [])
    .filter(({ isDropped }) => isDropped !== true)
    .map(({ identity, operation, manifest, specification }): Member => ({
      identity,
      phase: 'Done',
      since: now,
      reasons: [],
      ...defined({ operation, manifest, specification }),
    }));
  const passed = { ...rest, waves: rest.waves.map((wave) => (wave === done ? { ...wave, members } : wave)) };
  return toBeSaved(withEvent({ ...passed, since: now }, { at: now, message: `wave ${done?.name} is done` }));
}

type FleetNotice = { readonly cluster: ClusterIdentity; readonly notice: Notice };

/** Returns the notice about a stop or a wait for approval that people have not been sent yet, and the state that remembers it. */
export function noticeToSend(state: FleetState, now: number): (FleetNotice & { readonly state: FleetState }) | undefined {
  const wave = currentWave(state);
  const failed = membersOf(state).find(({ phase }) => phase === 'Failed');
  const about = failed ?? (wave !== undefined && awaitsApproval(wave) ? wave.members.find(isChanged) : undefined);
  if (about === undefined || state.hold !== undefined) return undefined;
  // An apply that runs into the same failure again sends no second notice.
  const told = failed === undefined ? `approval ${about.change?.hash}` : `stop ${wave?.name}`;
  if (told === state.told) return undefined;
  const waits = `wave ${wave?.name} waits for approval`;
  const notice: Notice = {
    kind: failed === undefined ? 'HeldUp' : 'FleetStopped',
    subject: `fleet/${state.name}`,
    since: now,
    reasons: failed?.reasons ?? [waits],
    next: nextForFleet(state),
  };
  const remembered = failed === undefined ? withEvent(state, { at: now, message: waits }) : state;
  return { cluster: about.identity, notice, state: toBeSaved({ ...remembered, told }) };
}
