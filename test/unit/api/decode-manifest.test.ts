import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { decodeManifest } from '../../../api/read/decode-manifest.ts';

const TEXT = 'kind: Cluster\nmetadata:\n  name: süd # Größe\n';

async function* give(...chunks: readonly Uint8Array[]): AsyncGenerator<Uint8Array> {
  yield* chunks;
}

test.for([
  ['UTF-16 without a byte order mark', Buffer.from('kind: Cluster', 'utf16le'), 1, 2],
  ['ISO 8859-1', Buffer.from(TEXT, 'latin1'), 3, 10],
  ['UTF-8 that is cut off within a character', Buffer.from(TEXT).subarray(0, TEXT.indexOf('ü') + 1), 3, 10],
  ['UTF-8 with one byte of another encoding', Buffer.concat([Buffer.from(TEXT), Buffer.from([0x23, 0xe4, 0x0a])]), 4, 2],
] as const)('refuses a manifest in %s, and names the place of the first character that is not UTF-8', async ([, bytes, line, column]) => {
  expect(await decodeManifest(give(bytes), 'a.yaml')).toEqual({
    problem: {
      source: 'a.yaml',
      document: 1,
      path: '',
      line,
      column,
      reason: 'Syntax error',
      message: 'the file is not UTF-8: this character cannot be read',
      expected: 'save the file as UTF-8',
    },
  });
});

test.for([
  ['a gzip file', gzipSync(TEXT), 'the file is compressed with gzip'],
  ['an Excel workbook', Buffer.from('PK\u0003\u0004\u0014\u0000'), 'the file is a ZIP archive or an Excel workbook'],
] as const)('the error for a manifest file that is really %s names that format', async ([, bytes, message]) => {
  expect(await decodeManifest(give(bytes), 'a.yaml')).toMatchObject({ problem: { line: 1, column: 1, message } });
});

test('reading a manifest from an endless source stops at the size limit, and closes the source', async () => {
  const [chunk, state] = [new Uint8Array(64 * 1024).fill(0x23), { given: 0, isClosed: false }];
  async function* endless(): AsyncGenerator<Uint8Array> {
    try {
      for (;;) {
        state.given += chunk.length;
        yield chunk;
      }
    } finally {
      state.isClosed = true;
    }
  }
  expect(await decodeManifest(endless(), 'a')).toMatchObject({
    problem: { reason: 'Too long', message: 'the manifest is larger than 2 MiB' },
  });
  expect(state).toEqual({ given: 4 * 1024 * 1024 + chunk.length, isClosed: true });
});
