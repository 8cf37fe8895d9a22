import { NotFoundError, onlyFor } from '../../client/errors.ts';
import { poll, type Polling } from '../../client/follow/poll.ts';
import { hasWorker } from '../../client/temporal/run-workflow.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import { exitCodeOf } from '../exit-codes.ts';
import { SilenceLines } from '../follow/silence.ts';
import { withSignalHandler } from '../signals.ts';
import { writeStory } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';
import { findViews, type View, type ViewQuestion } from './find-views.ts';
import type { ViewFormat } from './list-views.ts';
import { createWatchScreen, type WatchScreen } from './watch-screens.ts';

const POLL_MS = 1_000;

export type Watching = Polling & {
  /**
   * Fetches the objects that `slipway get --watch` shows.
   * @throws NotFoundError if a named object does not exist
   */
  readonly look: () => Promise<readonly View[]>;
  readonly screen: WatchScreen;
};

/**
 * Shows objects and then their changes until Ctrl-C (exit code 130).
 * @throws TimeoutError after --timeout
 */
export async function watchViews(asked: ViewQuestion & { readonly format: ViewFormat }, timeoutMs: number | undefined): Promise<void> {
  const abort = new AbortController();
  const { signal } = abort;
  const screen = createWatchScreen(asked);
  const watch = (session: TemporalSession) =>
    followViews({ look: () => findViews(session, asked), hasWorker: () => hasWorker(session), screen, signal, timeoutMs });
  await withSignalHandler(
    () => abort.abort(),
    () => withTemporal(watch).finally(() => screen.end()),
  );
  process.exitCode = exitCodeOf('detached');
}

/**
 * Polls and shows objects until the signal is aborted.
 * @throws TimeoutError; NotFoundError or NoWorkerError at the first poll; TemporalUnreachableError if Temporal is
 * unreachable for longer than a restart takes
 */
export async function followViews(watching: Watching): Promise<void> {
  const { look, screen, pollMs = POLL_MS, signal } = watching;
  const silences = new SilenceLines();
  // If the first poll of `get --watch` fails, the command fails. In later polls, an object that is not found counts as deleted.
  let first: readonly View[] | undefined = await look();
  try {
    await poll(watching, {
      once: async () => {
        await screen.show(first ?? (await look().catch(onlyFor(NotFoundError, () => []))), Date.now());
        first = undefined;
        silences.over();
        return undefined;
      },
      pauseMs: () => pollMs,
      silent: (silence) => {
        const line = silences.next(silence);
        if (line !== undefined) writeStory(line);
      },
      timedOut: { what: 'the watch has ended, because --timeout has passed', unchanged: 'nothing was changed' },
    });
  } catch (error) {
    if (error !== signal.reason) throw error;
  }
}
