import { appendFileSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { postToWebhook } from '../../../activities/webhook/webhook.ts';
import { readKeyFile } from '../../../cli/backup/key-file.ts';
import { parseKubeconfig, readKubeconfig } from '../../../cli/kubeconfig/document.ts';
import { lastLogLines } from '../../../client/local/read-files.ts';
import { scratchOfFile } from '../../scratch.ts';

/** Size of a sparse file that uses no disk space. It is longer than the longest string in Node, so reading it whole fails. */
const tooLong = 3 * 1024 ** 3;
const folder = scratchOfFile();
const path = join(folder, 'large');

beforeAll(() => {
  writeFileSync(path, '');
  truncateSync(path, tooLong);
  appendFileSync(path, '\nfirst\nsecond\nthird\n');
});

test('the CLI refuses a key file of more than 1 MiB', async () => {
  await expect(readKeyFile(path)).rejects.toThrow('is not a key file: it is larger than 1 MiB');
});

test('the CLI refuses a kubeconfig of more than 16 MiB', () => {
  expect(() => readKubeconfig(path)).toThrow('cannot be changed: it is larger than 16 MiB');
});

test.each([
  ['with endless nesting', '['.repeat(1_000_000)],
  ['with too many documents', '---\n'.repeat(1_000_000)],
  ['with too many fields', Array.from({ length: 150_000 }, (_, index) => `a${index}: 1\n`).join('')],
])('the CLI refuses a kubeconfig %s without reading all of it', (_what, text) => {
  expect(() => parseKubeconfig('config', text)).toThrow(/cannot be changed: it is too large for a kubeconfig \(line \d+\)/);
});

test('the CLI refuses a token file that is too large before it sends a request', async () => {
  const webhook = { url: 'http://127.0.0.1:9/', tokenFile: path };
  await expect(postToWebhook(webhook, { text: '' }, AbortSignal.timeout(5000))).rejects.toThrow('is too long for a token');
});

test('the CLI reads only the end of a large log file', () => {
  expect(lastLogLines(path, 2)).toBe('second\nthird');
});
