import type { Observed } from '../../domain/state/observation.ts';
import { scrub } from '../../domain/secrets/scrub.ts';
import { cancellationSignal } from '../runtime/progress.ts';
import { withinTime } from '../runtime/within-time.ts';

/**
 * Returns a function that runs one read of a cluster, such as listing its Nodes, with a timeout. A failed read does not throw, but is
 * returned as unknown, with a reason.
 */
export function createObserver(deps: {
  readonly now: () => number;
  readonly patienceMs: number;
  /** Returns the signal that aborts an observation. Defaults to the activity's cancellation. */
  readonly cancelled?: () => AbortSignal;
}) {
  const { cancelled = cancellationSignal } = deps;
  return async <T>(look: (signal: AbortSignal) => Promise<T>): Promise<Observed<T>> => {
    const signal = cancelled();
    try {
      return { known: true, value: await withinTime(signal, deps.patienceMs, look), at: deps.now() };
    } catch (error) {
      return { known: false, reason: scrub(error instanceof Error ? error.message : String(error)), at: deps.now() };
    }
  };
}
