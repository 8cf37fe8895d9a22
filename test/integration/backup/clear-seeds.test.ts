import { describe, expect, test } from 'vitest';
import { clearAbandonedSeeds } from '../../../activities/store/clear-seeds.ts';
import { createClusterSeeds } from '../../../activities/store/cluster-seeds.ts';
import type { ClusterLookup } from '../../../activities/temporal/lookups.ts';
import { running } from '../../unit/domain/recovery/recoveries.ts';
import { openTestStore } from '../store/open-store.ts';
import { sampleRecord } from '../store/sample-records.ts';

const nobody: ClusterLookup = { find: async () => undefined };
/** A lookup in which only cluster "demo" exists, with the UID uid-demo. */
const demo: ClusterLookup = { find: async (name) => (name === 'demo' ? running(1, 0) : undefined) };

/** Creates a store with what a terminated restore from a backup leaves behind: a secret of a cluster that was never created. */
async function leaveBehind(uid: string) {
  const { store, records, secrets } = await openTestStore();
  const seeds = createClusterSeeds(store);
  await seeds.begin({ uid, name: 'demo', attempt: { workflowId: 'cluster/demo/recover-onto-1', runId: 'run' } });
  await secrets.internSecret(uid, 'kind: EncryptionConfiguration');
  const clear = (clusters: ClusterLookup, underWay = false) =>
    clearAbandonedSeeds({ seeds, isUnderWay: async () => underWay, clusters, records, secrets, now: () => 5 });
  return { store, seeds, records, secrets, clear };
}

describe('stored data of a terminated attempt to create a cluster from a backup', () => {
  test('the data left by a terminated restore into a new cluster is removed, and nothing can be stored for that cluster afterwards', async () => {
    const { store, seeds, records, secrets, clear } = await leaveBehind('uid-1');
    await clear(nobody);
    expect(await store.list('clusters/uid-1/secrets/')).toEqual([]);
    expect(await seeds.list()).toEqual([]);
    expect(await records.isDeleted('uid-1')).toBe(true);
    await expect(secrets.internSecret('uid-1', 'late')).rejects.toMatchObject({ name: 'ClusterDeletedError' });
    await clear(nobody);
    // The cluster's name is no longer reserved, so a new cluster of that name gets another UID.
    expect(await records.reserveUid('demo')).not.toBe('uid-1');
  });

  test('the data of a restore into a new cluster is kept while the restore may still continue', async () => {
    const { store, seeds, clear } = await leaveBehind('uid-1');
    await clear(nobody, true);
    expect(await store.list('clusters/uid-1/secrets/')).toHaveLength(1);
    expect(await seeds.list()).toMatchObject([{ uid: 'uid-1', name: 'demo' }]);
  });

  test('the data left by a terminated restore into a new cluster is kept if that cluster exists, even if the store has no record of it yet', async () => {
    for (const { uid, clusters, isRecorded } of [
      { uid: 'uid-1', clusters: nobody, isRecorded: true },
      { uid: 'uid-demo', clusters: demo, isRecorded: false },
    ]) {
      const { store, seeds, records, clear } = await leaveBehind(uid);
      if (isRecorded) await records.save(sampleRecord({ installation: store.id, version: 1, uid }));
      await clear(clusters);
      expect(await store.list(`clusters/${uid}/secrets/`)).toHaveLength(1);
      expect(await seeds.list()).toEqual([]);
      expect(await records.reserveUid('demo')).toBe(uid);
    }
  });

  test('the data left by a terminated restore into a new cluster is removed if another cluster now has that name', async () => {
    const { store, clear } = await leaveBehind('uid-1');
    await clear(demo);
    expect(await store.list('clusters/uid-1/secrets/')).toEqual([]);
  });

  test("the data left by a terminated restore does not prevent reusing the cluster's name after the cluster was deleted", async () => {
    const { store, seeds, records, clear } = await leaveBehind('uid-1');
    await records.save(sampleRecord({ installation: store.id, version: 1 }));
    await records.markDeleted('uid-1', 4);
    const successor = await records.reserveUid('demo');
    await clear(nobody);
    expect(await seeds.list()).toEqual([]);
    expect(await records.reserveUid('demo')).toBe(successor);
  });
});
