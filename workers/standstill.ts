const tickMs = 2000;

/** Gap between two readings of the clock from which the process counts as having stood still. It equals the heartbeat timeout. */
const standstillMs = 10_000;

let [since, readAt] = [0, 0];

/**
 * Returns the epoch milliseconds since which this process has run without a standstill, such as a laptop's sleep. The first call starts
 * the watch. It reads the wall clock, because the monotonic clock stops during a sleep.
 */
export function awakeSince(): number {
  const now = Date.now();
  if (since === 0) setInterval(awakeSince, tickMs).unref();
  if (Math.abs(now - readAt) > standstillMs) since = now;
  readAt = now;
  return since;
}
