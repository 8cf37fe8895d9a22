import { execFileSync } from 'node:child_process';
import { createReadStream, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { pickFromTar } from '../../../activities/hosts/pick-from-tar.ts';
import { scratchOfFile } from '../../scratch.ts';

const folder = scratchOfFile();
const contents = { first: 'a'.repeat(1500), exact: 'b'.repeat(1024), empty: '', last: 'c' };
for (const [name, content] of Object.entries(contents)) writeFileSync(join(folder, name), content);
const archive = execFileSync('tar', ['-C', folder, '-cf', '-', ...Object.keys(contents)]);

async function* inPieces(size: number, seen: { bytes: number }): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < archive.length; at += size) {
    seen.bytes = Math.min(at + size, archive.length);
    yield archive.subarray(at, at + size);
  }
}

async function pick(names: readonly string[], size: number) {
  const seen = { bytes: 0 };
  const picked = await buffer(pickFromTar(inPieces(size, seen), names));
  return { listed: execFileSync('tar', ['-tf', '-'], { input: picked, encoding: 'utf8' }), picked, read: seen.bytes };
}

test.each([100, 512, 700, 1_000_000])(
  'the tar filter extracts whole entries from an archive that arrives in pieces of %d bytes',
  async (size) => {
    const { listed, picked } = await pick(['exact', 'last', 'empty'], size);
    expect(listed).toBe('exact\nempty\nlast\n');
    expect(execFileSync('tar', ['-xOf', '-', 'exact'], { input: picked, encoding: 'utf8' })).toBe(contents.exact);
    expect(execFileSync('tar', ['-xOf', '-', 'last'], { input: picked, encoding: 'utf8' })).toBe(contents.last);
  },
);

test('the tar filter stops reading after the last requested entry', async () => {
  const { listed, read } = await pick(['first'], 100);
  expect(listed).toBe('first\n');
  expect(read).toBeLessThan(3000);
});

test('the tar filter fails if a requested entry is missing', async () => {
  await expect(pick(['first', 'other'], 512)).rejects.toThrow('before other was read');
});

test.each(['first', 'last'])('the tar filter fails if the archive is cut off before the end of entry "%s"', async (name) => {
  await expect(buffer(pickFromTar(Readable.from(archive.subarray(0, 1000)), [name]))).rejects.toThrow('Unexpected end of data');
});

async function* failing(): AsyncGenerator<Uint8Array> {
  yield archive.subarray(0, 1000);
  throw new Error('the disk failed');
}

test.each(['first', 'last'])('the tar filter passes on a read error that comes before the end of entry "%s"', async (name) => {
  await expect(buffer(pickFromTar(failing(), [name]))).rejects.toThrow('the disk failed');
});

test('the tar filter copies entries that are larger than its buffers, in small pieces', async () => {
  const large = 'x'.repeat(300_000);
  for (const name of ['one', 'two', 'three']) writeFileSync(join(folder, name), large);
  execFileSync('tar', ['-C', folder, '-cf', join(folder, 'large.tar'), 'one', 'two', 'three']);
  const pieces: Uint8Array[] = [];
  for await (const piece of pickFromTar(createReadStream(join(folder, 'large.tar')), ['one', 'three'])) pieces.push(piece);
  expect(Math.max(...pieces.map(({ length }) => length))).toBeLessThanOrEqual(64 * 1024);
  expect(execFileSync('tar', ['-xOf', '-'], { input: Buffer.concat(pieces), encoding: 'utf8' })).toBe(large + large);
});
