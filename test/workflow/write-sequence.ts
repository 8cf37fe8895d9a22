import { setTimeout as delay } from 'node:timers/promises';
import { z } from 'zod';
import type { SimulatorClient } from '../../activities/simulator/client.ts';

export type WrittenSequence = {
  /** Keys whose writes the simulated etcd has acknowledged, in the order of their acknowledgement. */
  readonly acknowledged: readonly string[];
  readonly refused: number;
};

/** Writes a key to a simulated cluster's etcd, with itself as its value. */
export function writeKey(simulator: SimulatorClient, cluster: string, key: string): Promise<unknown> {
  return simulator.call('control/write', { cluster, key, value: key }, { signal: AbortSignal.timeout(5000), answer: z.unknown() });
}

/** Writes a sequence of keys continuously until `stop`. `written` holds the results so far. */
export function startWriting(
  simulator: SimulatorClient,
  uid: string,
  everyMs = 20,
): { readonly written: WrittenSequence; readonly stop: () => Promise<WrittenSequence> } {
  const acknowledged: string[] = [];
  const counted = { acknowledged, refused: 0 };
  const ended = new AbortController();
  const writing = (async () => {
    for (let index = 0; !ended.signal.aborted; index += 1) {
      const ok = await writeKey(simulator, uid, String(index)).then(
        () => true,
        () => false,
      );
      if (ok) acknowledged.push(String(index));
      else counted.refused += 1;
      await delay(everyMs);
    }
  })();
  return {
    written: counted,
    stop: async () => {
      ended.abort();
      await writing;
      return counted;
    },
  };
}
