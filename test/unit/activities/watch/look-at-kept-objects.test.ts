import { expect, onTestFinished, test, vi } from 'vitest';
import { findChanged } from '../../../../activities/kubernetes/deliver-objects.ts';
import { createKeptObjectsLook } from '../../../../activities/watch/look-at-kept-objects.ts';
import { createObserver } from '../../../../activities/watch/observer.ts';
import { KEEP_LABEL } from '../../../../api/delivered-objects.ts';
import { acceptedCluster, allocation } from '../../domain/support/clusters.ts';

const quota = (name: string, keep = 'true') => ({
  apiVersion: 'v1',
  kind: 'ResourceQuota',
  metadata: { name, namespace: 'red', labels: { [KEEP_LABEL]: keep } },
});
const texts: Readonly<Record<string, object>> = {
  Reconcile: [quota('unlabelled', 'false'), ...Array.from({ length: 40 }, (_, index) => quota(`q${index}`))],
  ApplyOnce: [quota('once')],
};

test('the drift check of a ClusterResourceSet reads objects in batches, rereads a batch that has drifted, and skips objects it cannot restore', async () => {
  const { identity: cluster, desired } = acceptedCluster();
  const resourceSets = (['ApplyOnce', 'Reconcile'] as const).map((strategy) => ({
    name: strategy,
    strategy,
    resources: [{ kind: 'ConfigMap' as const, name: strategy, content: { ref: strategy } }],
  }));
  const deleted = new Set(['once', 'unlabelled', 'q35']);
  const codes = new Map([
    ['q1', 403],
    ['q36', 409],
  ]);
  const api = {
    async wouldCreate({ metadata: { name } }: { metadata: { name: string } }) {
      if (codes.has(name)) throw Object.assign(new Error('refused'), { code: codes.get(name) });
      return deleted.has(name);
    },
  };
  const look = createKeptObjectsLook({
    workload: { findChanged: (_access, objects) => findChanged(api, objects) },
    secrets: { resolveSecret: async (ref) => JSON.stringify(texts[ref]) },
  });
  const observe = createObserver({ now: Date.now, patienceMs: 60_000, cancelled: () => new AbortController().signal });
  const next = async () =>
    (await look({ cluster, allocation, desired: { ...desired, resourceSets } }, observe)).map(({ reason }) => reason);

  const drift = 'ResourceQuota red/q35 was deleted outside Slipway; ResourceQuota red/q36 was changed outside Slipway';
  expect([await next(), await next(), await next()]).toEqual([[undefined], [drift], [drift]]);
  codes.clear();
  deleted.delete('q35');
  deleted.add('q0');
  expect([await next(), await next()]).toEqual([[undefined], ['ResourceQuota red/q0 was deleted outside Slipway']]);
});

test('the objects of a cluster leave the memory an hour after its last check', async () => {
  const { identity: cluster, desired } = acceptedCluster({ controlPlanes: 1, workers: 0 });
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const resolveSecret = vi.fn<(ref: string) => Promise<string>>(async () => '');
  const look = createKeptObjectsLook({ workload: { findChanged: async () => [] }, secrets: { resolveSecret } });
  const observe = createObserver({ now: Date.now, patienceMs: 60_000, cancelled: () => new AbortController().signal });
  const sets = [
    { name: 'quotas', strategy: 'Reconcile', resources: [{ kind: 'Secret', name: 'quotas', content: { ref: 'quotas' } }] },
  ] as const;
  const readsAfter = async (minutes: number) => {
    vi.advanceTimersByTime(minutes * 60_000);
    await look({ cluster, allocation, desired: { ...desired, resourceSets: sets } }, observe);
    return resolveSecret.mock.calls.length;
  };
  expect([await readsAfter(0), await readsAfter(59), await readsAfter(59), await readsAfter(61)]).toEqual([1, 1, 1, 2]);
});
