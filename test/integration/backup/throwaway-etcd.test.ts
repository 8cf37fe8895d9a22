import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { restoreThrowaway } from '../../../activities/backup/throwaway-etcd.ts';
import { scratchOfTest } from '../../scratch.ts';
import { describeSample, sampleParts } from './sample-backup.ts';
import { makeScratch } from '../../../activities/backup/scratch.ts';

const { etcd: expected } = describeSample(sampleParts(0)).manifest;
const { signal } = new AbortController();
let folder: string;

beforeEach(() => void (folder = scratchOfTest()));
afterEach(() => void vi.restoreAllMocks());

const status = (hash = expected.hash, revision = expected.revision): string =>
  `echo '${JSON.stringify({ hash: Number.parseInt(hash, 16), revision, totalKey: 7 })}'`;
const serving = (revision = expected.revision): string =>
  `echo '${JSON.stringify([{ Status: { version: expected.version, header: { revision } } }])}'`;
const fail = (said: string, code = 1): string =>
  `echo "2026-12-18T16:29:35Z info restoring snapshot" >&2; echo '${said}' >&2; exit ${code}`;

/** Shell commands that replace etcd's own programs. */
type Answers = {
  readonly tools?: { readonly etcd: string };
  readonly status?: string;
  readonly restore?: string;
  readonly etcd?: string;
  readonly mode?: number;
  readonly endpoint?: string;
  readonly get?: string;
};

const program = async (name: string, script: string, mode = 0o700): Promise<string> => {
  const path = join(folder, name);
  await writeFile(path, `#!/bin/sh\n${script}\n`, { mode });
  return path;
};

async function restore(answers: Answers) {
  const tools = {
    etcd: await program('etcd', answers.etcd ?? ': >client:1; exec sleep 30', answers.mode),
    etcdctl: await program('etcdctl', `case "$*" in *" get "*) ${answers.get ?? ':'} ;; *) ${answers.endpoint ?? serving()} ;; esac`),
    etcdutl: await program('etcdutl', `case "$2" in status) ${answers.status ?? status()} ;; restore) ${answers.restore ?? ':'} ;; esac`),
  };
  await using scratch = await makeScratch();
  return await restoreThrowaway({
    scratch,
    tools: { ...tools, ...answers.tools },
    kubernetesVersion: 'v1.34.4',
    expected,
    where: 'backup b of cluster demo',
    signal,
  });
}

test('a snapshot is valid if a temporary etcd can serve it', async () => {
  expect(await restore({})).toMatchObject({ etcdVersion: expected.version, revision: expected.revision, totalKeys: 7 });
});

test("if etcd is not installed, the error suggests running set-up for the backup's Kubernetes version, not for the default one", async () => {
  await expect(restore({ tools: { etcd: '/absent/etcd' } })).rejects.toThrow(
    /Run: slipway setup --only tools --kubernetes-version v1\.34\.4$/,
  );
});

// Answers of etcdutl 3.6.5 for snapshots with overwritten pages.
test.for<readonly [string, Answers, RegExp]>([
  ['a snapshot with the wrong hash', { status: status('00000001') }, /hash 00000001, but the backup records 1234 and fec1a3b2/],
  ['a snapshot with the wrong revision', { status: status(expected.hash, 5) }, /revision 5/],
  ['a restored etcd with the wrong revision', { endpoint: serving(5) }, /at revision 5/],
  [
    'a corrupt database page',
    {
      status: fail(
        'panic: assertion failed: Page expected to be: 8, but self identifies as 6510615555426900570\n\ngoroutine 9 [running]:',
        2,
      ),
    },
    /finds the snapshot corrupt: panic: assertion failed: Page expected/,
  ],
  [
    'a corrupt key',
    { status: fail('Error: error during bucket key iteration, name: "key" err: cannot parse revision key') },
    /cannot parse revision key/,
  ],
  [
    'unreachable database pages',
    { restore: fail('panic: freepages: failed to get all reachable pages (key[1] on leaf page(4))', 2) },
    /reachable pages/,
  ],
])('a test restore reports a damaged backup for %s', async ([, answers, reason]) => {
  await expect(restore(answers)).rejects.toMatchObject({ name: 'BackupDamagedError', message: expect.stringMatching(reason) });
});

test.for<readonly [string, Answers, RegExp]>([
  [
    'a full disk',
    { restore: fail('Error: write data/member/snap/db: no space left on device') },
    /worker's host: Error: write .*no space left on device\. .*not marked/,
  ],
  ['a lack of memory', { status: fail('fatal error: runtime: cannot allocate memory\n\nruntime stack:', 2) }, /cannot allocate memory\. /],
  ['a program that is killed', { status: 'kill -9 $$' }, /was killed by SIGKILL/],
  ['a malformed answer of etcdutl', { status: 'echo later' }, /JSON/],
  ['an etcd that cannot be started', { mode: 0o600 }, /EACCES/],
  [
    'an etcd that exits',
    { etcd: 'echo "bind: too many open files"; exit 1', endpoint: 'exit 1' },
    /ended \(1\): bind: too many open files/,
  ],
  ['an etcd that is killed', { etcd: 'kill -9 $$', endpoint: 'exit 1' }, /ended \(SIGKILL\)/],
  ['a key query that times out', { get: fail('Error: context deadline exceeded') }, /deadline exceeded/],
])('a test restore reports that the backup could not be tested after %s', async ([, answers, reason]) => {
  await expect(restore(answers)).rejects.toMatchObject({ name: 'RestoreNotTriedError', message: expect.stringMatching(reason) });
});

test('if the host is too busy to start etcd in time, the backup does not count as damaged', async () => {
  vi.spyOn(AbortSignal, 'timeout').mockReturnValue(AbortSignal.abort());
  await expect(restore({ endpoint: 'exit 1' })).rejects.toMatchObject({
    name: 'RestoreNotTriedError',
    message: expect.stringContaining('did not serve within 60 s'),
  });
});
