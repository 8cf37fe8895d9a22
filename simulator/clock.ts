export type SimulatedClock = ReturnType<typeof createClock>;

/** Creates a clock for simulated time, which passes `speed` times as fast as real time. All times are epoch milliseconds. */
export function createClock(options: { readonly speed: number; readonly start: number }) {
  const { speed } = options;
  const startedAt = Date.now();
  let skipped = 0;
  const now = (): number => Math.floor(options.start + skipped + (Date.now() - startedAt) * speed);
  return {
    now,
    toReal: (simulated: number) => Math.round(Date.now() - (now() - simulated) / speed),
    /** Returns the real milliseconds until a simulated time. */
    until: (simulated: number) => Math.max(0, (simulated - now()) / speed),
    advance: (milliseconds: number) => {
      skipped += milliseconds;
    },
  };
}
