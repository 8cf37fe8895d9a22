import { copyFile, readdir, rmdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { StoreValues } from '../../../activities/seams/store.ts';
import { changeOwnKey, passKeyOn } from '../../../activities/store/change-store-key.ts';
import { openFileStore } from '../../../activities/store/file-store.ts';
import { keyIdOf } from '../../../activities/store/secret-box.ts';
import { unlockStore } from '../../../activities/store/unlock-store.ts';
import { runStoreTool } from '../../../cli/local/store-tool.ts';
import { storeCopies } from '../../../config/store-copies.mjs';
import { keepCopy, passKeyToCopies } from '../../../workers/store-copies.ts';
import { scratchOfTest } from '../../scratch.ts';

const keyIn = (path: string) => ({ kind: 'file', path, create: true }) as const;

async function installation() {
  const home = scratchOfTest();
  const [store, key] = [await openFileStore(join(home, 'store')), keyIn(join(home, 'keys', 'store.json'))];
  const box = await unlockStore(store, key);
  for (const name of ['a', 'b']) await store.put(name, box.encrypt(`secret ${name}`, name));
  const copyOf = (values: StoreValues) => keepCopy({ values, shown: 'here' }, { home, version: 2 });
  const read = async (values: StoreValues, source = key) =>
    (await unlockStore(values, source)).decrypt((await values.get('b')) ?? Buffer.of(), 'b').toString();
  return { home, store, key, copyOf, read };
}

async function keyIdsIn(values: StoreValues): Promise<ReadonlySet<string | undefined>> {
  return new Set(await Promise.all((await values.list('')).map(async (name) => keyIdOf((await values.get(name)) ?? Buffer.of()))));
}

test('after a change of the key, only the new one opens the copy from before a migration', async () => {
  const { home, store, key, copyOf, read } = await installation();
  const path = await copyOf(store);
  const copy = await openFileStore(path);
  // Some archives leave out empty folders.
  for (const each of [path, join(home, 'store')]) await rmdir(join(each, 'tmp'));
  vi.stubEnv('SLIPWAY_HOME', home);
  onTestFinished(() => void vi.unstubAllEnvs());
  await runStoreTool({ kind: 'changeKey' }, 'nothing is lost');
  expect(await read(copy, key)).toBe('secret b');
  expect(await keyIdsIn(copy)).toEqual(await keyIdsIn(store));
});

test('a second run gives a copy the key after an interruption, also after two changes', async () => {
  const { home, store, key, copyOf, read } = await installation();
  const copy = await openFileStore(await copyOf(store));
  await changeOwnKey(store, key.path);
  const put: StoreValues['put'] = (name, value) => (name === 'b' ? Promise.reject(new Error('no space')) : copy.put(name, value));
  await expect(passKeyOn(store, await unlockStore(store, key), { ...copy, put })).rejects.toThrow('no space');
  await changeOwnKey(store, key.path);
  await passKeyToCopies(store, await unlockStore(store, key), home);
  expect([await read(copy), await keyIdsIn(copy)]).toEqual(['secret b', await keyIdsIn(store)]);
});

test('the copy of another store with the same key keeps it', async () => {
  const { home, store, key, copyOf, read } = await installation();
  const [copy, other] = [await openFileStore(await copyOf(store)), await openFileStore(scratchOfTest())];
  const ofOther = keyIn(join(scratchOfTest(), 'key.json'));
  await copyFile(key.path, ofOther.path);
  await unlockStore(other, ofOther);
  await changeOwnKey(other, ofOther.path);
  await passKeyToCopies(other, await unlockStore(other, ofOther), home);
  expect(await read(copy)).toBe('secret b');
});

test('a copy that fails leaves nothing behind, and says that the store was not migrated', async () => {
  const { home, store, copyOf } = await installation();
  const get: StoreValues['get'] = (name) => (name === 'b' ? Promise.reject(new Error('no space')) : store.get(name));
  await expect(copyOf({ ...store, get })).rejects.toThrow(
    `${storeCopies(home)} before its migration: no space. The store was not migrated`,
  );
  expect(await readdir(storeCopies(home))).toEqual([]);
});

test('a home in which the folder of the copies cannot be made is named', async () => {
  const { home, store, copyOf } = await installation();
  await writeFile(storeCopies(home), '');
  await expect(copyOf(store)).rejects.toThrow('Make sure that this folder is writable');
});
