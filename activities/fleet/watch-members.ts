import { setTimeout as delay } from 'node:timers/promises';
import { defined } from '../../api/defined.ts';
import type { MemberProgress } from '../../domain/fleet/fleet-state.ts';
import { judgeUnseen, progressAfter, type Verdict, type Expected } from '../../domain/fleet/judge-member.ts';
import type { MemberReport, WatchResult } from '../../domain/fleet/record-progress.ts';
import { longestGapMs } from '../../domain/state/watched-time.ts';
import type { Uptime } from '../watch/uptime.ts';
import { scrub } from '../../domain/secrets/scrub.ts';
import { inBatches } from '../runtime/until-all-ended.ts';

export type WatchRequest = {
  /** Remediations that began earlier do not count. */
  readonly since: number;
  /** Names of the Healthy clusters. */
  readonly healthy: readonly string[];
  readonly others: readonly (MemberProgress & { readonly name: string })[];
  /** What each cluster must still have, by name. */
  readonly expected?: Readonly<Record<string, Expected>>;
  /** When to look at all clusters a last time, and return. */
  readonly soakEnd?: number;
  /** End of the last gap in watching that the fleet has recorded. */
  readonly watchedSince?: number;
  /** Set while a soak or a deadline runs. `seenAt` is the last time at which the fleet knows that its clusters were watched. */
  readonly timed?: { readonly fleet: string; readonly seenAt: number };
};

type Looks = {
  readonly judge: (name: string, since: number, expected?: Expected) => Promise<Verdict>;
  /** True if the worker's health watch has found nothing wrong with the cluster, and it has no checks. Needs no answer from its workflow. */
  readonly seemsHealthy: (name: string, since: number, expected?: Expected) => Promise<boolean>;
  /** Persists when a fleet's clusters were last watched, so that the next call can measure a gap, whichever worker runs it. */
  readonly lastWatched: {
    readonly load: (fleet: string) => Promise<number | undefined>;
    readonly save: (fleet: string, at: number) => Promise<void>;
  };
  readonly uptime: Pick<Uptime, 'since' | 'isInGap'>;
  readonly now: () => number;
};

const [shortestPauseMs, healthyPauseMs] = [1000, 10_000];
const saveEveryMs = 5000;
const sideBySide = 10;

/** Returns a function that waits for news about the clusters of a fleet. */
export function createMemberWatch({ judge, seemsHealthy, lastWatched, uptime, now }: Looks) {
  /** When each cluster is looked at next. It outlasts one call, because each piece of news ends a call. */
  const due = new Map<string, number>();

  const look = async (
    member: WatchRequest['others'][number],
    { since, expected = {}, watchedSince }: WatchRequest,
    isLast: boolean,
    signal: AbortSignal,
  ): Promise<{ readonly reports: readonly MemberReport[]; readonly isInDoubt: boolean }> => {
    const { name, phase } = member;
    const isQuiet = phase === 'Healthy' && !isLast && (await seemsHealthy(name, since, expected[name]));
    const verdict = isQuiet
      ? undefined
      : await judge(name, since, expected[name]).catch((error: unknown) => judgeUnseen(scrub(String(error))));
    signal.throwIfAborted();
    // An operation that has run for an hour, or waits for a window, need not be asked about every second.
    const pauseMs = phase === 'Healthy' ? healthyPauseMs : Math.min(healthyPauseMs, (now() - member.since) / 20);
    const progress = verdict && progressAfter(member, verdict, now(), watchedSince);
    if (progress === undefined || progress.phase === 'Healthy') due.set(name, now() + pauseMs);
    else due.delete(name);
    const { hasStopped, needsApply } = verdict?.action === 'failed' ? verdict : {};
    const reports = progress === undefined ? [] : [{ ...progress, name, ...defined({ hasStopped, needsApply }) }];
    return { reports, isInDoubt: verdict?.action === 'healthy' && verdict.isInDoubt === true };
  };

  return async (request: WatchRequest, signal: AbortSignal): Promise<WatchResult> => {
    const { since, healthy, others, timed } = request;
    while (uptime.isInGap()) await delay(shortestPauseMs, undefined, { signal });
    let { soakEnd = Infinity } = request;
    let savedAt = timed === undefined ? now() : Math.max(timed.seenAt, (await lastWatched.load(timed.fleet)) ?? 0);
    const beganAt = now();
    if (beganAt - savedAt > longestGapMs) return { reports: [], unwatchedSince: savedAt };
    const members = [...others, ...healthy.map((name) => ({ name, phase: 'Healthy' as const, since, reasons: [] }))];
    for (;;) {
      const isLast = now() >= soakEnd;
      const asked = members.filter(({ name }) => isLast || (due.get(name) ?? 0) <= now());
      const looks = await inBatches(asked, sideBySide, (member) => look(member, request, isLast, signal));
      const lookedAt = now();
      // Drops what these looks have found, because they may have failed or passed a deadline only for the gap.
      if (timed !== undefined && uptime.since() > beganAt) return { reports: [], unwatchedSince: savedAt };
      if (timed !== undefined && lookedAt - savedAt >= saveEveryMs) {
        await lastWatched.save(timed.fleet, lookedAt);
        savedAt = lookedAt;
      }
      const reports = looks.flatMap((each) => each.reports);
      if (isLast && timed !== undefined && looks.some(({ isInDoubt }) => isInDoubt)) soakEnd = lookedAt + healthyPauseMs;
      if (reports.length > 0 || (isLast && soakEnd <= lookedAt)) return { reports };
      await delay(shortestPauseMs, undefined, { signal });
    }
  };
}
