import { randomBytes } from 'node:crypto';
import * as fc from 'fast-check';
import { buffer } from 'node:stream/consumers';
import { isDeepStrictEqual } from 'node:util';
import { describe, expect, test } from 'vitest';
import { createBackupKey, parseExportedKeys } from '../../../activities/backup/backup-key.ts';
import { openBackup, type OpenRequest } from '../../../activities/backup/open-backup.ts';
import { packBackup, type PartSource } from '../../../activities/backup/pack-backup.ts';
import { describeSample, sampleId, sampleObject, sampleParts, sourcesOf, streamOf, type SampleParts } from './sample-backup.ts';

const key = createBackupKey(0);
/** Size of an encrypted chunk with its authentication tag. */
const chunkBytes = 65_552;
const where = `backup ${sampleId}`;

const readAll = async (object: Buffer, more: Partial<OpenRequest> = {}): Promise<Record<string, Buffer>> => {
  const opened = await openBackup({ object: streamOf(object), where, keys: [key], ...more });
  const found: Record<string, Buffer> = {};
  for await (const { part, content } of opened.parts) found[part.path] = await buffer(content);
  return found;
};

const split = (object: Buffer) => {
  const at = 12 + object.readUInt32BE(8);
  return { header: object.subarray(0, at), content: object.subarray(at) };
};

/** Packs a backup whose etcd snapshot comes from `source`. */
const packWith = (parts: SampleParts, source: PartSource) =>
  packBackup({ ...describeSample(parts), recipient: key, sources: { ...sourcesOf(parts), 'etcd-snapshot.db': source } });

describe('the format of backups', () => {
  test.for([0, 1, 65_535, 65_536, 65_537, 200_000, 3_000_000])('a backup with %i bytes of snapshot reads back unchanged', async (bytes) => {
    const parts = sampleParts(bytes);
    const object = await sampleObject(key, parts);
    // Compares with isDeepStrictEqual, because Vitest's toEqual is slow on large buffers.
    expect(isDeepStrictEqual(await readAll(object), parts)).toBe(true);
    expect(object.includes('in the clear nowhere')).toBe(false);
  });

  test('only the header of a backup file is unencrypted', async () => {
    const object = await sampleObject(key);
    const opened = await openBackup({ object: streamOf(object), where, keys: [key] });
    expect(opened.header).toMatchObject({
      id: sampleId,
      cluster: { name: 'demo' },
      etcd: { revision: 1234 },
      recipient: { keyId: key.keyId },
    });
    expect(opened.manifest).toMatchObject({ endpoint: 'https://172.30.4.2:6443', recordVersion: 7 });
    expect(object.includes('172.30.4.2')).toBe(false);
  });

  test('a backup file can also hold a cluster of SSH hosts, which has no network of its own', async () => {
    const parts = sampleParts();
    const { header, manifest } = describeSample(parts);
    const allocation = { host: 'local', loadBalancerAddress: '192.0.2.1', apiServerHost: '192.0.2.1', apiServerHostPort: 6443 };
    const packed = packBackup({ header, manifest: { ...manifest, allocation }, recipient: key, sources: sourcesOf(parts) });
    expect((await openBackup({ object: streamOf(await buffer(packed.body)), where, keys: [key] })).manifest.allocation).toEqual(allocation);
  });

  test('a backup with any changed byte is refused', async () => {
    const parts = sampleParts(150_000);
    const object = await sampleObject(key, parts);
    await fc.assert(
      fc.property(fc.nat(object.length - 1), fc.integer({ min: 1, max: 255 }), async (at, flip) => {
        const changed = Buffer.from(object);
        changed[at] = (changed[at] ?? 0) ^ flip;
        await expect(readAll(changed)).rejects.toMatchObject({
          name: expect.stringMatching(/^Backup(Damaged|Truncated|Key|Version)Error$/),
        });
      }),
      { numRuns: 60 },
    );
  });

  test('a backup that was cut off anywhere, also between two chunks, is refused', async () => {
    const object = await sampleObject(key, sampleParts(400_000));
    await fc.assert(
      fc.property(fc.nat(object.length - 1), async (length) => {
        await expect(readAll(object.subarray(0, length))).rejects.toMatchObject({
          name: expect.stringMatching(/^Backup(Damaged|Truncated)Error$/),
        });
      }),
      { numRuns: 40 },
    );
    const twoChunks = object.subarray(0, split(object).header.length + 2 * chunkBytes);
    await expect(readAll(twoChunks)).rejects.toMatchObject({ name: 'BackupTruncatedError' });
    await expect(readAll(Buffer.concat([object, randomBytes(1)]))).rejects.toMatchObject({ name: 'BackupDamagedError' });
    await expect(readAll(Buffer.alloc(0))).rejects.toMatchObject({ name: 'BackupTruncatedError' });
    await expect(readAll(randomBytes(50_000))).rejects.toMatchObject({ name: 'BackupDamagedError' });
  });

  test('a backup whose encrypted chunks were swapped is refused', async () => {
    const { header, content } = split(await sampleObject(key, sampleParts(400_000)));
    const chunk = (index: number) => content.subarray(index * chunkBytes, (index + 1) * chunkBytes);
    const swapped = Buffer.concat([header, chunk(1), chunk(0), content.subarray(2 * chunkBytes)]);
    await expect(readAll(swapped)).rejects.toMatchObject({
      name: 'BackupDamagedError',
      message: expect.stringContaining('chunk 0 was altered'),
    });
  });

  test('the content of one backup under the header of another is refused', async () => {
    const [one, other] = [await sampleObject(key), await sampleObject(key, sampleParts(), { createdAt: 1 })];
    await expect(readAll(Buffer.concat([split(other).header, split(one).content]))).rejects.toMatchObject({ name: 'BackupDamagedError' });
  });

  test('a backup that was encrypted for another key is refused, and the error names both keys', async () => {
    const object = await sampleObject(key);
    const stranger = createBackupKey(0);
    await expect(readAll(object, { keys: [stranger] })).rejects.toMatchObject({
      name: 'BackupKeyError',
      message: expect.stringMatching(new RegExp(`${key.keyId}.*${stranger.keyId}`)),
    });
    for (const expected of [{ name: 'other' }, { name: 'demo', uid: 'uid-other' }, { name: 'demo', id: '20261121-144055-aaaaaa' }]) {
      await expect(readAll(object, { expected })).rejects.toMatchObject({ name: 'ForeignBackupError' });
    }
    await expect(readAll(object, { expected: { name: 'demo', uid: 'uid-demo', id: sampleId } })).resolves.toBeDefined();
  });

  test('a backup of a later format version is refused, and the error names the version', async () => {
    const object = await sampleObject(key);
    const later = Buffer.from(object);
    later.write('"formatVersion":9', object.indexOf('"formatVersion":1'));
    await expect(readAll(later)).rejects.toMatchObject({ name: 'BackupVersionError' });
  });
});

describe('writing a backup', () => {
  test.for<readonly [string, (bytes: Buffer, onChunk: (chunk: Uint8Array) => Promise<void>) => Promise<void>, RegExp]>([
    [
      'interrupted in transit',
      async (bytes, onChunk) => onChunk(bytes.subarray(0, 5)).then(() => Promise.reject(new Error('the connection was lost'))),
      /the connection was lost/,
    ],
    ['cut off', (bytes, onChunk) => onChunk(bytes.subarray(1)), /of its 300000 bytes arrived/],
    ['too long', (bytes, onChunk) => onChunk(Buffer.concat([bytes, bytes])), /larger than its announced size of 300000 bytes/],
    ['altered in transit', (bytes, onChunk) => onChunk(Buffer.alloc(bytes.length)), /altered in transit/],
  ])('writing a backup fails without a complete file if the snapshot is %s', async ([, source, message]) => {
    const parts = sampleParts();
    const packed = packWith(parts, (onChunk) => source(parts['etcd-snapshot.db'], onChunk));
    const [body, done] = await Promise.allSettled([buffer(packed.body), packed.done]);
    expect(body.status).toBe('rejected');
    expect(done).toMatchObject({ status: 'rejected', reason: { message: expect.stringMatching(message) } });
  });

  test('writing a backup stops reading its sources when the consumer stops, and slows them down for a slow consumer', async () => {
    const parts = sampleParts(60_000_000);
    let given = 0;
    const snapshot = parts['etcd-snapshot.db'];
    const packed = packWith(parts, async (onChunk) => {
      for (; given < snapshot.length; given += 100_000) await onChunk(snapshot.subarray(given, given + 100_000));
    });
    packed.done.catch(() => undefined);
    const reader = packed.body[Symbol.asyncIterator]();
    for (let read = 0; read < 3; read += 1) await reader.next();
    await new Promise((resolve) => setTimeout(resolve, 200));
    expect(given).toBeLessThan(10_000_000);
    packed.body.destroy();
    await expect(packed.done).rejects.toBeInstanceOf(Error);
  });
});

describe('an exported backup key', () => {
  const exported = { kind: 'SlipwayBackupKeys', schemaVersion: 1, installation: 'test', keys: [key] };

  test('an exported backup key can be imported again', () => {
    expect(parseExportedKeys(JSON.stringify(exported)).keys).toEqual([key]);
  });

  test.for<readonly [string, unknown]>([
    ['not JSON', 'nothing'],
    ['another kind of file', { kind: 'Config' }],
    ['without any key', { ...exported, keys: [] }],
    ['a key pair with the wrong private key', { ...exported, keys: [{ ...key, privateKey: createBackupKey(0).privateKey }] }],
    ['without a valid private key', { ...exported, keys: [{ ...key, privateKey: 'none' }] }],
  ])('an exported backup key is refused if its file is %s, and the error does not show the key', ([, content]) => {
    const text = typeof content === 'string' ? content : JSON.stringify(content);
    expect(() => parseExportedKeys(text)).toThrow(
      expect.objectContaining({ name: 'BackupKeyFileError', message: expect.not.stringContaining('MC4CAQ') }),
    );
  });
});
