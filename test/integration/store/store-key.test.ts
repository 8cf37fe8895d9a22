import { chmod, mkdir, readdir, readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { expect, test } from 'vitest';
import { z } from 'zod';
import { StoreKeyFileError } from '../../../activities/store/errors.ts';
import { loadStoreKey } from '../../../activities/store/store-key.ts';
import { scratchOfTest } from '../../scratch.ts';
import { runTogether } from './processes.ts';

test('the store key is created once, in a file that only its owner can read', async () => {
  const folder = join(scratchOfTest(), 'new');
  const path = join(folder, 'key.json');
  const made = await loadStoreKey(path);
  expect((await stat(path)).mode & 0o777).toBe(0o600);
  expect((await stat(folder)).mode & 0o777).toBe(0o700);
  expect(await readdir(folder)).toEqual(['key.json']);
  const again = await loadStoreKey(path);
  expect(again.keyId).toBe(made.keyId);
  expect(again.encryptionKey.equals(made.encryptionKey)).toBe(true);
  expect(made.encryptionKey.symmetricKeySize).toBe(32);
});

test('simultaneous callers in one or several processes get the same store key', async () => {
  const here = join(scratchOfTest(), 'key.json');
  const keys = await Promise.all(Array.from({ length: 20 }, () => loadStoreKey(here)));
  expect(new Set(keys.map(({ keyId }) => keyId)).size).toBe(1);

  const path = join(scratchOfTest(), 'key.json');
  const ids = await runTogether(Array.from({ length: 4 }, () => ({ kind: 'loadKey' as const, path })));
  expect(new Set(ids)).toEqual(new Set([(await loadStoreKey(path)).keyId]));
});

test.each([0o640, 0o604, 0o644, 0o660, 0o601])('a store key file with mode %o is refused with advice to fix it', async (mode) => {
  const path = join(scratchOfTest(), 'key.json');
  await loadStoreKey(path);
  await chmod(path, mode);
  const refusal = loadStoreKey(path);
  await expect(refusal).rejects.toThrow(StoreKeyFileError);
  await expect(refusal).rejects.toThrow(`(mode 0${mode.toString(8)}). Nothing was read. Run: chmod 600 ${path}`);
  await chmod(path, 0o400);
  await expect(loadStoreKey(path)).resolves.toHaveProperty('keyId');
});

test('loading the store key does not change a file without a valid key, and does not show its content in the error', async () => {
  const path = join(scratchOfTest(), 'key.json');
  await loadStoreKey(path);
  const good = z.record(z.string(), z.unknown()).parse(JSON.parse(await readFile(path, 'utf8')));
  const bad = [
    'canary-9d1c',
    '{"encryptionKey":"canary-9d1c"',
    JSON.stringify({ ...good, schemaVersion: 2, note: 'canary-9d1c' }),
    JSON.stringify({ ...good, encryptionKey: 'canary-9d1c' }),
    JSON.stringify({ ...good, encryptionKey: Buffer.alloc(16).toString('base64') }),
    JSON.stringify({ ...good, sealingPrivateKey: Buffer.from('canary-9d1c').toString('base64') }),
    '',
  ];
  for (const content of bad) {
    await writeFile(path, content, { mode: 0o600 });
    const error: unknown = await loadStoreKey(path).catch((caught: unknown) => caught);
    expect(error).toBeInstanceOf(StoreKeyFileError);
    expect(inspect(error)).not.toContain('canary-9d1c');
    expect(await readFile(path, 'utf8')).toBe(content);
  }
});

test("a folder in place of the store key's file is refused", async () => {
  const path = join(scratchOfTest(), 'key.json');
  await mkdir(path, { mode: 0o700 });
  await expect(loadStoreKey(path)).rejects.toThrow(StoreKeyFileError);
});

test('logging or serializing a store key does not show it', async () => {
  const path = join(scratchOfTest(), 'key.json');
  const key = await loadStoreKey(path);
  const secret = key.encryptionKey.export().toString('base64');
  expect(await readFile(path, 'utf8')).toContain(secret);
  expect(inspect(key, { depth: 9, showHidden: true })).not.toContain(secret);
  expect(JSON.stringify(key)).toBe(JSON.stringify({ keyId: key.keyId, encryptionKey: {}, sealingPrivateKey: {} }));
});
