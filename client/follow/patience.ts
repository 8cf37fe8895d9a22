import { NoWorkerError, TemporalUnreachableError } from '../errors.ts';
import { findFullDiskOfServer, type FullDisk } from '../local/full-disk.ts';

/** Longest time to wait for an unreachable Temporal server, in milliseconds. It is enough for a restart. */
const SERVER_SILENT_MAX_MS = 90_000;

/** A period in which the CLI's requests get no answer from Temporal or from the workers. */
export type Silence = {
  /** Whether Temporal is unreachable, no worker runs, or the workers are slow. The advice to the user depends on it. */
  readonly who: 'Temporal' | 'noWorker' | 'slowWorkers';
  readonly forMs: number;
  /** Path of the full disk that keeps Temporal or the worker from answering. Starting a worker then does not help. */
  readonly fullDisk?: string;
};

/**
 * Decides how long the CLI keeps polling when requests time out. It waits for Temporal workers until --timeout, because the operation
 * survives their outage. It gives up sooner if the Temporal server is unreachable.
 */
export class Patience {
  readonly #hasWorker: () => Promise<boolean>;
  readonly #findFullDisk: () => Pick<FullDisk, 'disk'> | undefined;
  #answeredAt = Date.now();
  #serverAnsweredAt = Date.now();

  /** `hasWorker` asks Temporal whether any worker polls, and throws if Temporal does not answer. */
  constructor(hasWorker: () => Promise<boolean>, findFullDisk: () => Pick<FullDisk, 'disk'> | undefined = findFullDiskOfServer) {
    this.#hasWorker = hasWorker;
    this.#findFullDisk = findFullDisk;
  }

  answered(): void {
    this.#answeredAt = Date.now();
    this.#serverAnsweredAt = this.#answeredAt;
  }

  /**
   * Handles a failed poll. Returns what is not answering, the Temporal server or its workers, and for how long.
   * @throws `error` if it has another cause, or if Temporal has not answered for longer than a restart takes
   */
  async endure(error: unknown): Promise<Silence> {
    if (!(error instanceof TemporalUnreachableError || error instanceof NoWorkerError)) throw error;
    const full = this.#findFullDisk();
    const because = full === undefined ? {} : { fullDisk: full.disk };
    try {
      const who = (await this.#hasWorker()) ? 'slowWorkers' : 'noWorker';
      this.#serverAnsweredAt = Date.now();
      return { who, forMs: this.#serverAnsweredAt - this.#answeredAt, ...because };
    } catch (unreachable) {
      const forMs = Date.now() - this.#serverAnsweredAt;
      if (forMs > SERVER_SILENT_MAX_MS) throw unreachable;
      return { who: 'Temporal', forMs, ...because };
    }
  }
}
