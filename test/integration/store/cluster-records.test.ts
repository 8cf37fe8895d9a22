import { appendFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import { createClusterSeeds } from '../../../activities/store/cluster-seeds.ts';
import { PlainSecretError, RecordConflictError, StoreKeyError, StoreVersionError } from '../../../activities/store/errors.ts';
import { storedVersion } from '../../../stored/migrate.ts';
import { openTestStore } from './open-store.ts';
import { sampleDesired, sampleEntry, sampleMachine, sampleRecord } from './sample-records.ts';

test('a saved cluster record can be loaded unchanged', async () => {
  const { records, installation } = await openTestStore();
  expect(await records.load('uid-1')).toBeUndefined();
  const record = sampleRecord({ installation, version: 3, machines: ['demo-cp-a'] });
  expect(await records.save(record)).toBe('saved');
  expect(await records.load('uid-1')).toEqual(record);
});

test('saving an older version of a cluster record changes nothing', async () => {
  const { records, store, installation } = await openTestStore();
  const newer = sampleRecord({ installation, version: 12, machines: ['a', 'b'] });
  await records.save(newer);
  expect(await records.save(sampleRecord({ installation, version: 9, machines: ['a'] }))).toBe('superseded');
  expect(await records.load('uid-1')).toEqual(newer);
  expect(await store.list('clusters/uid-1/records/')).toHaveLength(1);
});

test('the highest version of a cluster record wins, whatever the order of writes and even if they are simultaneous', async () => {
  const versions = fc.array(fc.integer({ min: 0, max: 2_000_000 }), { minLength: 1, maxLength: 12 });
  await fc.assert(
    fc.property(versions, fc.boolean(), async (arrivals, together) => {
      const { records, store, installation } = await openTestStore();
      const save = (version: number) => records.save(sampleRecord({ installation, version, machines: [`m-${version}`] }));
      if (together) await Promise.all(arrivals.map(save));
      else for (const version of arrivals) await save(version);
      const highest = Math.max(...arrivals);
      const loaded = await records.load('uid-1');
      expect(loaded?.version).toBe(highest);
      expect(loaded?.machines).toEqual([sampleMachine(`m-${highest}`)]);
      expect(await records.save(sampleRecord({ installation, version: highest + 1 }))).toBe('saved');
      expect(await store.list('clusters/uid-1/records/')).toHaveLength(1);
    }),
    { numRuns: 20 },
  );
});

test('readers always find a cluster record while it is being replaced', async () => {
  const { records, installation } = await openTestStore();
  await records.save(sampleRecord({ installation, version: 0 }));
  let highest = 0;
  for (let version = 1; version < 40; version += 1) {
    const saving = records.save(sampleRecord({ installation, version }));
    const seen = (await Promise.all([1, 2, 3].map(() => records.load('uid-1')))).map((record) => record?.version ?? -1);
    expect(Math.min(...seen)).toBeGreaterThanOrEqual(highest);
    await saving;
    highest = version;
  }
});

test('the store refuses a different cluster record under the same version, because it comes from a second writer', async () => {
  const { records, installation } = await openTestStore();
  const first = sampleRecord({ installation, version: 4, machines: ['a'] });
  await records.save(first);
  expect(await records.save(structuredClone(first))).toBe('saved');
  await expect(records.save(sampleRecord({ installation, version: 4, machines: ['b'] }))).rejects.toThrow(RecordConflictError);
  expect(await records.load('uid-1')).toEqual(first);
});

test('the store refuses the record of a cluster that belongs to another store', async () => {
  const { records, store } = await openTestStore();
  await expect(records.save(sampleRecord({ installation: 'other', version: 1 }))).rejects.toThrow(
    `cluster demo (UID uid-1) belongs to store other, but this worker uses store ${store.id}`,
  );
  expect(await store.list('clusters/')).toEqual([]);
});

test.each(['', 'a/b', '../x', 'A', 'x'.repeat(64)])("the store refuses %j as a cluster's UID", async (uid) => {
  const { records, installation } = await openTestStore();
  await expect(records.load(uid)).rejects.toThrow(StoreKeyError);
  await expect(records.save(sampleRecord({ installation, version: 1, uid }))).rejects.toThrow(StoreKeyError);
  await expect(records.markDeleted(uid, 1)).rejects.toThrow(StoreKeyError);
});

test('looking a cluster up by name finds the existing one, not deleted ones', async () => {
  const { records, installation } = await openTestStore();
  const create = async (uid: string, name = 'demo') => {
    await records.takeName(name, uid);
    await records.save(sampleRecord({ installation, version: 1, uid, name }));
  };
  await create('old');
  await records.markDeleted('old', 5_000);
  await create('new');
  await create('else', 'demo-2');
  expect((await records.findByName('demo'))?.identity.uid).toBe('new');
  expect(await records.findByName('nobody')).toBeUndefined();
  expect((await records.list()).map(({ identity }) => identity.uid)).toEqual(['else', 'new']);
  await create('twin');
  await expect(records.findByName('demo')).rejects.toThrow('2 live clusters named demo (UIDs new, twin)');
});

test("listing clusters does not reread unchanged records, and listing clusters with alerts reads no other cluster's record", async () => {
  const { records, store, installation } = await openTestStore();
  const alerts = [{ machine: 'a', signal: 'alert/Down', id: '1', message: 'down', since: 0, heardAt: 0 }] as const;
  await records.save(sampleRecord({ installation, version: 1, uid: 'quiet' }));
  await records.save({ ...sampleRecord({ installation, version: 1, uid: 'alerted' }), standing: { alerts } });
  const get = vi.spyOn(store, 'get');
  expect(await records.listAlerted()).toMatchObject([{ identity: { uid: 'alerted' } }]);
  expect(get.mock.calls.join()).not.toContain('quiet');
  await records.list();
  await records.save(sampleRecord({ installation, version: 2, uid: 'alerted' }));
  get.mockClear();
  expect((await records.list()).map(({ version }) => version)).toEqual([2, 1]);
  expect(get.mock.calls.join()).not.toContain('quiet');
  expect([await records.listAlerted(), await store.list('alerted/')]).toEqual([[], []]);
});

test('a cluster made from a backup is found by name once its record is saved, even before the name is reserved', async () => {
  const { records, store, installation } = await openTestStore();
  await createClusterSeeds(store).begin({ uid: 'uid-1', name: 'demo', attempt: { workflowId: 'w', runId: 'r' } });
  expect(await records.findByName('demo')).toBeUndefined();
  await records.save(sampleRecord({ installation, version: 1 }));
  expect((await records.findByName('demo'))?.identity.uid).toBe('uid-1');
});

test('finding a cluster by its name reads no record of another cluster', async () => {
  const { records, store, installation } = await openTestStore();
  const uid = await records.reserveUid('demo');
  await records.save(sampleRecord({ installation, version: 1, uid }));
  await store.put(`clusters/${await records.reserveUid('other')}/records/000000000001.json`, Buffer.from('reading this fails'));
  expect((await records.findByName('demo'))?.identity.uid).toBe(uid);
});

test('appending to a long journal reads only its end, and an old entry that is appended again is returned only once', async () => {
  const { records, store } = await openTestStore();
  const old = Array.from({ length: 3000 }, (_, index) => sampleEntry(`old-${index}`));
  await store.put('clusters/uid-1/journal.jsonl', Buffer.from(old.map((entry) => `${JSON.stringify(entry)}\n`).join('')));
  const [get, getEnd] = [vi.spyOn(store, 'get'), vi.spyOn(store, 'getEnd')];
  await records.appendJournal('uid-1', sampleEntry('old-0', { at: 9 }), sampleEntry('new'));
  expect(get).not.toHaveBeenCalled();
  expect(getEnd.mock.calls.map(([, bytes]) => bytes < 40_000)).toEqual([true]);
  expect(await records.readJournal('uid-1')).toEqual([...old, sampleEntry('new')]);
});

test('a cluster name keeps its reserved UID until the cluster is deleted, also for simultaneous requests', async () => {
  const { records } = await openTestStore();
  const uids = new Set(await Promise.all(Array.from({ length: 20 }, () => records.reserveUid('demo'))));
  expect(uids.size).toBe(1);
  const [uid = ''] = uids;
  expect(await records.reserveUid('demo')).toBe(uid);
  expect(await records.reserveUid('demo-2')).not.toBe(uid);
  await records.markDeleted(uid, 1);
  const next = new Set(await Promise.all(Array.from({ length: 20 }, () => records.reserveUid('demo'))));
  expect(next.size).toBe(1);
  expect(next).not.toContain(uid);
});

test('the recorded deletion of a cluster is final, and keeps the time of the first request, the record and the journal', async () => {
  const { records, installation } = await openTestStore();
  await records.save(sampleRecord({ installation, version: 1 }));
  await records.appendJournal('uid-1', sampleEntry('1'));
  expect(await records.isDeleted('uid-1')).toBe(false);
  await records.markDeleted('uid-1', 5_000);
  await records.markDeleted('uid-1', 6_000);
  expect(await records.isDeleted('uid-1')).toBe(true);
  expect((await records.load('uid-1'))?.identity.name).toBe('demo');
  await records.appendJournal('uid-1', sampleEntry('2'));
  expect(await records.readJournal('uid-1')).toHaveLength(2);
  await records.save(sampleRecord({ installation, version: 2 }));
  expect((await records.load('uid-1'))?.deletedAt).toBe(5_000);
});

test("a deletedAt field in a saved cluster record is ignored unless the store has recorded the cluster's deletion", async () => {
  const { records, installation } = await openTestStore();
  await records.save({ ...sampleRecord({ installation, version: 1 }), deletedAt: 4_000 });
  expect((await records.load('uid-1'))?.deletedAt).toBeUndefined();
});

test('the store refuses a cluster record with another schema version', async () => {
  const { records, store, installation } = await openTestStore();
  const newer = { ...sampleRecord({ installation, version: 1 }), schemaVersion: storedVersion + 1 };
  await store.put('clusters/uid-1/records/000000000001.json', Buffer.from(JSON.stringify(newer)));
  await expect(records.load('uid-1')).rejects.toThrow(StoreVersionError);
});

test('the store refuses a cluster record or specification revision that contains a secret in clear text instead of a reference', async () => {
  const { records, store, installation } = await openTestStore();
  const file = { path: '/etc/x', owner: 'root:root', permissions: '0600', append: false };
  const user = { name: 'u', sshAuthorizedKeys: [] };
  const bootstraps = [
    { bootstrap: { files: [{ ...file, content: { plain: 'canary-1' } }] }, field: 'files[0].content' },
    { bootstrap: { users: [user, { ...user, passwd: { sealed: 'canary-1' } }] }, field: 'users[1].passwd' },
    { bootstrap: { preKubeadmCommands: [{ plain: 'canary-1' }] }, field: 'preKubeadmCommands[0]' },
    { bootstrap: { postKubeadmCommands: [{ ref: 'r' }, { plain: 'canary-1' }] }, field: 'postKubeadmCommands[1]' },
  ];
  for (const { bootstrap, field } of bootstraps) {
    const desired = sampleDesired({ bootstrap });
    const content = { desired, actor: 'me', reason: 'apply', at: 1 };
    const refusals = [records.save(sampleRecord({ installation, version: 1, desired })), records.saveRevision('uid-1', 1, content)];
    for (const refusal of refusals) {
      const error: unknown = await refusal.catch((caught: unknown) => caught);
      expect(error).toBeInstanceOf(PlainSecretError);
      expect(String(error)).toContain(`machineDeployments[demo-md-0].bootstrap.${field}`);
      expect(String(error)).not.toContain('canary');
    }
  }
  expect(await store.list('clusters/')).toEqual([]);
  const desired = sampleDesired({ bootstrap: { files: [{ ...file, content: { ref: 'uid-1/abc' } }] } });
  expect(await records.save(sampleRecord({ installation, version: 1, desired }))).toBe('saved');
});

test("a revision of a cluster's specification cannot be changed after it was saved", async () => {
  const { records } = await openTestStore();
  await records.saveRevision('uid-1', 2, scaledTo(3));
  await records.saveRevision('uid-1', 10, scaledTo(4));
  await records.saveRevision('uid-1', 1, scaledTo(2));
  await records.saveRevision('uid-1', 2, { ...scaledTo(3), at: 8, actor: 'a retry' });
  await expect(records.saveRevision('uid-1', 2, scaledTo(5))).rejects.toThrow(RecordConflictError);
  expect(await records.listRevisions('uid-1')).toEqual([
    { revision: 1, ...scaledTo(2) },
    { revision: 2, ...scaledTo(3) },
    { revision: 10, ...scaledTo(4) },
  ]);
});

test('the journal stores each entry once, in order', async () => {
  const { records, store } = await openTestStore();
  expect(await records.readJournal('uid-1')).toEqual([]);
  const [one, two, three] = [sampleEntry('1'), sampleEntry('2', { actor: 'me', attempts: 3 }), sampleEntry('3')];
  await records.appendJournal('uid-1', one);
  await records.appendJournal('uid-1', one, two, { ...two, at: 9 });
  await records.appendJournal('uid-1');
  await records.appendJournal('uid-1', two, one, three);
  await records.appendJournal('uid-2', sampleEntry('else'));
  expect(await records.readJournal('uid-1')).toEqual([one, two, three]);
  const lines = Buffer.from((await store.get('clusters/uid-1/journal.jsonl')) ?? []).toString('utf8');
  expect(lines.trimEnd().split('\n')).toHaveLength(3);
});

test('a journal entry that two Temporal workers have written at the same time is read once, in its first version', async () => {
  const { records, store } = await openTestStore();
  const entries = [sampleEntry('1'), sampleEntry('1', { at: 9 }), sampleEntry('2')];
  for (const entry of entries) await store.appendLine('clusters/uid-1/journal.jsonl', JSON.stringify(entry));
  expect(await records.readJournal('uid-1')).toEqual([sampleEntry('1'), sampleEntry('2')]);
});

test('simultaneous writers lose no journal entry, and add none twice', async () => {
  const { records } = await openTestStore();
  const ids = Array.from({ length: 30 }, (_, index) => `entry-${index}`);
  await Promise.all([...ids, ...ids].map((id) => records.appendJournal('uid-1', sampleEntry(id))));
  const read = await records.readJournal('uid-1');
  expect(read).toHaveLength(ids.length);
  expect(new Set(read.map((entry) => entry.id))).toEqual(new Set(ids));
});

test('an incomplete line in the journal affects no other entry', async () => {
  const { records, directory } = await openTestStore();
  await records.appendJournal('uid-1', sampleEntry('1'));
  await appendFile(join(directory, 'data', 'clusters', 'uid-1', 'journal.jsonl'), '{"id":"2","at":1');
  await records.appendJournal('uid-1', sampleEntry('2'), sampleEntry('3'));
  expect((await records.readJournal('uid-1')).map(({ id }) => id)).toEqual(['1', '2', '3']);
});

function scaledTo(replicas: number) {
  return { desired: sampleDesired({ replicas }), actor: 'me', reason: 'scale', at: 7 };
}

test('a damaged record is named, hides no other cluster, and is not taken for a deleted one', async () => {
  const { records, store, installation } = await openTestStore();
  const intact = sampleRecord({ installation, version: 3 });
  await records.save(intact);
  await records.takeName('cut', 'uid-2');
  await store.put('clusters/uid-2/records/000000000007.json', Buffer.from('{"schemaVer'));
  await store.put('seeds/uid-3.json', Buffer.of());
  expect(await records.listUnended()).toEqual([intact]);
  expect(await records.listDamaged()).toMatchObject([{ name: 'cut', version: 7, problem: expect.stringContaining('adopt cluster/cut') }]);
  await expect(records.findByName('cut')).rejects.toThrow(StoreVersionError);
  expect(await records.findByName('other')).toBeUndefined();

  const older = { ...intact, identity: { installation, name: 'cut', uid: 'uid-2' } };
  await records.replaceDamaged(older);
  expect([await records.findByName('cut'), await records.listDamaged()]).toEqual([older, []]);
});

test("a deleted cluster's damaged record and tombstone leave its name free, and its machines alone", async () => {
  const { records, store, installation } = await openTestStore();
  await records.takeName('demo', 'uid-0');
  for (const key of ['records/000000000001.json', 'deleted.json']) await store.put(`clusters/uid-0/${key}`, Buffer.of());
  await records.takeName('demo', 'uid-1');
  await records.save(sampleRecord({ installation, version: 1 }));
  expect((await records.findByName('demo'))?.identity.uid).toBe('uid-1');
  expect(await records.listByName('demo')).toMatchObject([{ uid: 'uid-1' }, { uid: 'uid-0', isReleased: true }]);
});
