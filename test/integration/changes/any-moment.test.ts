import { mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import * as fc from 'fast-check';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { makeScratch } from '../../../activities/backup/scratch.ts';
import { etcdSocket, startEtcd } from '../../../activities/backup/throwaway-etcd.ts';
import { unpackBackup } from '../../../activities/backup/verify-backup.ts';
import { checkChanges } from '../../../activities/changes/check-changes.ts';
import { type Moment, reachLatest, reachMoment } from '../../../activities/changes/reach-moment.ts';
import { readLog } from '../../../activities/changes/read-log.ts';
import { saveMoment } from '../../../activities/changes/save-moment.ts';
import { pieceKey } from '../../../domain/backup/changes/piece.ts';
import { findNewest } from '../../../domain/backup/newest-backup.ts';
import { scratchOfFile } from '../../scratch.ts';
import { ask, type Contents, contentsOf, runTool, startBareEtcd, tools } from './bare-etcd.ts';
import { type RecordingWorker, startRecordingWorker } from './recording-worker.ts';

// These tests run in order on one etcd of three members, and write to its last.
const home = scratchOfFile();
const cluster = { installation: 'test', name: 'demo', uid: 'uid-demo' };
const { signal } = new AbortController();
let etcd: Awaited<ReturnType<typeof startBareEtcd>>;
let worker: RecordingWorker;
let url = '';
/** What etcd answers for each revision, and when its write was sent. */
const truth = new Map<number, { readonly contents: Contents; readonly sentAt: number }>(
  [0, 1].map((revision) => [revision, { contents: {}, sentAt: 0 }]),
);

const start = () => startRecordingWorker(home, { demo: etcd.members.map(({ access }) => access) });
const head = (): number => Math.max(...truth.keys());

beforeAll(async () => {
  await mkdir(join(home, 'backups'));
  etcd = await startBareEtcd(3, ['--watch-progress-notify-interval=100ms', '--heartbeat-interval=50', '--election-timeout=500']);
  url = etcd.members[2]?.access.url ?? '';
  worker = await start();
});
afterAll(async () => {
  await worker[Symbol.asyncDispose]();
  await etcd[Symbol.asyncDispose]();
});

const keyOf = (index: number): string => btoa(`/registry/things/\u00FF${String(index).padStart(2, '0')}`);
const index = fc.nat(29);
const put = fc
  .tuple(index, fc.uint8Array({ maxLength: 300 }))
  .map(([key, value]) => ({ requestPut: { key: keyOf(key), value: value.toBase64() } }));
const remove = index.map((key) => ({ requestDeleteRange: { key: keyOf(key), rangeEnd: keyOf(key + 4) } }));
const transaction = fc.oneof(
  fc.uniqueArray(put, { selector: ({ requestPut }) => requestPut.key, minLength: 1, maxLength: 4 }),
  fc.tuple(remove),
);
const transactions = (await fc.sample(transaction, { seed: 135, numRuns: 1000 })).values();

async function write(count: number): Promise<void> {
  for (const success of transactions.take(count).toArray()) {
    const sentAt = Date.now();
    const revision = Number((await ask(url, 'txn', { success })).header.revision);
    const contents = contentsOf(await ask(url, 'range', { key: 'AA==', rangeEnd: 'AA==', revision }));
    if (!truth.has(revision)) truth.set(revision, { contents, sentAt });
  }
}

const untilHeard = () => expect.poll(async () => (await worker.recorders.observe('demo')).open[0]?.to).toBe(head());

/** Returns a moment after all writes so far, once the destination covers it. */
async function takeMoment(): Promise<number> {
  await untilHeard();
  const at = Date.now();
  await delay(2);
  await worker.recorders.flush('demo', at + 1, signal);
  return at;
}

const logUntil = async (until: number) => readLog(worker, cluster, { until, keys: await worker.keys.list(), signal });

async function reach(at: number | 'latest'): Promise<Moment> {
  const { reader, backups, pieces } = await logUntil(at === 'latest' ? Infinity : at);
  const newest = findNewest(backups);
  return at === 'latest' && newest
    ? reachLatest(reader, newest, pieces)
    : reachMoment(reader, { cluster: 'demo', at: Number(at), backups, pieces });
}

/** Saves a moment as a recovery does, and returns what an etcd on that backup has. */
async function restore(moment: Moment) {
  const keys = await worker.keys.list();
  const id = await saveMoment(worker, moment, { keys, recipient: () => worker.keys.ensureCurrent() }, signal);
  await using scratch = await makeScratch();
  const read = await unpackBackup(await worker.catalog.open({ ...cluster, id }, keys, signal), scratch);
  await startEtcd({ scratch, tools, where: id, signal });
  const answer = JSON.parse(
    await runTool(tools.etcdctl, [`--endpoints=${etcdSocket}`, 'get', '', '--prefix', '-w', 'json'], scratch.folder),
  );
  return { ...read, contents: contentsOf(answer), revision: Number(answer.header.revision) };
}

/** Checks moments all over a span against etcd's own answers, without restoring each. */
async function expectExact(since: number, until: number): Promise<void> {
  for (let step = 0; step <= 20; step += 1) {
    const at = Math.round(since + ((until - since) * step) / 20);
    const { backup, values, revision, at: reached } = await reach(at);
    const written = [...values].map(([key, value]) => [btoa(key), value?.toBase64()]);
    expect({ ...truth.get(backup.etcd.revision)?.contents, ...Object.fromEntries(written) }).toEqual(truth.get(revision)?.contents);
    expect([reached, (truth.get(revision)?.sentAt ?? Infinity) <= at]).toEqual([at, true]);
  }
  expect((await reach(until)).revision).toBe(head());
}

const faults = async () => (await checkChanges(worker, { cluster, keys: await worker.keys.list(), signal }))?.faults;

test('each moment equals a read at its revision, also while a snapshot is taken, and has the keys of its Secrets', async () => {
  const since = await takeMoment();
  await write(40);
  await Promise.all([worker.takeSnapshot('demo'), write(80)]);
  worker.secretsKeys['2'] = 'a new key';
  await write(40);
  const until = await takeMoment();
  await expectExact(since, until);
  const restored = await restore(await reach(until));
  expect(restored.contents).toEqual(truth.get(head())?.contents);
  expect(restored.secrets.secretsKeys).toEqual({ 2: 'a new key' });
  expect(restored.revision).toBeGreaterThan(head() + 1_000_000);
  expect(worker.requested).toHaveLength(1);
  const { reader, ...log } = await logUntil(until);
  await expect(reachMoment({ ...reader, keys: [] }, { ...log, cluster: 'demo', at: until })).rejects.toThrow('with --key FILE');
});

test('a killed worker, a lost member and an absent destination lose nothing', async () => {
  const since = await takeMoment();
  await write(30);
  await worker.kill();
  await write(30);
  const unheard = await delay(1100, Date.now());
  worker = await start();
  await untilHeard();
  // A slow start makes a gap of it. A quick one must not claim to know that moment.
  expect(
    await reach(unheard).then(
      ({ at }) => at,
      () => 0,
    ),
  ).toBeLessThan(unheard);
  await etcd.members[0]?.destroy();
  await expect.poll(() => ask(url, 'range', { key: keyOf(0) })).toBeDefined();
  await write(30);
  await untilHeard();
  await rename(join(home, 'backups'), join(home, 'away'));
  await expect(worker.recorders.flush('demo', Infinity, signal)).rejects.toThrow('Mount the disk');
  await worker.kill();
  await rename(join(home, 'away'), join(home, 'backups'));
  worker = await start();
  const again = await takeMoment();
  await write(30);
  await expectExact(again, await takeMoment());
  const latest = await reach('latest');
  expect(latest.backup.createdAt).toBeLessThan(since);
  expect((await restore(latest)).contents).toEqual(truth.get(head())?.contents);
  expect([await faults(), worker.requested]).toEqual([[], []]);
});

test('after a compaction, the gap is refused with its ends, and a new snapshot ends it', async () => {
  const before = await takeMoment();
  await worker[Symbol.asyncDispose]();
  await write(10);
  await delay(1000);
  const inGap = Date.now();
  await delay(1000);
  await ask(url, 'compaction', { revision: head(), physical: true });
  worker = await start();
  await expect.poll(() => worker.requested).toHaveLength(1);
  const since = await takeMoment();
  await write(20);
  await expectExact(since, await takeMoment());
  await expect(reach(inGap)).rejects.toThrow(/do not cover .*: the nearest moment before it is .*; the nearest after it is /);
  expect((await reach(before)).at).toBe(before);
  expect(await faults()).toEqual([]);
});

test.for([
  ['removed', 'are missing', (path: string) => rm(path)],
  ['altered', 'are damaged', async (path: string) => writeFile(path, (await readFile(path)).subarray(0, -1))],
] as const)('a piece that was %s is found, and costs only the time until the next snapshot', async ([, fault, spoil]) => {
  const [before, revision] = [await takeMoment(), head()];
  await write(10);
  const within = await takeMoment();
  for (const piece of (await logUntil(Infinity)).pieces.filter(({ to }) => to > revision)) {
    await spoil(join(home, 'backups', pieceKey(piece)));
  }
  await write(10);
  await untilHeard();
  const short = await reach('latest');
  expect([short.revision <= revision, short.notes]).toEqual([true, expect.arrayContaining([expect.stringContaining('cannot be used')])]);
  await expect(reach(within)).rejects.toThrow('do not cover');
  expect((await reach(before)).at).toBe(before);

  const { length } = worker.requested;
  expect(await faults()).toContainEqual(expect.stringContaining(fault));
  await expect.poll(() => worker.requested).toHaveLength(length + 1);
  const since = await takeMoment();
  await write(10);
  await expectExact(since, await takeMoment());
  await expect.poll(() => worker.recorders.losses().get('demo')).toBeLessThan(1000);
});

test('when all members are destroyed at once, a recovery has the last write that the worker has heard', async () => {
  await write(20);
  await untilHeard();
  await Promise.all(etcd.members.map(({ destroy }) => destroy()));
  expect((await restore(await reach('latest'))).contents).toEqual(truth.get(head())?.contents);

  // Removes the last piece. No stored piece follows it, so only the recorder's open piece reveals the gap.
  const known = await faults();
  for (const piece of (await logUntil(Infinity)).pieces.filter(({ to }) => to === head())) await rm(join(home, 'backups', pieceKey(piece)));
  expect(await faults()).toHaveLength((known?.length ?? 0) + 1);
});
