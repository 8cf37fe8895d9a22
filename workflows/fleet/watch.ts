import { proxyActivities } from '@temporalio/workflow';
import type { createFleetActivities } from '../../activities/entry/fleet-activities.ts';
import { defined } from '../../api/defined.ts';
import type { FleetStep } from '../../domain/fleet/decide-fleet.ts';
import { type FleetState, earlierMembers } from '../../domain/fleet/fleet-state.ts';
import { recordReport, type WatchResult } from '../../domain/fleet/record-progress.ts';
import { watching } from '../contracts/activity-options.ts';
import { summaryLine } from '../details/markdown.ts';
import type { FleetInbox } from './fleet-inbox.ts';
import { expectedOf } from '../../domain/fleet/judge-member.ts';

/** Waits for news about clusters. */
export function watch(
  { name: fleet, since, watchedSince }: FleetState,
  { members, soakEnd, reasons }: Extract<FleetStep, { action: 'watch' }>,
): Promise<WatchResult> {
  const { watchMembers } = proxyActivities<ReturnType<typeof createFleetActivities>>({
    ...watching,
    summary: summaryLine(reasons.join('; ')),
  });
  const healthy = members.filter(({ phase }) => phase === 'Healthy').map(({ identity }) => identity.name);
  const others = members
    .filter(({ phase }) => phase !== 'Healthy')
    .map((member) => ({
      name: member.identity.name,
      phase: member.phase,
      since: member.since,
      reasons: member.reasons,
      ...defined({ deadline: member.deadline }),
    }));
  const sent = members.flatMap((member) => {
    const expected = expectedOf(member);
    return expected === undefined ? [] : [[member.identity.name, expected] as const];
  });
  const isTimed = (soakEnd ?? 0) > 0 || others.some(({ deadline }) => deadline !== undefined);
  const timed = isTimed ? { fleet, seenAt: Math.max(watchedSince ?? 0, ...members.map((member) => member.since)) } : undefined;
  return watchMembers({ since, healthy, others, expected: Object.fromEntries(sent), ...defined({ soakEnd, watchedSince, timed }) });
}

/** Time between two looks at the earlier waves, for each of their clusters. Without it, the looks would grow with the square of a fleet. */
const lookEveryMs = 500;

/** Looks at the waves that are done before a later cluster begins, because they may have lost the change or their health since. */
export class EarlierWaves {
  readonly #inbox: FleetInbox;
  #last = { version: -1, at: 0 };

  constructor(inbox: FleetInbox) {
    this.#inbox = inbox;
  }

  /** Returns false if the fleet has to decide again. A cluster with a problem has then opened its wave again. */
  async areWell(): Promise<boolean> {
    const [state, { commands }] = [this.#inbox.current(), this.#inbox];
    const members = earlierMembers(state).map((member) => ({ ...member, phase: 'Healthy' as const }));
    const isRecent = this.#last.version === state.version && Date.now() < this.#last.at + members.length * lookEveryMs;
    if (members.length === 0 || isRecent) return true;
    const { reports } = await watch(state, { action: 'watch', members, soakEnd: 0, reasons: ['the earlier waves must still be healthy'] });
    if (this.#inbox.commands !== commands) return false;
    this.#inbox.update((now) => reports.reduce(recordReport, now));
    if (reports.length === 0) this.#last = { version: state.version, at: Date.now() };
    return reports.length === 0;
  }
}
