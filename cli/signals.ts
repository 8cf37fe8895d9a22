import { DetachedError, type ErrorFacts } from '../client/errors.ts';
import { exitCodeOf } from './exit-codes.ts';

/** Runs `work`. Meanwhile Ctrl-C and SIGTERM call `handler` instead of ending the process. */
export async function withSignalHandler<T>(handler: () => void, work: () => Promise<T>): Promise<T> {
  // Uses `on` instead of `once`, because log-update ends the process on a signal that has no other listener.
  process.on('SIGINT', handler).on('SIGTERM', handler);
  try {
    return await work();
  } finally {
    process.off('SIGINT', handler).off('SIGTERM', handler);
  }
}

/** Runs `work` with a signal that Ctrl-C aborts with a DetachedError. A second Ctrl-C ends the process at once. */
export async function untilDetached<T>(facts: ErrorFacts, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const abort = new AbortController();
  const detach = (): void => {
    if (abort.signal.aborted) process.exit(exitCodeOf('detached'));
    abort.abort(new DetachedError(facts));
  };
  return withSignalHandler(detach, () => work(abort.signal));
}
