import { setTimeout as delay } from 'node:timers/promises';

export type WrittenSequence = {
  /** Keys whose writes the simulated etcd has acknowledged, in the order of their acknowledgement. */
  readonly acknowledged: readonly string[];
  readonly refused: number;
};

/** Writes a sequence of keys continuously until `stop`. `written` holds the results so far. */
export function startWriting(
  write: (key: string) => Promise<unknown>,
  everyMs = 20,
): { readonly written: WrittenSequence; readonly stop: () => Promise<WrittenSequence> } {
  const acknowledged: string[] = [];
  const counted = { acknowledged, refused: 0 };
  const ended = new AbortController();
  const writing = (async () => {
    for (let index = 0; !ended.signal.aborted; index += 1) {
      const ok = await write(String(index)).then(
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
