import { describe, expect, test } from 'vitest';
import { createHistoryActivities } from '../../../activities/entry/history-activities.ts';
import { ClusterNotFoundError, RevisionNotFoundError } from '../../../activities/runtime/request-errors.ts';
import { createClusterRecords } from '../../../activities/store/cluster-records.ts';
import { createClusterSecrets } from '../../../activities/store/cluster-secrets.ts';
import { openFileStore } from '../../../activities/store/file-store.ts';
import { createSecretBox } from '../../../activities/store/secret-box.ts';
import { loadStoreKey } from '../../../activities/store/store-key.ts';
import { desired } from '../domain/support/clusters.ts';
import { sampleEntry, sampleRecord } from '../../integration/store/sample-records.ts';
import { scratchOfFile } from '../../scratch.ts';

// A real store in which cluster "demo" was created, deleted with its secrets, and created again. The tests only read it.
const directory = scratchOfFile();
const store = await openFileStore(`${directory}/store`);
const secrets = createClusterSecrets({ store, box: createSecretBox(await loadStoreKey(`${directory}/key.json`)) });
const records = createClusterRecords(store);
const history = createHistoryActivities({ records });

async function create(entry: string): Promise<string> {
  const uid = await records.reserveUid('demo');
  await records.save(sampleRecord({ installation: store.id, version: 1, uid }));
  await records.appendJournal(uid, sampleEntry(`${entry}/accepted`), sampleEntry(`${entry}/step`));
  return uid;
}

const first = await create('first');
await records.markDeleted(first, 5_000);
await secrets.deleteAll(first);
await records.appendJournal(first, sampleEntry('first/ended'));
const second = await create('second');
await records.reserveUid('reserved');
for (const [index, replicas] of [1, 3, 5].entries()) {
  const revision = index + 1;
  await records.saveRevision(second, revision, { desired: desired(replicas), actor: 'ada', reason: `reason ${revision}`, at: revision });
}

const current = { revision: 3, desired: desired(5) };

describe("reading a cluster's revisions", () => {
  test("a cluster's history lists each revision with its reason and changes", async () => {
    const answer = await history.readRevisions({ name: 'demo' });
    expect(answer.uid).toBe(second);
    expect(answer.revisions.map(({ revision, reason, changes }) => [revision, reason, changes.length])).toEqual([
      [1, 'reason 1', 0],
      [2, 'reason 2', 1],
      [3, 'reason 3', 1],
    ]);
    expect(answer).not.toHaveProperty('undo');
  });

  test("a cluster's history returns the revision that an undo restores", async () => {
    expect((await history.readRevisions({ name: 'demo', undo: { current } })).undo).toMatchObject({ revision: 2 });
    expect((await history.readRevisions({ name: 'demo', undo: { current, toRevision: 1 } })).undo).toMatchObject({
      revision: 1,
      desired: { controlPlane: { replicas: 1 } },
    });
  });

  test('reading a cluster revision that does not exist fails, and the error lists the existing ones', async () => {
    const missing = history.readRevisions({ name: 'demo', undo: { current, toRevision: 7 } });
    await expect(missing).rejects.toThrow(RevisionNotFoundError);
    await expect(missing).rejects.toThrow('cluster demo: there is no revision 7; there are 1, 2, 3');
    await expect(history.readRevisions({ name: 'nobody' })).rejects.toThrow(ClusterNotFoundError);
  });
});

describe("reading a cluster's history", () => {
  test('if several clusters have had the same name, the history shows the newest and lists the earlier ones', async () => {
    const page = await history.readHistory({ name: 'demo', limit: 10 });
    expect(page.uid).toBe(second);
    expect(page.entries.map(({ id }) => id)).toEqual(['second/accepted', 'second/step']);
    expect(page.clusters).toEqual([
      { uid: second, createdAt: 1_000 },
      { uid: first, createdAt: 1_000, deletedAt: 5_000 },
    ]);
  });

  test('the journal of a deleted cluster can be read even after its secrets were removed', async () => {
    const page = await history.readHistory({ name: 'demo', uid: first, limit: 2 });
    expect(page.entries.map(({ id }) => id)).toEqual(['first/step', 'first/ended']);
    expect(page.from).toBe(1);
  });

  test.each([
    [{ name: 'nobody' }, 'the store has no record of cluster nobody'],
    [{ name: 'reserved' }, 'the store has no record of cluster reserved'],
    [{ name: 'demo', uid: 'uid-of-another' }, 'the store has no record of cluster demo with the UID uid-of-another'],
  ])('reading the history fails for the unknown cluster %j', async (wanted, message) => {
    const failure = history.readHistory({ ...wanted, limit: 1 });
    await expect(failure).rejects.toThrow(ClusterNotFoundError);
    await expect(failure).rejects.toThrow(message);
  });
});
