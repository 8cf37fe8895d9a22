/** Maximum number of passes of the main loop at one point in workflow time. A normal change needs only a few. */
const mostPasses = 100;

/**
 * Detects that the cluster workflow's main loop keeps changing the state although no message has arrived and no time has passed. Such a
 * loop would starve the worker's other clusters.
 */
export class BusyLoopDetector {
  #at = Number.NaN;
  #passes = 0;

  /** Counts a pass of the main loop that changed the state. Returns true after too many passes at the same workflow time. */
  isEndless(now: number): boolean {
    this.#passes = now === this.#at ? this.#passes + 1 : 1;
    this.#at = now;
    return this.#passes > mostPasses;
  }
}
