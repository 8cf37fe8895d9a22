import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { StoreValues } from '../../../activities/seams/store.ts';
import { copyStore } from '../../../activities/store/copy-store.ts';
import { StoreCopyError } from '../../../activities/store/errors.ts';
import { openFileStore, openFileValues } from '../../../activities/store/file-store.ts';
import { readKeyFile } from '../../../activities/store/store-key.ts';
import { scratchOfTest } from '../../scratch.ts';
import { slipwayIn } from '../../unit/cli/support/run-slipway.ts';

async function prepare() {
  const [source, folder] = [await openFileStore(scratchOfTest()), scratchOfTest()];
  for (const key of ['a', 'b/c', 'd']) await source.put(key, Buffer.from(`value ${key}`));
  const destination = await openFileValues(folder, { create: true });
  const copy = (values: StoreValues = destination, from: StoreValues = source) =>
    copyStore({ values: from, shown: 'source' }, async () => ({ values, shown: 'destination' }), 1_000);
  return { source, folder, destination, copy };
}

test('an interrupted copy of a store cannot be opened, and copying again completes it and drops entries that the source has deleted meanwhile', async () => {
  const { source, folder, destination, copy } = await prepare();
  const put: StoreValues['put'] = async (key, value) => {
    if (key === 'store.json') throw new Error('interrupted');
    await destination.put(key, value);
  };
  await expect(copy({ ...destination, put })).rejects.toThrow('interrupted');
  await expect(openFileStore(folder)).rejects.toThrow('is a copy that was not finished');
  await expect(copy(destination, await openFileStore(scratchOfTest()))).rejects.toThrow('destination is not empty');
  await source.delete('d');
  expect(await copy()).toMatchObject({ id: source.id, count: 2, bytes: 16 });
  expect(await (await openFileStore(folder)).list('')).toEqual(['a', 'b/c', 'copied.json', 'store.json']);
});

test.each<[string, (places: { readonly source: StoreValues; readonly destination: StoreValues }) => Promise<void>]>([
  ['a worker changes a value of the source', ({ source }) => source.appendLine('d', 'more')],
  ['a worker adds a value to the source', ({ source }) => source.put('e', Buffer.from('new'))],
  ['the destination alters a value', ({ destination }) => destination.put('d', Buffer.from('value x'))],
])('a copy of a store is not marked as finished if %s meanwhile', async (_, disturb) => {
  const { source, folder, destination, copy } = await prepare();
  const put: StoreValues['put'] = async (key, value) => {
    await destination.put(key, value);
    if (key === 'd') await disturb({ source, destination });
  };
  await expect(copy({ ...destination, put })).rejects.toThrow('the copy differs from its source');
  await expect(openFileStore(folder)).rejects.toThrow('is a copy that was not finished');
});

test('copying never overwrites a store, not even a finished copy of the same one', async () => {
  const { source, destination, copy } = await prepare();
  await copy();
  await source.put('a', Buffer.from('newer'));
  await expect(copy()).rejects.toThrow(StoreCopyError);
  expect(Buffer.from((await destination.get('a')) ?? []).toString()).toBe('value a');
});

test.each([
  [['store', 'copy', '--to', 'postgres://me:canary@127.0.0.1/db'], {}, '--to contains a password'],
  [['store', 'copy', '--from', 'mysql://me:canary@127.0.0.1/db'], {}, '--from is not a store address'],
  [['store', 'copy', '--to', ''], {}, '--to is not a store address'],
  [['store', 'copy'], {}, '--from and --to are both '],
  ...['postgres:/me:canary@db/x', 'postgres//db/x', 'host=db password=canary', 'me:canary@db/x', '~/store', 's3://bucket/x'].map(
    (store) => [['up'], { SLIPWAY_STORE: store }, 'SLIPWAY_STORE is not a store address'] satisfies [string[], object, string],
  ),
])('slipway %j with the environment %j is refused for its store address before anything is created', async (args, env, message) => {
  const home = scratchOfTest();
  const { code, stderr } = await slipwayIn(home)(args, { env });
  expect({ code, stderr }).toEqual({ code: 2, stderr: expect.stringContaining(message) });
  expect(stderr).not.toContain('canary');
  expect(await readdir(home)).toEqual([]);
});

test('slipway store key generate writes a private file, and never overwrites one', async () => {
  const home = scratchOfTest();
  const file = join(home, 'key.json');
  expect(await slipwayIn(home)(['store', 'key', 'generate', '-f', file])).toMatchObject({ code: 0, stdout: '' });
  expect((await stat(file)).mode & 0o777).toBe(0o600);
  expect(await readKeyFile(file)).toHaveProperty('keyId');
  const before = await readFile(file, 'utf8');
  expect(await slipwayIn(home)(['store', 'key', 'generate', '-f', file])).toMatchObject({ code: 12 });
  expect(await readFile(file, 'utf8')).toBe(before);
});
