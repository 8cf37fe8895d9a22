import { expect, onTestFinished, test, vi } from 'vitest';
import { createAutoscaler } from '../../../activities/autoscaler/autoscaler.ts';
import { wholeCluster } from '../domain/rollout/support/rolling.ts';
import { allocation } from '../domain/support/clusters.ts';

const never = () => new Promise<never>(() => undefined);

test('the autoscaler forgets a cluster that a user has only asked about, even if no health check follows', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const connect = vi.fn<typeof never>(never);
  const unused = { records: { load: never }, listHosts: never, listPools: never, ledger: { add: never }, carryOut: never };
  const autoscaler = createAutoscaler({
    ...unused,
    connect,
    findCluster: async () => ({ ...wholeCluster(), allocation }),
    uptime: { since: () => 0 },
    now: Date.now,
    warn: () => undefined,
  });
  /** Asks about the cluster after some seconds, and returns whether the autoscaler has connected to it anew. */
  const connectsAfter = async (seconds: number) => {
    connect.mockClear();
    vi.advanceTimersByTime(seconds * 1000);
    await expect(autoscaler.look('demo', AbortSignal.abort())).rejects.toThrow('aborted');
    return connect.mock.calls.length > 0;
  };
  expect([await connectsAfter(0), await connectsAfter(1), await connectsAfter(120)]).toEqual([true, false, true]);
});
