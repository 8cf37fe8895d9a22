import { once } from 'node:events';
import { chmod, mkdir, readdir, stat, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { StoreKeyError, StoreUnavailableError, StoreVersionError } from '../../../activities/store/errors.ts';
import { openFileStore } from '../../../activities/store/file-store.ts';
import { claimStore } from '../../../activities/store/store-identity.ts';
import { storedVersion } from '../../../stored/migrate.ts';
import { scratchOfTest } from '../../scratch.ts';
import { nextMessage, runTogether, startProcess } from './processes.ts';
import { describeStoreContract } from './store-contract.ts';

const openNew = async () => openFileStore(join(scratchOfTest(), 'store'));

describeStoreContract('the file store', openNew);

test("only the owner can read the store's files, whatever the umask", async () => {
  const root = join(scratchOfTest(), 'store');
  const before = process.umask(0);
  try {
    const store = await openFileStore(root);
    await store.put('a/put', Buffer.from('x'));
    await store.createIfAbsent('b/created', Buffer.from('x'));
    await store.appendLine('c/appended', 'x');
  } finally {
    process.umask(before);
  }
  const modes = new Set<string>();
  for (const entry of ['', ...(await readdir(root, { recursive: true }))]) {
    const found = await stat(join(root, entry));
    modes.add(`${found.isDirectory() ? 'folder' : 'file'} ${(found.mode & 0o777).toString(8)}`);
  }
  expect([...modes].toSorted()).toEqual(['file 600', 'folder 700']);
});

test('the store refuses a directory that other users can write to, and says how to change that', async () => {
  const root = scratchOfTest();
  await chmod(root, 0o770);
  await expect(openFileStore(root)).rejects.toThrow(`Run: chmod go-w ${root}`);
  expect(await readdir(root)).toEqual([]);
});

test('the store refuses a path that is no directory', async () => {
  const file = join(scratchOfTest(), 'file');
  await writeFile(file, '');
  await expect(openFileStore(file)).rejects.toThrow(StoreUnavailableError);
});

test("the store's ID stays the same when it is opened again", async () => {
  const root = scratchOfTest();
  const first = await openFileStore(root);
  expect((await openFileStore(root)).id).toBe(first.id);
  expect((await openNew()).id).not.toBe(first.id);
});

test('processes that open a new store at the same time get the same ID', async () => {
  const directory = join(scratchOfTest(), 'new', 'store');
  const ids = await runTogether(Array.from({ length: 4 }, () => ({ kind: 'open' as const, directory })));
  expect(new Set(ids).size).toBe(1);
  expect(ids[0]).toBe((await openFileStore(directory)).id);
});

test('no worker starts on a store that one of a later generation has used', async () => {
  const root = scratchOfTest();
  const claim = async (generation: number) => claimStore(await openFileStore(root), { location: root, generation });
  for (const generation of [9, 28, 28]) await claim(generation);
  await expect(claim(9)).rejects.toThrow('workflow generation 28; this one has 9');
});

test('a store of a later schema version is refused, and not changed', async () => {
  const root = scratchOfTest();
  const store = await openFileStore(root);
  await store.put('store.json', Buffer.from(JSON.stringify({ schemaVersion: storedVersion + 1, id: store.id, more: true })));
  await expect(openFileStore(root)).rejects.toThrow(StoreVersionError);
  await expect(openFileStore(root)).rejects.toThrow(`schema version ${storedVersion + 1}; this Slipway knows ${storedVersion}`);
});

test.each(['', 'no json', '{"schemaVersion":1}', '{"schemaVersion":1,"id":"x"}'])(
  'a store whose identity file has the invalid content %j is refused',
  async (content) => {
    const root = scratchOfTest();
    await (await openFileStore(root)).put('store.json', Buffer.from(content));
    await expect(openFileStore(root)).rejects.toThrow(StoreUnavailableError);
  },
);

test('exactly one of several processes can create the same key in the file store', async () => {
  const directory = scratchOfTest();
  const keys = Array.from({ length: 30 }, (_, index) => `race/${index}`);
  const jobs = ['one', 'two', 'three'].map((value) => ({ kind: 'createIfAbsent' as const, directory, keys, value }));
  const created = (await runTogether(jobs)).flat();
  expect(created).toHaveLength(keys.length);
  expect(new Set(created)).toEqual(new Set(keys));
});

test('lines that several processes append to the file store are never mixed', async () => {
  const directory = scratchOfTest();
  await runTogether([1, 2, 3].map((writer) => ({ kind: 'appendLines' as const, directory, key: 'log', lines: linesOf(writer) })));
  const bytes = await (await openFileStore(directory)).get('log');
  const written = Buffer.from(bytes ?? [])
    .toString('utf8')
    .split('\n')
    .filter((line) => line !== '');
  const expected = [1, 2, 3].flatMap(linesOf);
  // Avoids toEqual, because its diff of such long lines would fill the screen.
  expect(written).toHaveLength(expected.length);
  expect(expected.every((line) => written.includes(line))).toBe(true);
});

test('readers of the file store never see an incomplete value', async () => {
  const store = await openNew();
  const size = 300_000;
  await store.put('big', Buffer.alloc(size, 96));
  const seen = new Set<number>();
  for (let round = 0; round < 20; round += 1) {
    const writing = store.put('big', Buffer.alloc(size, 97 + round));
    for (let read = 0; read < 4; read += 1) {
      const value = (await store.get('big')) ?? new Uint8Array();
      expect(value.length).toBe(size);
      const [first = 0] = value;
      expect(Buffer.alloc(size, first).equals(value)).toBe(true);
      seen.add(first);
    }
    await writing;
  }
  // The reader saw several different values, which proves that its reads overlapped with the writes.
  expect(seen.size).toBeGreaterThan(5);
});

test('a process that is killed while writing to the file store leaves a complete value and no temporary file', async () => {
  const directory = scratchOfTest();
  const store = await openFileStore(directory);
  const size = 2_000_000;
  await store.put('big', Buffer.alloc(size, 65));
  for (let round = 0; round < 3; round += 1) {
    const child = startProcess('putForever');
    await nextMessage(child);
    child.send({ kind: 'putForever', directory, key: 'big', size });
    await nextMessage(child);
    // The delay before the writer is killed differs in each round, so that the kill comes at different points of a write.
    await setTimeout(20 + round * 13);
    child.kill('SIGKILL');
    await once(child, 'exit');
    const value = Buffer.from((await store.get('big')) ?? []);
    expect(value.length).toBe(size);
    expect(Buffer.alloc(size, value[0]).equals(value)).toBe(true);
    expect(await store.list('')).toEqual(['big', 'store.json']);
  }
});

test('opening the store removes the temporary files of processes that have ended, and no others', async () => {
  const root = scratchOfTest();
  await openFileStore(root);
  const [dead, alive] = [join(root, 'tmp', '1-dead'), join(root, 'tmp', '2-alive')];
  await writeFile(dead, 'x');
  await writeFile(alive, 'x');
  const twoHoursAgo = new Date(Date.now() - 2 * 60 * 60 * 1000);
  await utimes(dead, twoHoursAgo, twoHoursAgo);
  await openFileStore(root);
  expect(await readdir(join(root, 'tmp'))).toEqual(['2-alive']);
});

test('the file store refuses a key that is also a folder of other keys', async () => {
  const store = await openNew();
  await store.put('a/b', Buffer.from('x'));
  await expect(store.put('a', Buffer.from('x'))).rejects.toThrow(StoreKeyError);
  await expect(store.get('a')).rejects.toThrow(StoreKeyError);
  await expect(store.put('a/b/c', Buffer.from('x'))).rejects.toThrow(StoreKeyError);
  await expect(store.appendLine('a/b/c', 'x')).rejects.toThrow(StoreKeyError);
  await expect(store.delete('a')).rejects.toThrow(StoreKeyError);
  expect(await store.list('')).toEqual(['a/b', 'store.json']);
});

test('a file system error in the store names the key and the operation, but not the value', async () => {
  const root = scratchOfTest();
  const store = await openFileStore(root);
  // Makes the write fail by putting a folder at the file's path, because file permissions would not stop root.
  await mkdir(join(root, 'data', 'k'), { recursive: true });
  await expect(store.put('k', Buffer.from('canary-7f3a'))).rejects.toThrow(/^cannot write k: /);
  await expect(store.put('k', Buffer.from('canary-7f3a'))).rejects.not.toThrow(/canary/);
});

function linesOf(writer: number): string[] {
  return Array.from({ length: 40 }, (_, index) => `${writer}/${index}/${String(writer).repeat(6000)}`);
}
