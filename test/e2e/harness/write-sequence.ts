import { setTimeout as delay } from 'node:timers/promises';
import { z } from 'zod';
import { openKeptConnection, type KeptConnection } from './kept-connection.ts';

/**
 * Timeout of a write to the API server, longer than an etcd election. A write may be lost when etcd's leader changes (seen in 1 of 25
 * changes), and etcd takes 7 s to notice, so the client retries sooner.
 */
const timeoutMs = 2000;
/** The test writes each number of its sequence as a ConfigMap of its own, so that every write can be found later. */
const path = '/api/v1/namespaces/default/configmaps';

export type SequenceWriter = {
  /** Returns how many writes the API server has acknowledged so far. */
  readonly acknowledged: () => number;
  /** Returns the longest time in milliseconds without an acknowledged write, up to now. Ignores gaps before `since`. */
  readonly longestGapMs: (since?: number) => number;
  /** Stops writing. Returns the number of writes that the API server acknowledged, and those among them that were lost. Reads them with `kubeconfig`, if the endpoint has changed. */
  readonly stop: (kubeconfig?: string) => Promise<{ readonly acknowledged: number; readonly lost: readonly number[] }>;
  /** Stops writing, without checking that the acknowledged writes exist. */
  readonly abort: () => void;
};

/**
 * Writes the numbers 1, 2, 3 … as ConfigMaps to a cluster, and retries each write until it is acknowledged. "Already exists" counts as
 * acknowledged, because the response to an earlier attempt may have been lost.
 */
export function writeSequence(kubeconfigFile: string, { pauseMs = 25, label = 'e2e-sequence' } = {}): SequenceWriter {
  const connection = openKeptConnection(kubeconfigFile);
  const stopped = new AbortController();
  const startedAt = performance.now();
  const acknowledgedAt: number[] = [];
  const writing = (async () => {
    while (!stopped.signal.aborted) {
      const answer = await connection.send('POST', path, { body: configMap(label, acknowledgedAt.length + 1), timeoutMs });
      if (answer?.code === 201 || answer?.code === 409) acknowledgedAt.push(performance.now());
      await delay(pauseMs);
    }
  })();

  return {
    acknowledged: () => acknowledgedAt.length,
    longestGapMs: (since = startedAt) => longestGap(since, [...acknowledgedAt.filter((at) => at > since), performance.now()]),
    async stop(kubeconfig) {
      stopped.abort();
      await writing;
      const reading = kubeconfig === undefined ? connection : openKeptConnection(kubeconfig);
      const found = await readNumbers(reading, label);
      for (const each of [connection, reading]) each.close();
      const lost = acknowledgedAt.map((_at, index) => index + 1).filter((number) => !found.has(number));
      return { acknowledged: acknowledgedAt.length, lost };
    },
    abort() {
      stopped.abort();
      connection.close();
    },
  };
}

function configMap(label: string, number: number): object {
  return {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: `${label}-${number}`, labels: { [label]: 'true' } },
    data: { number: String(number) },
  };
}

function longestGap(since: number, times: readonly number[]): number {
  let last = since;
  let longest = 0;
  for (const at of times) {
    longest = Math.max(longest, at - last);
    last = at;
  }
  return longest;
}

const listSchema = z.object({
  metadata: z.object({ continue: z.string().default('') }),
  items: z.array(z.object({ data: z.object({ number: z.string() }) })),
});

/** Lists the written numbers that the cluster has. The list sets no resourceVersion, so it is a quorum read and never stale. */
async function readNumbers(connection: KeptConnection, label: string): Promise<ReadonlySet<number>> {
  const numbers = new Set<number>();
  let next = '';
  do {
    const answer = await connection.send('GET', `${path}?labelSelector=${label}&limit=500&continue=${encodeURIComponent(next)}`, {
      timeoutMs: 15_000,
    });
    if (answer?.code !== 200) {
      throw new Error(`the sequence cannot be read back: ${answer === undefined ? 'no answer' : `${answer.code} ${answer.body}`}`);
    }
    const { metadata, items } = listSchema.parse(JSON.parse(answer.body));
    for (const { data } of items) numbers.add(Number(data.number));
    next = metadata.continue;
  } while (next !== '');
  return numbers;
}
