import { setTimeout as delay } from 'node:timers/promises';
import { TimeoutError, type ErrorFacts } from '../errors.ts';
import { Patience, type Silence } from './patience.ts';

/** Options for polling an operation, a rollout or a list of objects. */
export type Polling = {
  /**
   * Returns whether any worker polls Temporal.
   * @throws TemporalUnreachableError
   */
  readonly hasWorker: () => Promise<boolean>;
  readonly timeoutMs?: number | undefined;
  /** Shortest time between two polls, in milliseconds. */
  readonly pollMs?: number;
  /** Waits between two polls, and may end early. Default: a plain delay. */
  readonly pause?: (ms: number) => Promise<void>;
  /** Signal that is aborted when the user presses Ctrl-C. */
  readonly signal: AbortSignal;
};

/**
 * Calls `once` until it returns a result. Keeps polling while no Temporal worker runs, because operations resume when a worker returns.
 * @throws the signal's reason; TimeoutError; TemporalUnreachableError if the server is unreachable for longer than a restart takes
 */
export async function poll<Result>(
  { hasWorker, timeoutMs, signal, pause = (ms) => delay(ms, undefined, { signal }) }: Polling,
  loop: {
    readonly once: () => Promise<Result | undefined>;
    readonly pauseMs: () => number;
    readonly silent: (silence: Silence) => void;
    readonly timedOut: ErrorFacts;
  },
): Promise<Result> {
  const startedAt = Date.now();
  const patience = new Patience(hasWorker);
  for (;;) {
    signal.throwIfAborted();
    if (timeoutMs !== undefined && Date.now() - startedAt > timeoutMs) throw new TimeoutError(loop.timedOut);
    try {
      const result = await loop.once();
      if (result !== undefined) return result;
      patience.answered();
    } catch (error) {
      loop.silent(await patience.endure(error));
    }
    // Ctrl-C ends the delay between polls early; the next iteration then throws.
    await pause(loop.pauseMs()).catch(() => undefined);
  }
}
