import { formatAge } from '../render/age.ts';
import type { Silence } from '../../client/follow/patience.ts';

/** Milliseconds between repeated log lines that say that Temporal or its workers are not answering. */
const TELL_AGAIN_MS = 30_000;

export function describeSilence({ who, forMs, fullDisk }: Silence): string {
  const age = formatAge(forMs);
  if (fullDisk !== undefined) {
    const silent = who === 'Temporal' ? 'Temporal has not answered' : 'no worker has answered';
    return `${silent} for ${age}: no room is left on the disk at ${fullDisk}; free space there, and Slipway continues by itself; clusters are not affected`;
  }
  switch (who) {
    case 'Temporal':
      return `Temporal has not answered for ${age}; clusters are not affected; retrying`;
    case 'noWorker':
      return `no worker has answered for ${age}, and none is running; start one with "slipway up"; clusters are not affected`;
    case 'slowWorkers':
      return `no worker has answered for ${age}: the workers are busy, or have just stopped; clusters are not affected; retrying`;
  }
}

/** Produces log lines about an outage of Temporal or its workers: when it begins, when its cause changes, and at regular intervals. */
export class SilenceLines {
  #told: Silence | undefined;

  /** Returns the next log line about Temporal or the workers not answering; undefined if there is none. */
  next(silence: Silence): string | undefined {
    const told = this.#told;
    if (told?.who === silence.who && told.fullDisk === silence.fullDisk && silence.forMs - told.forMs < TELL_AGAIN_MS) return undefined;
    this.#told = silence;
    return describeSilence(silence);
  }

  /**
   * Records the end of an outage of Temporal or its workers.
   * @returns true if the CLI has reported the outage to the user
   */
  over(): boolean {
    const wasTold = this.#told !== undefined;
    this.#told = undefined;
    return wasTold;
  }
}
