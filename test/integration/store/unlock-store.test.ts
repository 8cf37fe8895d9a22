import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { describe, expect, test } from 'vitest';
import { StoreKeyFileError } from '../../../activities/store/errors.ts';
import { openFileStore } from '../../../activities/store/file-store.ts';
import type { KeySource } from '../../../activities/store/key-source.ts';
import { createSecretBox, keyIdOf } from '../../../activities/store/secret-box.ts';
import { loadStoreKey } from '../../../activities/store/store-key.ts';
import { unlockStore } from '../../../activities/store/unlock-store.ts';
import { unpackReleasedHome } from '../../e2e/harness/released-home.ts';
import { scratchOfTest } from '../../scratch.ts';
import { changeOwnKey, changeStoreKey, finishKeyChange } from '../../../activities/store/change-store-key.ts';
import { seal } from '../../../api/secrets/sealed-box.ts';

/** Returns the key settings of a new host: a key file that does not exist yet and may be created. */
async function newHost() {
  return { kind: 'file', path: join(scratchOfTest(), 'keys', 'store.json'), create: true } as const;
}

async function usedStore() {
  const [store, first] = [await openFileStore(scratchOfTest()), await newHost()];
  const box = await unlockStore(store, first);
  return { store, first, box, keyId: (await loadStoreKey(first.path)).keyId, text: await readFile(first.path, 'utf8') };
}

test('a second host that opens an encrypted store generates no key of its own, and is told which key it needs', async () => {
  const [{ store, keyId }, second] = [await usedStore(), await newHost()];
  await expect(unlockStore(store, second)).rejects.toThrow(`encrypted with key ${keyId}, and the key file ${second.path} does not exist`);
  expect(existsSync(second.path)).toBe(false);
});

test("of several hosts that start on a new store at the same time, one sets the store's encryption key and the others are refused", async () => {
  const [store, hosts] = [await openFileStore(scratchOfTest()), await Promise.all([1, 2, 3, 4].map(newHost))];
  const started = (await Promise.allSettled(hosts.map((host) => unlockStore(store, host)))).map(({ status }) => status === 'fulfilled');
  expect(started.filter(Boolean)).toHaveLength(1);
  expect(hosts.map(({ path }) => existsSync(path))).toEqual(started);
});

test('workers of one host that start on a new store at the same time get the same key', async () => {
  const [store, host] = [await openFileStore(scratchOfTest()), await newHost()];
  const boxes = await Promise.all([1, 2, 3, 4].map(() => unlockStore(store, host)));
  expect(new Set(boxes.map(({ publicKey }) => publicKey)).size).toBe(1);
});

test("unlocking a store refuses another store's key, and a key with the right ID that was altered", async () => {
  const [{ store, keyId }, other] = [await usedStore(), await usedStore()];
  await expect(unlockStore(store, other.first)).rejects.toThrow(
    `key ${keyId}, and the key file ${other.first.path} holds key ${other.keyId}`,
  );
  const altered = { kind: 'environment', text: other.text.replace(other.keyId, keyId) } as const;
  await expect(unlockStore(store, altered)).rejects.toThrow('SLIPWAY_STORE_KEY holds an altered key with that ID');
});

test("the store's encryption key can come from a file, the environment or a command, and the store holds no part of it", async () => {
  const { store, first, box, text } = await usedStore();
  const sources: KeySource[] = [
    { ...first, create: false },
    { kind: 'environment', text },
    { kind: 'command', command: `cat '${first.path}'` },
  ];
  for (const source of sources) {
    expect((await unlockStore(store, source)).decrypt(box.encrypt('secret', 'k'), 'k').toString()).toBe('secret');
  }
  expect(await store.list('')).toEqual(['key-id.json', 'store.json']);
  expect(Object.keys(JSON.parse(Buffer.from((await store.get('key-id.json')) ?? []).toString()))).toEqual(['keyId', 'fingerprint']);
});

test.each<[KeySource, string]>([
  [
    { kind: 'file', path: '/nowhere/key.json', create: false },
    'does not exist. Nothing was changed. For a new store, run: slipway store key',
  ],
  [{ kind: 'environment', text: 'canary' }, 'SLIPWAY_STORE_KEY contains no valid store key'],
  [{ kind: 'command', command: 'echo canary' }, 'the output of SLIPWAY_STORE_KEY_COMMAND contains no valid store key'],
  [{ kind: 'command', command: 'echo canary; echo canary >&2; exit 7' }, 'SLIPWAY_STORE_KEY_COMMAND ended with status 7'],
])('unlocking a store refuses the key source %j without quoting its content, and records no key', async (source, message) => {
  const store = await openFileStore(scratchOfTest());
  const error: unknown = await unlockStore(store, source).catch((caught: unknown) => caught);
  expect(error).toBeInstanceOf(StoreKeyFileError);
  expect(String(error)).toContain(message);
  expect(inspect(error)).not.toContain('canary');
  expect(await store.list('')).toEqual(['store.json']);
});

describe('a store that has secrets but no record of its key', () => {
  test.each(['8bf4e5a', '8f7c8551'])(
    'a store of release %s without a record of its key accepts only the key that encrypted its secrets, and records it',
    async (release) => {
      const home = scratchOfTest();
      await unpackReleasedHome(release, home);
      const [store, path] = [await openFileStore(join(home, 'store')), join(home, 'keys', 'store.json')];
      const [{ keyId }, before, second, other] = [await loadStoreKey(path), await store.list(''), await newHost(), await usedStore()];
      await expect(unlockStore(store, second)).rejects.toThrow(`encrypted with key ${keyId}`);
      expect(existsSync(second.path)).toBe(false);
      await expect(unlockStore(store, other.first)).rejects.toThrow(`holds key ${other.keyId}`);
      await expect(unlockStore(store, { kind: 'environment', text: other.text.replace(other.keyId, keyId) })).rejects.toThrow('altered');
      expect(await store.list('')).toEqual(before);
      await unlockStore(store, { kind: 'file', path, create: true });
      expect(await store.list('')).toEqual([...before, 'key-id.json'].toSorted());
    },
  );

  test('a store whose secrets are encrypted partly with a lost key and partly with its replacement can be unlocked with the replacement', async () => {
    const [store, lost, present] = [await openFileStore(scratchOfTest()), await newHost(), await newHost()];
    await store.put('a', createSecretBox(await loadStoreKey(lost.path)).encrypt('old', 'a'));
    await store.put('b', createSecretBox(await loadStoreKey(present.path)).encrypt('new', 'b'));
    await unlockStore(store, present);
    await expect(unlockStore(store, lost)).rejects.toThrow(StoreKeyFileError);
  });
});

async function beforeChange() {
  const [used, next] = [await usedStore(), await newHost()];
  for (const name of ['a', 'b']) await used.store.put(name, used.box.encrypt(`secret ${name}`, name));
  await loadStoreKey(next.path);
  const read = async (source: KeySource, name: string) =>
    (await unlockStore(used.store, source)).decrypt((await used.store.get(name)) ?? Buffer.of(), name).toString();
  return { ...used, next, read };
}

describe('changing the key', () => {
  test('the old key opens nothing afterwards, and names and sealed values stay valid through two changes', async () => {
    const [{ store, first, box, next, read }, third] = [await beforeChange(), await newHost()];
    expect(await changeStoreKey(store, first, next.path)).toEqual({ count: 2, damaged: [] });
    await expect(unlockStore(store, first)).rejects.toThrow('Set SLIPWAY_STORE_KEY_FILE to the file with the new key');
    const values = await Promise.all((await store.list('')).map(async (name) => keyIdOf((await store.get(name)) ?? Buffer.of())));
    expect(new Set(values)).toEqual(new Set([undefined, (await loadStoreKey(next.path)).keyId]));

    await expect(changeStoreKey(store, next, first.path)).rejects.toThrow('has had the key');
    await loadStoreKey(third.path);
    await changeStoreKey(store, next, third.path);
    const changed = await unlockStore(store, third);
    const unsealed = [box, changed].map(({ publicKey }) => Buffer.from(changed.unseal(seal(publicKey, 'x', 'c'), 'c')).toString());
    expect([await read(third, 'a'), changed.fingerprint('x'), unsealed]).toEqual(['secret a', box.fingerprint('x'), ['x', 'x']]);
  });

  test.for([0, 2, 3])('after %i writes and an interruption, a worker starts with its own key file', async (writes) => {
    const { store, first, read } = await beforeChange();
    let left = writes;
    const put: typeof store.put = (name, value) => (left-- > 0 ? store.put(name, value) : Promise.reject(new Error('no space')));
    await expect(changeOwnKey({ ...store, put }, first.path)).rejects.toThrow('no space');
    await finishKeyChange(store, first);
    expect(await read(first, 'b')).toBe('secret b');
  });

  test('a damaged secret is named, and does not stop the change', async () => {
    const { store, first, box, read } = await beforeChange();
    await store.put('0-cut', box.encrypt('secret', '0-cut').subarray(0, -1));
    expect(await changeOwnKey(store, first.path)).toEqual({ count: 2, damaged: ['0-cut'] });
    expect(await read(first, 'b')).toBe('secret b');
  });

  test.for([0, 1, 2, 3])('after %i writes and an interruption, one key opens all secrets and a second run ends it', async (writes) => {
    const { store, first, next, read } = await beforeChange();
    let left = writes;
    const put: typeof store.put = (name, value) => (left-- > 0 ? store.put(name, value) : Promise.reject(new Error('no space')));
    await expect(changeStoreKey({ ...store, put }, first, next.path)).rejects.toThrow('no space');
    expect(await read(writes < 2 ? first : next, 'b')).toBe('secret b');
    await changeStoreKey(store, first, next.path);
    expect([await changeStoreKey(store, first, next.path), await read(next, 'b')]).toEqual([{ count: 0, damaged: [] }, 'secret b']);
  });
});
