import { setTimeout as delay } from 'node:timers/promises';
import { defined } from '../../api/defined.ts';
import { NotFoundError, TimeoutError } from '../errors.ts';
import { exitCodeOf } from '../exit-codes.ts';
import { Patience, SilenceLines } from '../follow/silence.ts';
import { hasWorker } from '../temporal/run-workflow.ts';
import { withTemporal } from '../temporal/session.ts';
import { writeStory } from '../terminal.ts';
import { findViews, type View, type ViewQuestion } from './find-views.ts';
import type { ViewFormat } from './list-views.ts';
import { createWatchScreen, type WatchScreen } from './watch-screens.ts';

const POLL_MS = 1_000;

export type Watching = {
  /**
   * Fetches the objects.
   * @throws NotFoundError if a named object does not exist
   */
  readonly look: () => Promise<readonly View[]>;
  /**
   * Returns whether any worker polls Temporal.
   * @throws TemporalUnreachableError
   */
  readonly hasWorker: () => Promise<boolean>;
  readonly screen: WatchScreen;
  readonly timeoutMs?: number;
  readonly pollMs?: number;
  /** Signal that is aborted when the user presses Ctrl-C. */
  readonly signal: AbortSignal;
};

/**
 * Shows objects and then their changes until Ctrl-C (exit code 130).
 * @throws TimeoutError after --timeout
 */
export async function watchViews(asked: ViewQuestion & { readonly format: ViewFormat; readonly timeoutMs?: number }): Promise<void> {
  const abort = new AbortController();
  const stop = (): void => abort.abort();
  // Uses `on` instead of `once`, because log-update ends the process on a signal that has no other listener.
  process.on('SIGINT', stop);
  process.on('SIGTERM', stop);
  const { timeoutMs } = asked;
  const screen = createWatchScreen(asked);
  try {
    await withTemporal((session) =>
      followViews({
        look: () => findViews(session, asked),
        hasWorker: () => hasWorker(session),
        screen,
        signal: abort.signal,
        ...defined({ timeoutMs }),
      }),
    );
    process.exitCode = exitCodeOf('detached');
  } finally {
    screen.end();
    process.off('SIGINT', stop);
    process.off('SIGTERM', stop);
  }
}

/**
 * Polls and shows objects until the signal is aborted.
 * @throws TimeoutError; NotFoundError or NoWorkerError at the first poll; TemporalUnreachableError if Temporal is
 * unreachable for longer than a restart takes
 */
export async function followViews({ look, hasWorker: ask, screen, timeoutMs, pollMs = POLL_MS, signal }: Watching): Promise<void> {
  const startedAt = Date.now();
  const patience = new Patience(ask);
  const silences = new SilenceLines();
  let isFirst = true;
  while (!signal.aborted) {
    if (timeoutMs !== undefined && Date.now() - startedAt >= timeoutMs) {
      throw new TimeoutError({ what: '--timeout has passed', unchanged: 'nothing was changed: get only looks' });
    }
    try {
      await screen.show(await orNothing(look, isFirst), Date.now());
      patience.answered();
      isFirst = false;
      silences.over();
    } catch (error) {
      // A watch reports an error of its first poll at once, instead of retrying as it does later.
      if (isFirst) throw error;
      const line = silences.next(await patience.endure(error));
      if (line !== undefined) writeStory(line);
    }
    // Ctrl-C ends the delay between polls early; the loop then stops.
    await delay(pollMs, undefined, { signal }).catch(() => undefined);
  }
}

/** Returns an empty list if the watched objects existed at the first poll and have been deleted since. */
async function orNothing(look: Watching['look'], isFirst: boolean): Promise<readonly View[]> {
  try {
    return await look();
  } catch (error) {
    if (!isFirst && error instanceof NotFoundError) return [];
    throw error;
  }
}
