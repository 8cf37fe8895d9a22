import { setTimeout as delay } from 'node:timers/promises';
import { defined } from '../../api/defined.ts';
import type { MemberProgress } from '../../domain/fleet/fleet-state.ts';
import { judgeUnseen, progressAfter, type Verdict } from '../../domain/fleet/judge-member.ts';
import type { MemberReport } from '../../domain/fleet/record-progress.ts';
import { scrub } from '../../domain/secrets/scrub.ts';
import { inBatches } from '../runtime/until-all-ended.ts';

export type WatchRequest = {
  /** Remediations that began earlier do not count. */
  readonly since: number;
  /** Names of the Healthy clusters. */
  readonly healthy: readonly string[];
  readonly others: readonly (MemberProgress & { readonly name: string })[];
  /** The hash that each cluster's specification must have, by name. */
  readonly specifications?: Readonly<Record<string, string>>;
  /** When to look at all clusters a last time, and return. */
  readonly soakEnd?: number;
};

type Looks = {
  readonly judge: (name: string, since: number, specification?: string) => Promise<Verdict>;
  /** True if the worker's health watch has found nothing wrong with the cluster, and it has no checks. Needs no answer from its workflow. */
  readonly seemsHealthy: (name: string, since: number, specification?: string) => Promise<boolean>;
  readonly now: () => number;
};

const [shortestPauseMs, healthyPauseMs] = [1000, 10_000];
const sideBySide = 10;

/** Returns a function that waits for news about the clusters of a fleet. It returns no report if they are all healthy at `soakEnd`. */
export function createMemberWatch({ judge, seemsHealthy, now }: Looks) {
  /** When each cluster is looked at next. It outlasts one call, because each piece of news ends a call. */
  const due = new Map<string, number>();

  const look = async (
    member: WatchRequest['others'][number],
    { since, specifications = {} }: WatchRequest,
    isLast: boolean,
    signal: AbortSignal,
  ): Promise<readonly MemberReport[]> => {
    const { name, phase } = member;
    const isQuiet = phase === 'Healthy' && !isLast && (await seemsHealthy(name, since, specifications[name]));
    const verdict = isQuiet
      ? undefined
      : await judge(name, since, specifications[name]).catch((error: unknown) => judgeUnseen(scrub(String(error))));
    signal.throwIfAborted();
    // An operation that has run for an hour, or waits for a window, need not be asked about every second.
    const pauseMs = phase === 'Healthy' ? healthyPauseMs : Math.min(healthyPauseMs, (now() - member.since) / 20);
    const progress = verdict && progressAfter(member, verdict, now());
    if (progress === undefined || progress.phase === 'Healthy') due.set(name, now() + pauseMs);
    else due.delete(name);
    const { hasStopped, needsApply } = verdict?.action === 'failed' ? verdict : {};
    return progress === undefined ? [] : [{ ...progress, name, ...defined({ hasStopped, needsApply }) }];
  };

  return async (request: WatchRequest, signal: AbortSignal): Promise<readonly MemberReport[]> => {
    const { since, healthy, others, soakEnd = Infinity } = request;
    const members = [...others, ...healthy.map((name) => ({ name, phase: 'Healthy' as const, since, reasons: [] }))];
    for (;;) {
      const isLast = now() >= soakEnd;
      const asked = members.filter(({ name }) => isLast || (due.get(name) ?? 0) <= now());
      const reports = (await inBatches(asked, sideBySide, (member) => look(member, request, isLast, signal))).flat();
      if (isLast || reports.length > 0) return reports;
      await delay(shortestPauseMs, undefined, { signal });
    }
  };
}
