import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { HOSTS_BACKUP_SCHEDULE } from '../../../../../api/backup-schedule.ts';
import { chooseMoment, findLatest, findSpans, type Snapshot } from '../../../../../domain/backup/changes/coverage.ts';
import { type EtcdEvent, objectOfKey, weigh } from '../../../../../domain/backup/changes/etcd-keys.ts';
import { findMissing, keepChanges } from '../../../../../domain/backup/changes/keep-changes.ts';
import { compareVersions, findMomentBefore, mayBeSelected } from '../../../../../domain/backup/changes/object-history.ts';
import { type Piece, pieceKey, pieceOfKey } from '../../../../../domain/backup/changes/piece.ts';
import { decideRecording, findSetback, needsSnapshot } from '../../../../../domain/backup/changes/recording.ts';
import { type Cut, Tape } from '../../../../../domain/backup/changes/tape.ts';
import { backupsToRemove } from '../../../../../domain/backup/retention.ts';
import { recovering, running } from '../../recovery/recoveries.ts';

const cluster = { name: 'demo', uid: 'uid-demo' };
const [SECOND, MINUTE, HOUR] = [1000, 60_000, 3_600_000];
const noon = Date.UTC(2027, 0, 9, 12);

/** A piece of a cluster that writes once a second, beginning with revision 0 at noon. */
const piece = (from: number, to: number, more: Partial<Piece> = {}): Piece => ({
  cluster,
  chain: 0,
  from,
  to,
  since: noon + from * SECOND,
  until: noon + to * SECOND,
  ...more,
});
const snapshot = (revision: number, more: Partial<Snapshot> = {}): Snapshot => ({
  id: `at-${revision}`,
  cluster,
  createdAt: noon + revision * SECOND,
  etcd: { revision },
  ...more,
});
const event = (revision: number, key = '/registry/configmaps/default/a', more: Partial<EtcdEvent> = {}): EtcdEvent => ({
  revision,
  key,
  value: Uint8Array.of(1),
  version: 2,
  hasLease: false,
  ...more,
});

test("a piece's name gives back its facts, and no other name does", () => {
  const key = pieceKey(piece(5, 179_949_600_000_000, { until: noon + HOUR }));
  expect(pieceOfKey(key)).toEqual(piece(5, 179_949_600_000_000, { until: noon + HOUR }));
  expect([`${key}.damaged`, key.replace('T13', 'T12'), 'demo/uid/x.slipway-backup'].map(pieceOfKey)).toEqual([
    undefined,
    undefined,
    undefined,
  ]);
});

test.for<readonly [string, Partial<EtcdEvent>, string]>([
  ['/registry/secrets/events/leases', {}, 'change'],
  ['/registry/events/default/a', { version: 0 }, 'noise'],
  ['/other/key', { hasLease: true }, 'noise'],
  ['/registry/leases/kube-node-lease/a', {}, 'noise'],
  ['/registry/leases/shop/a', { version: 1 }, 'change'],
  ['/registry/leases/shop/a', { version: 0 }, 'change'],
  ['/registry/minions/a', {}, 'heartbeat'],
  ['/registry/minions/a', { version: 0 }, 'change'],
])('a write to %s with %o is %s', ([key, more, weight]) => {
  expect(weigh(event(1, key, more))).toBe(weight);
});

test.for([
  ['/registry/namespaces/shop', { plural: 'namespaces', name: 'shop' }],
  ['/own/services/specs/shop/web', { plural: 'services', namespace: 'shop', name: 'web' }],
  ['/registry/minions/a.example.test', { plural: 'nodes', name: 'a.example.test' }],
  ['/registry/example.test/widgets/blue', { group: 'example.test', plural: 'widgets', name: 'blue' }],
  ['/registry/example.test/services/shop/web', { group: 'example.test', plural: 'services', namespace: 'shop', name: 'web' }],
  ['compact_rev_key', undefined],
] as const)('the key %s names its object', ([key, object]) => {
  expect(objectOfKey(key)).toEqual(object);
});

const start = () => new Tape({ cluster, chain: 0, to: 0, until: noon });

describe('a tape', () => {
  test('cuts an idle cluster with a hundred Nodes into far fewer than 2,000 pieces a day', () => {
    const [tape, cuts]: [Tape, (Cut | undefined)[]] = [start(), []];
    for (let second = 1; second <= 86_400; second += 1) {
      const key = second % 3 === 0 ? '/registry/minions/a' : '/registry/leases/kube-system/kube-scheduler';
      tape.receive({ head: second, events: [event(second, key)] }, noon + second * SECOND);
      if (tape.isDue(noon + second * SECOND)) cuts.push(tape.cut(noon + second * SECOND));
    }
    expect([cuts.length, cuts.flatMap((cut) => cut?.changes ?? []).length]).toEqual([720, 28_800]);
  });

  test('has a change due within five seconds', () => {
    const tape = start();
    tape.receive({ head: 1, events: [event(1)] }, noon + SECOND);
    expect([tape.isDue(noon + 2 * SECOND), tape.isDue(noon + 5 * SECOND)]).toEqual([false, true]);
  });

  test('knows that a change is older than its arrival only after a break of the watch', () => {
    const tape = start();
    tape.receive({ head: 1, events: [event(1)] }, noon + 3 * SECOND);
    tape.reconnect(2, noon + 9 * SECOND);
    tape.receive({ head: 2, events: [event(1), event(2)] }, noon + 9 * SECOND);
    const { piece: cut, changes } = tape.cut(noon + 9 * SECOND) ?? {};
    expect([cut?.since, changes?.map(({ earliest }) => earliest)]).toEqual([noon, [undefined, noon + 3 * SECOND]]);
  });

  test('leaves a gap for changes that it has only caught up with, and none for an outage without any', () => {
    const tape = start();
    tape.receive({ head: 1, events: [event(1, '/registry/events/default/a')] }, noon + MINUTE);
    const before = tape.receive({ head: 3, events: [event(2)] }, noon + 2 * MINUTE);
    tape.receive({ head: 3, events: [event(3)] }, noon + 2 * MINUTE + SECOND);
    const after = tape.cut(noon + 3 * MINUTE);
    expect([before?.piece, after?.piece]).toEqual([
      piece(0, 1, { until: noon + MINUTE }),
      piece(1, 3, { since: noon + 121 * SECOND, until: noon + 121 * SECOND }),
    ]);
    expect(after?.changes.map(({ earliest }) => earliest)).toEqual([noon + MINUTE, noon + MINUTE]);
  });
});

describe('coverage', () => {
  const pieces = [piece(0, 10), piece(10, 20), piece(30, 40), piece(40, 50)];
  const backups = [snapshot(0), snapshot(15), snapshot(35)];
  const choose = (second: number, from = backups) => chooseMoment(from, pieces, noon + second * SECOND);

  test('a missing piece costs the time until the next snapshot', () => {
    expect(findSpans(backups, pieces)).toEqual([
      { since: noon, until: noon + 20 * SECOND },
      { since: noon + 35 * SECOND, until: noon + 50 * SECOND },
    ]);
    expect(findMissing(pieces, noon + HOUR)).toEqual([{ since: noon + 20 * SECOND, until: noon + 30 * SECOND }]);
    expect(findMissing(pieces.slice(1, 2), noon + HOUR)).toEqual([{ until: noon + 10 * SECOND }]);
    expect(choose(32).reasons).toEqual([
      'the nearest moment before it is 2027-01-09 12:00:20 UTC',
      'the nearest after it is 2027-01-09 12:00:35 UTC',
    ]);
  });

  test('a moment starts from the last usable snapshot before it', () => {
    expect(choose(18)).toMatchObject({ backup: { id: 'at-15' }, pieces: [pieces[1]] });
    expect(choose(18, [snapshot(0), snapshot(15, { damaged: { at: 0, reason: '' } })])).toMatchObject({ backup: { id: 'at-0' } });
    expect(choose(18, [snapshot(15, { cluster: { name: 'demo', uid: 'former' } })]).action).toBe('refuse');
    expect(choose(25, [snapshot(25)])).toMatchObject({ backup: { id: 'at-25' }, pieces: [] });
  });

  test("another worker's pieces bridge a gap, and those of data that was restored by hand do not", () => {
    expect(findLatest(snapshot(15), [...pieces, piece(18, 33)]).until).toBe(noon + 50 * SECOND);
    const restored = piece(12, 33, { chain: 12, since: noon + HOUR, until: noon + 2 * HOUR });
    expect(findLatest(snapshot(15), [...pieces, restored]).until).toBe(noon + 20 * SECOND);
  });
});

test('whatever a schedule keeps, the last 24 hours stay whole, and nothing piles up', async () => {
  const rule = fc.record({ last: fc.integer({ min: 1, max: 4 }), hourly: fc.constantFrom(0, 24), daily: fc.constantFrom(0, 7) });
  const property = fc.property(rule, fc.constantFrom(1800, 3600, 25_200), fc.nat(86_400), (keep, every, offset) => {
    let [backups, pieces]: [(Snapshot & { origin: 'scheduled' })[], Piece[]] = [[{ ...snapshot(offset), origin: 'scheduled' }], []];
    for (let second = offset + every; second < offset + 4 * 86_400; second += every) {
      const now = noon + second * SECOND;
      pieces.push(piece(second - every, second, { chain: offset }));
      backups.push({ ...snapshot(second), origin: 'scheduled' });
      const { needed, expired } = keepChanges(backups, pieces, now);
      const removed = backupsToRemove(backups, keep, now).map(({ id }) => id);
      [backups, pieces] = [
        backups.filter(({ id }) => needed.includes(id) || !removed.includes(id)),
        pieces.filter((each) => !expired.includes(each)),
      ];
      expect(findSpans(backups, pieces).at(-1)?.since).toBeLessThanOrEqual(Math.max(noon + offset * SECOND, now - 24 * HOUR));
      expect(findMissing(pieces, now)).toEqual([]);
      expect(pieces[0]?.until).toBeGreaterThan(now - 56 * HOUR);
      expect(backups.length).toBeLessThanOrEqual(keep.last + keep.hourly + keep.daily + 7);
    }
  });
  await fc.assert(property, { seed: 135, numRuns: 12 });
});

test('changes are recorded where backups are scheduled, except during a recovery', () => {
  const state = running(1, 0);
  const scheduled = { ...state, desired: { ...state.desired, backupSchedule: HOSTS_BACKUP_SCHEDULE } };
  const paused = { ...state, desired: { ...state.desired, backupSchedule: { ...HOSTS_BACKUP_SCHEDULE, paused: true as const } } };
  const states = [scheduled, state, paused, { ...scheduled, ...recovering(scheduled), desired: scheduled.desired }];
  expect(states.map((each) => decideRecording(each, 'local').action)).toEqual(['record', 'forget', 'forget', 'wait']);
  expect(decideRecording(scheduled, 'elsewhere').action).toBe('forget');
});

test.for<readonly [string, Partial<Parameters<typeof needsSnapshot>[0]>, boolean]>([
  ['changes that follow no snapshot', {}, true],
  ['a cluster without any', { newest: undefined, open: undefined }, true],
  ['an etcd that does not answer', { open: undefined }, false],
  ['a snapshot that the changes are about to reach', { newest: snapshot(101) }, false],
  ['a request that may still be running', { requestedAt: noon + 95 * SECOND }, false],
  ['requests that have failed for an hour', { since: noon - HOUR, requestedAt: noon }, false],
])('a snapshot for %s', ([, lack, isNeeded]) => {
  const usual = { newest: snapshot(0), open: piece(90, 100), since: noon + 90 * SECOND, requestedAt: -Infinity };
  expect(needsSnapshot({ ...usual, ...lack }, noon + 100 * SECOND)).toBe(isNeeded);
});

const secret = (word: string, metadata = {}) => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name: 'a', ...metadata },
  data: { word },
});

test("an object's history names fields, and no value", () => {
  const resource = { name: 'secrets', group: '', apiVersion: 'v1', kind: 'Secret', plural: 'secrets', shortNames: [], isNamespaced: true };
  const versions = [
    undefined,
    secret('one'),
    secret('one', { resourceVersion: '2' }),
    secret('two'),
    secret('two', { deletionTimestamp: 'x' }),
    undefined,
  ];
  expect(versions.slice(1).map((after, index) => compareVersions(resource, versions[index], after))).toEqual([
    { change: 'created' },
    undefined,
    { change: 'changed', fields: ['data.word'] },
    { change: 'deleting' },
    { change: 'deleted' },
  ]);
});

test('the moment before the last deletions is a whole second before the first of them', () => {
  const at = (ms: number, change: 'deleted' | 'deleting' = 'deleted', resource = 'secrets') => ({
    at: noon + ms,
    change,
    resource,
    name: 'a',
    revision: 1,
  });
  expect(findMomentBefore([at(-HOUR), at(0), at(30_000)])).toBe(noon - SECOND);
  expect(findMomentBefore([at(0), at(5500, 'deleting', 'namespaces'), at(9000)])).toBe(noon + 5 * SECOND);
  expect(findMomentBefore([{ ...at(200), change: 'created' }, at(700)])).toBe(noon + 699);
  expect(findMomentBefore([])).toBeUndefined();
});

test.for<readonly [Parameters<typeof mayBeSelected>[1], readonly string[]]>([
  [{}, ['shop', 'db', 'other', 'disk']],
  [{ namespace: 'shop' }, ['shop', 'db']],
  [{ namespace: 'shop', kinds: ['pv'] }, ['shop', 'db', 'disk']],
  [{ kinds: ['Node'], name: 'one' }, ['one']],
])('the keys that %o may select', ([selection, names]) => {
  const keys = ['namespaces/shop', 'secrets/shop/db', 'secrets/default/other', 'persistentvolumes/disk', 'minions/one'];
  const objects = keys.flatMap((key) => objectOfKey(`/registry/${key}`) ?? []);
  expect(objects.filter((object) => mayBeSelected(object, selection)).map(({ name }) => name)).toEqual(names);
});

test('an etcd that begins again with an empty disk is a setback, until a recovery or a backup by hand', () => {
  const later = (from: number, second: number) =>
    piece(from, from + 90, { chain: from, since: noon + second * SECOND, until: noon + (second + 9) * SECOND });
  const [before, emptied] = [piece(0, 20), later(1, 21)];
  expect(findSetback(snapshot(15), [before, emptied], noon + HOUR)).toContain('from revision 20 to 1,');
  expect(findLatest(snapshot(15), [before, emptied]).pieces).toEqual([before]);
  expect([
    findSetback(snapshot(15), [before, later(25, 21)], noon + HOUR),
    findSetback(snapshot(15), [before, later(18, 18)], noon + HOUR),
    findSetback(snapshot(15), [before, emptied, later(1e14, 40)], noon + HOUR),
    findSetback(snapshot(25), [before, emptied], noon + HOUR),
  ]).toEqual([undefined, undefined, undefined, undefined]);
});
