import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { inspect } from 'node:util';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Store } from '../../../activities/seams/store.ts';
import { createClusterSecrets, type ClusterSecrets } from '../../../activities/store/cluster-secrets.ts';
import {
  ClusterDeletedError,
  ClusterNotDeletedError,
  SecretBoxError,
  SecretNotFoundError,
  StoreKeyError,
} from '../../../activities/store/errors.ts';
import type { ClusterIdentity } from '../../../domain/state/identity.ts';
import { anyCharacter } from '../../any-character.ts';
import { openTestStore } from './open-store.ts';
import { runTogether } from './processes.ts';
import { sampleEntry } from './sample-records.ts';

/** Returns the names and contents of all files below a directory. */
async function everything(directory: string): Promise<string> {
  const entries = await readdir(directory, { recursive: true, withFileTypes: true });
  const files = entries.filter((entry) => entry.isFile()).map((entry) => join(entry.parentPath, entry.name));
  return [...files, ...(await Promise.all(files.map((file) => readFile(file, 'latin1'))))].join('\n');
}

async function ensureAndLoad(secrets: ClusterSecrets, identity: ClusterIdentity) {
  await secrets.ensure(identity);
  return { pki: await secrets.loadPki(identity.uid), ssh: await secrets.loadSshKey(identity.uid) };
}

test("a cluster's certificates and SSH key are created only once", async () => {
  const { secrets, identity } = await openTestStore();
  const first = await ensureAndLoad(secrets, identity);
  expect(first.ssh.publicKey).toMatch(/^ssh-ed25519 [A-Za-z0-9+/=]+ slipway-demo$/);
  expect(await ensureAndLoad(secrets, identity)).toEqual(first);
  const other = await ensureAndLoad(secrets, { ...identity, uid: 'uid-2' });
  expect(other.pki.ca.privateKeyPem).not.toBe(first.pki.ca.privateKeyPem);
});

test('simultaneous callers get the same certificates and keys for a cluster', async () => {
  const { secrets, identity } = await openTestStore();
  const answers = await Promise.all(Array.from({ length: 12 }, () => ensureAndLoad(secrets, identity)));
  expect(new Set(answers.map((answer) => JSON.stringify(answer))).size).toBe(1);
  const hosts = await Promise.all(Array.from({ length: 12 }, () => secrets.ensureHostKey('uid-1', 'machine-1')));
  expect(new Set(hosts.map(({ fingerprint }) => fingerprint)).size).toBe(1);
});

test('simultaneous processes get the same certificates and keys for a cluster', async () => {
  const { secrets, directory, keyFile } = await openTestStore();
  const jobs = Array.from({ length: 3 }, () => ({ kind: 'ensureSecrets' as const, directory, keyFile, uid: 'uid-9' }));
  const answers = (await runTogether(jobs)).map((answer) => JSON.stringify(answer));
  expect(new Set(answers).size).toBe(1);
  expect(answers[0]).toContain(JSON.stringify(await secrets.loadPki('uid-9')));
});

test('each Machine has its own SSH host key, which never changes', async () => {
  const { secrets } = await openTestStore();
  const one = await secrets.ensureHostKey('uid-1', 'machine-1');
  expect(one.fingerprint).toMatch(/^SHA256:[A-Za-z0-9+/]{43}$/);
  expect(await secrets.ensureHostKey('uid-1', 'machine-1')).toEqual(one);
  expect((await secrets.ensureHostKey('uid-1', 'machine-2')).publicKey).not.toBe(one.publicKey);
  expect((await secrets.ensureHostKey('uid-2', 'machine-1')).publicKey).not.toBe(one.publicKey);
});

test.each(['a/b', '../x', '', 'A'])("the store refuses %j as a Machine's UID", async (machineUid) => {
  const { secrets, store } = await openTestStore();
  await expect(secrets.ensureHostKey('uid-1', machineUid)).rejects.toThrow(StoreKeyError);
  expect(await store.list('clusters/')).toEqual([]);
});

test('equal secret texts get the same reference, which resolves to the text', async () => {
  const { secrets } = await openTestStore();
  await fc.assert(
    fc.property(fc.string({ unit: anyCharacter }), async (plain) => {
      const ref = await secrets.internSecret('uid-1', plain);
      expect(ref).toMatch(/^uid-1\/[0-9a-f]{64}$/);
      expect(await secrets.internSecret('uid-1', plain)).toBe(ref);
      expect(await secrets.resolveSecret(ref)).toBe(plain);
    }),
    { numRuns: 30 },
  );
});

test.each(['', 'canary-4a', 'uid-1/canary-4a', `../x/${'0'.repeat(64)}`, `uid-1/../${'0'.repeat(64)}`])(
  'the store refuses %j as a reference to a secret, and does not repeat it in the error',
  async (ref) => {
    const { secrets } = await openTestStore();
    const refusal = new SecretNotFoundError('the value is not a reference to a secret');
    await expect(secrets.resolveSecret(ref)).rejects.toThrow(refusal);
  },
);

test('the store lists all secret texts of one cluster, and none of another', async () => {
  const { secrets } = await openTestStore();
  for (const plain of ['one', 'two', 'one']) await secrets.internSecret('uid-1', plain);
  await secrets.internSecret('uid-2', 'three');
  expect((await secrets.listInterned('uid-1')).toSorted()).toEqual(['one', 'two']);
  expect(await secrets.listInterned('uid-3')).toEqual([]);
});

test('the error for a missing secret names it', async () => {
  const { secrets } = await openTestStore();
  const ref = `uid-1/${'0'.repeat(64)}`;
  await expect(secrets.resolveSecret(ref)).rejects.toThrow(SecretNotFoundError);
  await expect(secrets.loadPki('uid-1')).rejects.toThrow('the store holds no secret clusters/uid-1/secrets/pki');
});

test("no secret can be read in the store's files", async () => {
  const { secrets, identity, directory, records } = await openTestStore();
  await secrets.ensure(identity);
  await secrets.ensureHostKey('uid-1', 'machine-1');
  await secrets.internSecret('uid-1', 'canary-e7d2');
  await records.appendJournal('uid-1', sampleEntry('1'));
  const pki = await secrets.loadPki('uid-1');
  const bytes = await everything(directory);
  expect(bytes).toContain('InitControlPlane');
  const keyLines = [pki.ca, pki.etcdCa, pki.frontProxyCa, pki.serviceAccount].map((pair) => pair.privateKeyPem.split('\n')[1] ?? '');
  for (const needle of [...keyLines, 'PRIVATE KEY', 'BEGIN', 'canary-e7d2']) {
    expect(needle).not.toBe('');
    expect(bytes).not.toContain(needle);
  }
});

test('after its deletion, a cluster has no secrets and gets no new ones', async () => {
  const { secrets, identity, store, records } = await openTestStore();
  await secrets.ensure(identity);
  await secrets.ensureHostKey('uid-1', 'machine-1');
  const ref = await secrets.internSecret('uid-1', 'canary');
  await secrets.ensure({ ...identity, uid: 'uid-10' });
  await records.appendJournal('uid-1', sampleEntry('1'));

  await expect(secrets.deleteAll('uid-1')).rejects.toThrow(ClusterNotDeletedError);
  expect(await secrets.resolveSecret(ref)).toBe('canary');

  await records.markDeleted('uid-1', 5_000);
  await secrets.deleteAll('uid-1');
  await secrets.deleteAll('uid-1');
  expect(await store.list('clusters/uid-1/secrets/')).toEqual([]);
  expect(await records.readJournal('uid-1')).toHaveLength(1);
  await expect(secrets.ensure(identity)).rejects.toThrow(ClusterDeletedError);
  await expect(secrets.ensureHostKey('uid-1', 'machine-1')).rejects.toThrow(ClusterDeletedError);
  await expect(secrets.internSecret('uid-1', 'canary')).rejects.toThrow(ClusterDeletedError);
  await expect(secrets.loadPki('uid-1')).rejects.toThrow(SecretNotFoundError);
  expect(await store.list('clusters/uid-1/secrets/')).toEqual([]);
  await expect(secrets.loadPki('uid-10')).resolves.toHaveProperty('ca');
});

test('a cluster deleted while its secrets are created keeps none of them', async () => {
  // Tries each point at which the cluster can be deleted: before the first call to the store, before the second, and so on.
  for (let stopBefore = 1; stopBefore <= 10; stopBefore += 1) {
    const { secrets, store, box, identity, records } = await openTestStore();
    let calls = 0;
    const pausing = new Proxy(store, {
      get(target, property: keyof Store) {
        const member = target[property];
        if (typeof member !== 'function') return member;
        return async (...input: unknown[]) => {
          calls += 1;
          if (calls === stopBefore) {
            await records.markDeleted('uid-1', 5_000);
            await secrets.deleteAll('uid-1');
          }
          return Reflect.apply(member, target, input) as unknown;
        };
      },
    });
    const late = createClusterSecrets({ store: pausing, box });
    await late.ensure(identity).catch(() => undefined);
    expect(await records.isDeleted('uid-1')).toBe(true);
    expect(await store.list('clusters/uid-1/secrets/')).toEqual([]);
  }
});

test('a stored secret that was changed or swapped with another is refused, and the error does not show it', async () => {
  const { secrets, store } = await openTestStore();
  const one = await secrets.internSecret('uid-1', 'canary-a');
  const [target = ''] = await store.list('clusters/uid-1/secrets/interned/');
  await secrets.internSecret('uid-1', 'canary-b');
  const [source = ''] = (await store.list('clusters/uid-1/secrets/interned/')).filter((key) => key !== target);
  await store.put(target, (await store.get(source)) ?? new Uint8Array());
  const error: unknown = await secrets.resolveSecret(one).catch((caught: unknown) => caught);
  expect(error).toBeInstanceOf(SecretBoxError);
  expect(inspect(error)).not.toContain('canary');
});

test('a cluster created from a backup gets the secrets that were selected from the backup, and newly generated ones for all others', async () => {
  const { secrets, identity } = await openTestStore();
  const old = { ...identity, uid: 'uid-old' };
  await secrets.ensure(old);
  const pki = await secrets.loadPki('uid-old');
  const texts = { interned: { 'uid-old/1': 'text' }, delivered: { 'uid-old/2': 'object' } };
  for (let time = 0; time < 2; time += 1) {
    const references = await secrets.restore('uid-1', { ...texts, pki });
    expect([...references.keys()]).toEqual(['uid-old/1', 'uid-old/2']);
    expect(await Promise.all([...references.values()].map((reference) => secrets.resolveSecret(reference)))).toEqual(['text', 'object']);
    expect([...references.values()].every((reference) => reference.startsWith('uid-1/'))).toBe(true);
  }
  await secrets.ensure(identity);
  expect(await secrets.loadPki('uid-1')).toEqual(pki);
  expect(await secrets.loadSshKey('uid-1')).not.toEqual(await secrets.loadSshKey('uid-old'));
  // A cluster that is restored without certificates gets newly generated ones.
  await secrets.restore('uid-2', texts);
  await secrets.ensure({ ...identity, uid: 'uid-2' });
  expect((await secrets.loadPki('uid-2')).serviceAccount).not.toEqual(pki.serviceAccount);
  await expect(secrets.restore('uid-2', { ...texts, pki })).rejects.toMatchObject({ name: 'RecordConflictError' });
});
