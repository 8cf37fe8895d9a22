import { hasFailed } from './fleet-commands.ts';
import {
  awaitsApproval,
  currentWave,
  isChanged,
  membersOf,
  soakEnd,
  type FleetState,
  type FleetWave,
  type Member,
  isDue,
} from './fleet-state.ts';

/**
 * finish  all waves are done
 * cancel  cancel the operations of these clusters
 * begin   send their changes to these clusters
 * pass    the wave is done
 * watch   wait until one of these clusters changes, or until they are still healthy at `soakEnd`
 * wait    only a person can make the fleet go on
 */
export type FleetStep = { readonly reasons: readonly string[] } & (
  | { readonly action: 'finish' | 'pass' | 'wait' }
  | { readonly action: 'cancel' | 'begin'; readonly members: readonly Member[] }
  | { readonly action: 'watch'; readonly members: readonly Member[]; readonly soakEnd?: number }
);

/** Decides what the fleet workflow does next. */
export function decideFleet(state: FleetState): FleetStep {
  const wave = currentWave(state);
  if (wave === undefined) return { action: 'finish', reasons: ['all waves are done'] };
  const sending = membersOf(state).filter(({ isSending }) => isSending === true);
  if (sending.length > 0) return { action: 'begin', members: sending, reasons: [`it is the turn of wave ${wave.name}`] };
  const changing = membersOf(state).filter(({ phase }) => phase === 'Changing');
  const { hold } = state;
  const running = changing.filter(({ operation, hasStopped }) => operation !== undefined && hasStopped !== true);
  if (hold?.phase === 'Cancelled' && running.length > 0) {
    return { action: 'cancel', members: running, reasons: [`cancelled by ${hold.actor}`] };
  }
  const held = findHeld(state, wave);
  if (held !== undefined) {
    return changing.length === 0 ? { action: 'wait', reasons: [held] } : { action: 'watch', members: changing, reasons: [held] };
  }
  const next = chooseNext(wave);
  if (next.length > 0) return { action: 'begin', members: next, reasons: [`it is the turn of wave ${wave.name}`] };
  const end = soakEnd(wave);
  const members = [...changing, ...wave.members.filter(({ phase }) => phase === 'Checking' || phase === 'Healthy')];
  if (end === undefined) return { action: 'watch', members, reasons: [`wave ${wave.name} waits for its clusters to be healthy`] };
  if (wave.soakMs === 0 || !wave.members.some(isChanged)) return { action: 'pass', reasons: [`wave ${wave.name} is healthy`] };
  return { action: 'watch', members, soakEnd: end, reasons: [`wave ${wave.name} soaks`] };
}

function findHeld(state: FleetState, wave: FleetWave): string | undefined {
  const { hold } = state;
  if (hold !== undefined) return `${hold.phase.toLowerCase()} by ${hold.actor}${hold.reason === undefined ? '' : `: ${hold.reason}`}`;
  if (hasFailed(state)) return 'a cluster has failed';
  return awaitsApproval(wave) ? `wave ${wave.name} waits for approval` : undefined;
}

/** Begins nothing while the health of a cluster is in doubt, and only clusters that had failed until those are healthy. */
function chooseNext({ members, maxConcurrency }: FleetWave): readonly Member[] {
  const first = members.filter(({ goesFirst, phase }) => goesFirst === true && phase !== 'Healthy');
  if (members.some(({ phase }) => phase === 'Checking')) return [];
  const changing = members.filter(({ phase }) => phase === 'Changing');
  const pending = (first.length > 0 ? first : members).filter(({ phase }) => phase === 'Pending');
  // A cluster that is Changing has its place already, so it gets a newer change at once.
  return [...changing.filter(isDue), ...pending.slice(0, Math.max(0, maxConcurrency - changing.length))];
}
