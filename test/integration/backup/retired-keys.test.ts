import { expect, test } from 'vitest';
import { createBackupKeys } from '../../../activities/backup/backup-keys.ts';
import { createRetiredKeys } from '../../../activities/backup/retired-keys.ts';
import { createClusterPki } from '../../../activities/pki/cluster-pki.ts';
import { fingerprintOf } from '../../../activities/pki/fingerprint.ts';
import { openTestStore } from '../store/open-store.ts';
import { openBackups } from './open-backups.ts';

test('a store that has only an older export makes a new backup key, because the destination lists that one as rotated out', async () => {
  const { keys, activities, destination } = await openBackups();
  const exported = await keys.export();
  await activities.rotateBackupKey();

  const { store, box } = await openTestStore();
  const later = createBackupKeys({ store, box, now: Date.now });
  await later.import(exported.keys, 'ada');
  const before = await later.ensureCurrent();
  await createRetiredKeys(store, destination).exchange();

  expect(before).toEqual(exported.keys[0]);
  expect(await later.ensureCurrent()).not.toEqual(before);
});

test("a new cluster does not get a manifest's authority that was rotated out", async () => {
  const { secrets, retired } = await openBackups();
  const { ca } = await createClusterPki(Date.now());
  const create = async (uid: string) => {
    const refer = async (text: string) => ({ ref: await secrets.internSecret(uid, text) });
    const provided = { ca: { certificate: await refer(ca.certificatePem), privateKey: await refer(ca.privateKeyPem) } };
    await secrets.ensure({ installation: 'test', name: 'demo', uid }, provided);
    return fingerprintOf((await secrets.loadPki(uid)).ca);
  };

  expect(await create('first')).toBe(fingerprintOf(ca));
  await retired.add('first', [fingerprintOf(ca)]);
  expect(await create('second')).not.toBe(fingerprintOf(ca));
});
