import { longestGapMs } from '../../domain/state/watched-time.ts';

const pingEveryMs = 5_000;

export type Uptime = {
  /** Returns since when this worker has been able to watch clusters without a gap (epoch milliseconds). During a gap, returns the time. */
  readonly since: () => number;
  /** True from the moment a gap is noticed until `ping` succeeds again. */
  readonly isInGap: () => boolean;
  readonly close: () => void;
};

/**
 * Notices when this worker could not watch clusters, because it was stopped or asleep, or `ping` did not succeed. Compares wall-clock times,
 * because timers stand still while a computer is suspended.
 */
export function trackUptime({ ping, now }: { readonly ping: () => Promise<unknown>; readonly now: () => number }): Uptime {
  let [startedAt, answeredAt] = [now(), now()];
  const isInGap = (): boolean => now() - answeredAt > longestGapMs;
  const since = (): number => (isInGap() ? now() : startedAt);
  const timer = setInterval(() => {
    ping().then(
      () => ([startedAt, answeredAt] = [since(), now()]),
      // A failed ping only lets the gap grow. The health watch logs why Temporal or the store cannot be read.
      () => undefined,
    );
  }, pingEveryMs).unref();
  return { since, isInGap, close: () => clearInterval(timer) };
}
