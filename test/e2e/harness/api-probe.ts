import { setTimeout as delay } from 'node:timers/promises';
import { onTestFinished } from 'vitest';
import type { Kubectl } from './kubectl.ts';

export type ApiProbe = {
  /** Returns the longest time between two answers in milliseconds, including the current wait. */
  readonly longestGapMs: () => number;
  readonly answers: () => number;
  readonly stop: () => Promise<void>;
};

/** Polls a cluster's API continuously, with a new connection for each request, to measure how long the API is unavailable. */
export function probeApi(kubectl: Kubectl): ApiProbe {
  const abort = new AbortController();
  onTestFinished(() => abort.abort());
  let answers = 0;
  let longest = 0;
  let last = performance.now();
  const asking = (async () => {
    while (!abort.signal.aborted) {
      try {
        await kubectl('get', '--raw', '/api/v1/namespaces/default', '--request-timeout=5s');
        answers += 1;
        longest = Math.max(longest, performance.now() - last);
        last = performance.now();
      } catch {
        // A failed request is not an error here; it only lengthens the measured time between two answers.
      }
      await delay(100);
    }
  })();
  return {
    longestGapMs: () => Math.max(longest, performance.now() - last),
    answers: () => answers,
    async stop() {
      abort.abort();
      await asking;
    },
  };
}
