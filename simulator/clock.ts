/** Clock for simulated time, which passes as fast as real time or `speed` times faster. */
export type SimulatedClock = {
  /** Current simulated time in epoch milliseconds. */
  readonly now: () => number;
  /** Converts a simulated time to real time. Both are in epoch milliseconds. */
  readonly toReal: (simulated: number) => number;
  /** Returns the real milliseconds until a simulated time. */
  readonly until: (simulated: number) => number;
  /** Moves simulated time forward by this number of milliseconds. */
  readonly advance: (milliseconds: number) => void;
};

export function createClock(options: { readonly speed: number; readonly start: number }): SimulatedClock {
  const { speed } = options;
  const startedAt = Date.now();
  let skipped = 0;
  const now = (): number => Math.floor(options.start + skipped + (Date.now() - startedAt) * speed);
  return {
    now,
    toReal: (simulated) => Math.round(Date.now() - (now() - simulated) / speed),
    until: (simulated) => Math.max(0, (simulated - now()) / speed),
    advance: (milliseconds) => {
      skipped += milliseconds;
    },
  };
}
