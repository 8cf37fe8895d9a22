import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { compareDesired } from '../../../api/compare/compare-desired.ts';
import { describeLocalTime, findWindow, WEEKDAYS, type MaintenanceSchedule } from '../../../api/maintenance-schedule.ts';
import { parseManifest } from '../../../api/read/parse-manifest.ts';
import { parseGoodFields, problemsIn } from './support/parse-good.ts';
import { makeManifest, writeDocuments, type Fields } from './support/small-manifest.ts';

const nightly = { start: '22:00', end: '04:00' };
const schedule = (spec: object, name = 'nights'): Fields => ({
  apiVersion: 'slipway.dev/v1alpha1',
  kind: 'MaintenanceSchedule',
  metadata: { name },
  spec: { clusterName: 'demo', ...spec },
});
const clusterWith = (...more: readonly Fields[]) => parseGoodFields([...makeManifest(), ...more]).cluster;

describe('MaintenanceSchedule in a manifest', () => {
  test('defaults are filled in, and nothing else of the cluster changes', () => {
    const spec = {
      timeZone: 'europe/berlin',
      windows: [nightly, { ...nightly, days: ['sat', 'mon'] }],
      blackouts: [{ from: '2028-02-29' }],
    };
    const { maintenanceSchedule, ...rest } = clusterWith(schedule(spec));
    expect(maintenanceSchedule).toStrictEqual({
      timeZone: 'Europe/Berlin',
      windows: [
        { ...nightly, days: WEEKDAYS },
        { ...nightly, days: ['mon', 'sat'] },
      ],
      blackouts: [{ from: '2028-02-29', to: '2028-02-29' }],
    });
    expect(rest).toStrictEqual(clusterWith());
  });

  test('an added or changed schedule is only recorded', () => {
    const before = clusterWith(schedule({ windows: [nightly] }));
    expect(compareDesired(clusterWith(), before)).toMatchObject([{ field: 'MaintenanceSchedule(Cluster/demo).spec', effect: 'record' }]);
    expect(compareDesired(before, clusterWith(schedule({ windows: [nightly], timeZone: 'Asia/Tokyo' })))).toMatchObject([
      { field: 'MaintenanceSchedule(Cluster/demo).spec.timeZone', effect: 'record' },
    ]);
  });

  test("the manual's example is valid", () => {
    const page = readFileSync(new URL('../../../docs/rollouts.md', import.meta.url), 'utf8');
    const [, example] = /```yaml\n([^`]*kind: MaintenanceSchedule[^`]*)```/.exec(page) ?? [];
    const text = `${writeDocuments(makeManifest())}\n---\n${example?.replaceAll('prod', 'demo')}`;
    expect(parseManifest(text)).toMatchObject({
      cluster: { maintenanceSchedule: { windows: [nightly], blackouts: [{ from: '2026-12-20', to: '2027-01-03' }] } },
    });
  });

  test.for<[string, object]>([
    ['spec.clusterName', { windows: [nightly], clusterName: 'other' }],
    ['spec.timeZone', { windows: [nightly], timeZone: 'Europe/Atlantis' }],
    ['spec.windows', {}],
    ['spec.windows', { windows: [] }],
    ['spec.windows[0].end', { windows: [{ start: '22:00', end: '22:00' }] }],
    ['spec.windows[0].end', { windows: [{ start: '22:00', end: '24:01' }] }],
    ['spec.windows[0].start', { windows: [{ start: '24:00', end: '02:00' }] }],
    ['spec.windows[0].start', { windows: [{ start: 22, end: '02:00' }] }],
    ['spec.windows[0].days', { windows: [{ ...nightly, days: [] }] }],
    ['spec.windows[0].days[1]', { windows: [{ ...nightly, days: ['sat', 'caturday'] }] }],
    ['spec.blackouts[0].from', { blackouts: [{ from: '2027-02-29' }] }],
    ['spec.blackouts[0].to', { blackouts: [{ from: '2027-02-02', to: '2027-02-01' }] }],
  ])('a wrong %s is refused (%$)', ([path, spec]) => {
    expect(problemsIn(writeDocuments([...makeManifest(), schedule(spec)]))).toMatchObject([{ path }]);
  });

  test('a second schedule is refused', () => {
    const two = ['a', 'b'].map((name) => schedule({ windows: [nightly] }, name));
    expect(problemsIn(writeDocuments([...makeManifest(), ...two]))).toMatchObject([{ message: 'a cluster has one MaintenanceSchedule' }]);
  });
});

const daily = (...times: readonly string[]) => ({
  windows: times.map((range) => ({ days: WEEKDAYS, start: range.slice(0, 5), end: range.slice(6) })),
});

const berlin = (...times: readonly string[]) => ({ ...daily(...times), timeZone: 'Europe/Berlin' });

const short = (at: number) => (Number.isFinite(at) ? new Date(at).toISOString().slice(5, 16) : 'never');

const blackout = (from: string, to = from) => ({ blackouts: [{ from: `2027-${from}`, to: `2027-${to}` }] });

describe('findWindow', () => {
  const saturday = { windows: [{ ...nightly, days: ['sat'] }] } as const;

  // All times are UTC in 2027. 2 January is a Saturday. Berlin changes its clocks at 01:00 UTC on 28 March and on 31 October.
  test.for<[string, MaintenanceSchedule, string, number, string | undefined]>([
    ['the next window', saturday, '01-01T12:00', 15, '01-02T22:00 01-03T04:00'],
    ['a window that began yesterday', saturday, '01-03T03:45', 15, '01-02T22:00 01-03T04:00'],
    ['the next window if the rest of this one is too short', saturday, '01-03T03:46', 15, '01-09T22:00 01-10T04:00'],
    ['the next window at the end of this one', saturday, '01-03T04:00', 0, '01-09T22:00 01-10T04:00'],
    ['a window as long as the work just after it opened', daily('02:00-02:15'), '01-01T02:00:01', 15, '01-01T02:00 01-01T02:15'],
    ['the window that is long enough', daily('01:00-01:10', '05:00-06:00'), '01-01T00:00', 15, '01-01T05:00 01-01T06:00'],
    ['none if all are too short', saturday, '01-01T00:00', 361, undefined],
    ['adjacent windows as one', daily('00:00-01:00', '23:00-24:00'), '01-01T12:00', 90, '01-01T23:00 01-02T01:00'],
    ['overlapping windows as one', daily('02:00-05:00', '01:00-04:00', '03:00-03:30'), '01-01T00:00', 0, '01-01T01:00 01-01T05:00'],
    ['no end if windows cover all times', daily('00:00-24:00'), '01-02T12:00', 0, '01-01T00:00 never'],
    ['a window that a blackout ends', { ...saturday, ...blackout('01-03') }, '01-01T00:00', 0, '01-02T22:00 01-03T00:00'],
    ['the rest of a window after a blackout', { ...saturday, ...blackout('01-01', '01-09') }, '01-01T00:00', 0, '01-10T00:00 01-10T04:00'],
    ['the local end of a blackout', { timeZone: 'Asia/Kolkata', ...blackout('01-01', '06-30') }, '01-05T00:00', 0, '06-30T18:30 never'],
    ['the local weekday', { ...saturday, timeZone: 'America/Los_Angeles' }, '01-03T01:00', 0, '01-03T06:00 01-03T12:00'],
    ['a window that summer time shortens', berlin('01:00-04:00'), '03-27T12:00', 0, '03-28T00:00 03-28T02:00'],
    ['the next window if summer time makes one too short', berlin('01:00-04:00'), '03-27T12:00', 150, '03-28T23:00 03-29T02:00'],
    ['the change of the clocks for a start that is skipped', berlin('02:30-04:00'), '03-27T12:00', 0, '03-28T01:00 03-28T02:00'],
    ['the next window if one is skipped whole', berlin('02:00-03:00'), '03-27T12:00', 0, '03-29T00:00 03-29T01:00'],
    ['a window that winter time lengthens', berlin('01:00-04:00'), '10-30T12:00', 0, '10-30T23:00 10-31T03:00'],
    ['the first of two equal times', berlin('02:30-05:00'), '10-30T12:00', 0, '10-31T00:30 10-31T04:00'],
    ['none if only the longest night would do', berlin('01:00-04:00'), '10-01T12:00', 200, undefined],
  ])('returns %s', ([, given, now, minutes, expected]) => {
    const found = findWindow(given, Date.parse(`2027-${now}Z`), minutes * 60_000);
    expect(found && `${short(found.start)} ${short(found.end)}`).toBe(expected);
  });

  test("times are written in the schedule's zone", () => {
    expect(describeLocalTime(Date.parse('2027-07-01T20:00Z'), berlin())).toBe('2027-07-01 22:00 Europe/Berlin');
  });
});
