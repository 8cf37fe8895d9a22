import { V1MicroTime } from '@kubernetes/client-node';
import { afterEach, expect, test, vi } from 'vitest';
import { waitForKubelet } from '../../../activities/kubernetes/wait-for-kubelet.ts';

const second = 1000;
const since = Date.UTC(2026, 10, 20, 12);

type Look = { readonly leaseAt: number; readonly statusAt: number; readonly ready: 'True' | 'False' };

afterEach(() => void vi.useRealTimers());

/** Returns how often waitForKubelet polled. Each poll sees the next of the given kubelet states, and the last state repeats. */
async function countLooks(...looks: readonly Look[]): Promise<number> {
  vi.useFakeTimers({ toFake: ['Date'], now: since + second });
  let count = 0;
  const current = (): Look => looks[Math.min(count, looks.length) - 1] ?? { leaseAt: 0, statusAt: 0, ready: 'False' };
  await waitForKubelet(
    {
      coordination: () => ({
        readNamespacedLease: async () => {
          count += 1;
          vi.setSystemTime(since + count * 5 * second);
          return { spec: { renewTime: new V1MicroTime(since + current().leaseAt) } };
        },
      }),
      core: () => ({
        readNode: async () => ({
          status: {
            conditions: [{ type: 'Ready', status: current().ready, lastHeartbeatTime: new Date(since + current().statusAt) }],
          },
        }),
      }),
    },
    'w-1',
    { since, signal: AbortSignal.timeout(10 * second), onProgress: () => undefined },
  );
  return count;
}

test('a Node counts as Ready only after its kubelet has reported again since the restart', async () => {
  const silent: Look = { leaseAt: -40 * second, statusAt: -50 * second, ready: 'True' };
  const heard: Look = { ...silent, leaseAt: second };
  const notReady: Look = { leaseAt: second, statusAt: 2 * second, ready: 'False' };
  expect(await countLooks(silent, heard, notReady, { ...notReady, ready: 'True' })).toBe(4);
});

test("the status of a kubelet with a slow clock is accepted after the kubelet's usual reporting interval", async () => {
  expect(await countLooks({ leaseAt: second, statusAt: -60 * second, ready: 'True' })).toBe(4);
});
