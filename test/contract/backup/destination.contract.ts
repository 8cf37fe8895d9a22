import { randomBytes } from 'node:crypto';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import type { BackupDestination } from '../../../activities/seams/backup-destination.ts';
import { join } from 'node:path';
import { createBackupKey } from '../../../activities/backup/backup-key.ts';
import { createOutbox } from '../../../activities/changes/outbox.ts';
import { sealPiece } from '../../../activities/changes/piece-format.ts';
import { listPieces, readPieces } from '../../../activities/changes/stored-pieces.ts';
import { scratchOfTest } from '../../scratch.ts';

const { signal } = new AbortController();
const quiet = { signal, onProgress: (): void => undefined };

async function* pieces(content: Buffer, size = 300_000): AsyncGenerator<Buffer> {
  for (let at = 0; at < content.length; at += size) yield content.subarray(at, at + size);
}

async function* thenFail(content: Buffer): AsyncGenerator<Buffer> {
  yield* pieces(content);
  throw new Error('the source is gone');
}

async function* endless(): AsyncGenerator<Buffer> {
  for (;;) yield randomBytes(1_000_000);
}

const read = async (destination: BackupDestination, key: string): Promise<Buffer | undefined> => {
  const body = await destination.open(key, signal);
  return body === undefined ? undefined : buffer(body);
};

const keys = async (destination: BackupDestination, prefix: string) => (await destination.list(prefix, signal)).map(({ key }) => key);

/** Contract tests that every backup destination must pass. */
export function describeDestination(create: () => Promise<BackupDestination>): void {
  test.for([1, 200_000, 40_000_000])('a backup destination lists a stored object of %i bytes and returns it unchanged', async (bytes) => {
    const destination = await create();
    const content = randomBytes(bytes);
    const progress: number[] = [];
    const key = `sizes/uid/${bytes}.slipway-backup`;
    expect(await destination.put(key, Readable.from(pieces(content)), { signal, onProgress: (sent) => progress.push(sent) })).toBe(true);
    expect(await destination.list('sizes/', signal)).toContainEqual({ key, bytes });
    expect((await read(destination, key))?.equals(content)).toBe(true);
    expect(await destination.readBeginning(key, 1000, signal)).toEqual(content.subarray(0, 1000));
    expect(progress.at(-1)).toBe(bytes);
  });

  test("a backup destination lists a cluster's objects sorted by key, and deleting an object twice is harmless", async () => {
    const destination = await create();
    for (const key of ['order/b/2', 'order/a/1', 'order-of-others/a/1', 'order/a/3']) {
      await destination.put(key, Readable.from(pieces(randomBytes(10))), quiet);
    }
    expect(await keys(destination, 'order/')).toEqual(['order/a/1', 'order/a/3', 'order/b/2']);
    for (let time = 0; time < 2; time += 1) await destination.delete('order/a/3', signal);
    expect(await keys(destination, 'order/')).toEqual(['order/a/1', 'order/b/2']);
    expect(await keys(destination, 'nobody/')).toEqual([]);
  });

  test('pieces of recorded changes reach a backup destination at once, or from the outbox after its outage', async () => {
    const [destination, key, cluster] = [await create(), createBackupKey(0), { name: 'recorded', uid: 'uid' }];
    let isAway = true;
    const put: BackupDestination['put'] = (...args) => (isAway ? Promise.reject(new Error('away')) : destination.put(...args));
    const outbox = createOutbox(join(scratchOfTest(), 'outbox'), { ...destination, put });
    const changes = [1, 2].map((revision) => ({ revision, at: revision, key: '/\u00FF', value: randomBytes(100_000) }));
    for (const change of changes) {
      const piece = { cluster, chain: 0, from: change.revision - 1, to: change.revision, since: 0, until: change.at };
      await outbox.add(piece, await sealPiece(piece, { changes: [change] }, key), signal);
      expect(await outbox.list(signal)).toHaveLength(isAway ? 1 : 0);
      isAway = false;
      await outbox.deliver(signal);
    }
    const access = { destination, signal };
    const stored = await Array.fromAsync(readPieces(access, await listPieces(access, cluster), [key]));
    expect(stored).toMatchObject(changes.map((change) => ({ content: { changes: [change] } })));
  });

  test('reading an object that the backup destination does not have returns undefined', async () => {
    const destination = await create();
    expect(await destination.open('missing/a/1', signal)).toBeUndefined();
    expect(await destination.readBeginning('missing/a/1', 10, signal)).toBeUndefined();
  });

  test('a backup destination never replaces an existing object, and closes the stream of the second upload', async () => {
    const destination = await create();
    const [first, second] = [randomBytes(1000), Readable.from(pieces(randomBytes(1000)))];
    expect(await destination.put('once/a/1', Readable.from(pieces(first)), quiet)).toBe(true);
    expect(await destination.put('once/a/1', second, quiet)).toBe(false);
    expect((await read(destination, 'once/a/1'))?.equals(first)).toBe(true);
    expect(second.destroyed).toBe(true);
  });

  test.for([1000, 40_000_000])(
    "a backup upload whose source fails after %i bytes leaves no object, and returns the source's error",
    async (bytes) => {
      const destination = await create();
      await expect(destination.put(`failed/a/${bytes}`, Readable.from(thenFail(randomBytes(bytes))), quiet)).rejects.toThrow(
        'the source is gone',
      );
      expect(await keys(destination, 'failed/')).toEqual([]);
    },
  );

  test('an aborted backup upload leaves no object, and closes its source', async () => {
    const destination = await create();
    const abort = new AbortController();
    const body = Readable.from(endless());
    const putting = destination.put('given-up/a/1', body, {
      signal: abort.signal,
      onProgress: (bytes) => void (bytes > 20_000_000 && abort.abort(new Error('enough'))),
    });
    await expect(putting).rejects.toThrow('enough');
    expect(body.destroyed).toBe(true);
    expect(await keys(destination, 'given-up/')).toEqual([]);
  });
}
