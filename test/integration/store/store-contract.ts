import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { StoreKeyError } from '../../../activities/store/errors.ts';
import type { Store } from '../../../activities/seams/store.ts';

/** Tests what every Store must do. `open` returns a new, empty one. */
export function describeStoreContract(name: string, open: () => Promise<Store>): void {
  describe(`${name} keeps the Store contract`, () => {
    test('a store returns the value that was put last under a key', async () => {
      const store = await open();
      expect(await store.get('a/b')).toBeUndefined();
      await store.put('a/b', Buffer.from('one'));
      await store.put('a/b', Buffer.from([0, 255, 10]));
      expect([...((await store.get('a/b')) ?? [])]).toEqual([0, 255, 10]);
    });

    test("a store's key with an empty value counts as existing", async () => {
      const store = await open();
      await store.put('empty', new Uint8Array());
      expect(text(await store.get('empty'))).toBe('');
      expect(await store.createIfAbsent('empty', Buffer.from('x'))).toBe(false);
    });

    test("a store's method createIfAbsent succeeds for one of many callers, and all get its value", async () => {
      const store = await open();
      const callers = Array.from({ length: 40 }, (_, index) => `caller ${index}`);
      const created = await Promise.all(callers.map((value) => store.createIfAbsent('race/key', Buffer.from(value))));
      expect(created.filter(Boolean)).toHaveLength(1);
      expect(text(await store.get('race/key'))).toBe(callers[created.indexOf(true)]);
    });

    test("a store's createIfAbsent succeeds again after a delete, and delete can be repeated", async () => {
      const store = await open();
      await store.put('k', Buffer.from('old'));
      await store.delete('k');
      await store.delete('k');
      expect(await store.get('k')).toBeUndefined();
      expect(await store.createIfAbsent('k', Buffer.from('new'))).toBe(true);
      expect(text(await store.get('k'))).toBe('new');
    });

    test("lines appended to a store's key at the same time are never mixed", async () => {
      const store = await open();
      const lines = Array.from({ length: 60 }, (_, index) => `${index}:${'x'.repeat(index * 200)}`);
      await Promise.all(lines.map((line) => store.appendLine('log/lines', line)));
      const written = text(await store.get('log/lines')) ?? '';
      expect(written.endsWith('\n')).toBe(true);
      const whole = written.split('\n').filter((line) => line !== '');
      expect(whole).toHaveLength(lines.length);
      expect(lines.every((line) => whole.includes(line))).toBe(true);
    });

    test("a line appended to a store's key starts on a new line after the existing value, and a put or delete discards it", async () => {
      const store = await open();
      await store.put('log', Buffer.from('one\ntor'));
      await store.appendLine('log', 'two');
      await store.appendLine('log', 'drei ä');
      expect(text(await store.get('log'))).toBe('one\ntor\ntwo\ndrei ä\n');
      await store.put('log', Buffer.from('new'));
      expect(text(await store.get('log'))).toBe('new');
      await store.appendLine('log', 'gone');
      await store.delete('log');
      await store.appendLine('log', 'alone');
      expect(text(await store.get('log'))).toBe('alone\n');
      expect(await store.createIfAbsent('log', Buffer.from('x'))).toBe(false);
      expect(await store.list('l')).toEqual(['log']);
    });

    test("a store's method getEnd returns the last bytes of the value that get returns", async () => {
      const store = await open();
      expect(await store.getEnd('log', 5)).toBeUndefined();
      const line = fc.stringMatching(/^[a-z]{0,12}$/);
      await fc.assert(
        fc.property(line, fc.array(line, { maxLength: 5 }), fc.integer({ min: 1, max: 50 }), async (first, lines, bytes) => {
          await store.put('log', Buffer.from(first));
          for (const one of lines) await store.appendLine('log', one);
          expect(text(await store.getEnd('log', bytes))).toBe(text(await store.get('log'))?.slice(-bytes));
        }),
        { numRuns: 40 },
      );
    });

    test('a store refuses to append a line that contains a line break, and writes nothing', async () => {
      const store = await open();
      await expect(store.appendLine('log', 'a\nb')).rejects.toThrow(StoreKeyError);
      expect(await store.get('log')).toBeUndefined();
    });

    test('listing a store returns exactly the keys with the prefix, sorted', async () => {
      const key = fc.array(fc.constantFrom('a', 'b', 'ab', 'a-b', 'a.b', '0'), { minLength: 1, maxLength: 3 });
      const keys = fc.uniqueArray(
        key.map((parts) => `${parts.join('/')}/end`),
        { maxLength: 12 },
      );
      const prefix = fc.constantFrom('', 'a', 'a/', 'a/b', 'ab', 'a-', 'a.b/', 'none/', '0/a/en');
      await fc.assert(
        fc.property(keys, prefix, async (all, start) => {
          const store = await open();
          for (const one of all) await store.put(one, Buffer.from(one));
          const before = all.filter((one) => one.startsWith(start)).toSorted((a, b) => (a < b ? -1 : 1));
          expect((await store.list(start)).filter((one) => one !== 'store.json')).toEqual(before);
        }),
        { numRuns: 25 },
      );
    });

    test('a list leaves out the folders that it is told to', async () => {
      const store = await open();
      for (const key of ['a/1/x', 'a/10/x', 'a/2/1/x', 'a/2/3/1/x', 'b/1/x']) await store.put(key, Buffer.from(key));
      expect(await store.list('a/', new Set(['1']))).toEqual(['a/10/x', 'a/2/3/1/x']);
    });

    const shapes = ['', '/', 'a//b', '/a', 'a/', '..', 'a/../b', './a'];
    const characters = ['A', 'a b', 'ä', 'a\\b', 'a\u0000', 'x'.repeat(201)];
    test.each([...shapes, ...characters])('a store refuses the key %j', async (key) => {
      const store = await open();
      const value = Buffer.from('v');
      await expect(store.get(key)).rejects.toThrow(StoreKeyError);
      await expect(store.getEnd(key, 1)).rejects.toThrow(StoreKeyError);
      await expect(store.put(key, value)).rejects.toThrow(StoreKeyError);
      await expect(store.createIfAbsent(key, value)).rejects.toThrow(StoreKeyError);
      await expect(store.appendLine(key, 'v')).rejects.toThrow(StoreKeyError);
      await expect(store.delete(key)).rejects.toThrow(StoreKeyError);
    });

    test.each(['../', 'a/../', '/', 'a//', 'A'])('listing a store refuses the invalid key prefix %j', async (prefix) => {
      await expect((await open()).list(prefix)).rejects.toThrow(StoreKeyError);
    });
  });
}

function text(bytes: Uint8Array | undefined): string | undefined {
  return bytes === undefined ? undefined : Buffer.from(bytes).toString('utf8');
}
