import { expect, test } from 'vitest';
import { judgeReading, readAgainAfterMs, type Reading, type Readings } from '../../../../domain/health/judge-reading.ts';
import { measureSpace } from '../../../../domain/quorum/etcd-member.ts';
import { quotaOf } from '../../../../domain/state/etcd-space.ts';
import { withControlPlane } from '../rollout/support/desired-changes.ts';
import { wholeCluster } from '../rollout/support/rolling.ts';

const { desired } = wholeCluster();
const mebibyte = 1024 ** 2;
const reading = (seconds: number, used: number, quota = 100): Reading => ({
  at: seconds * 1000,
  ends: [],
  space: { dbBytes: used * mebibyte, quotaBytes: quota * mebibyte },
});

test.for<readonly [string, Readings, boolean]>([
  ['at 79 % etcd has room', [reading(20, 79), reading(0, 79)], false],
  ['at 80 % etcd is near its quota', [reading(20, 80)], true],
  ['at 50 % it is near if it grows by 10 % in 20 s', [reading(20, 50), reading(0, 40)], true],
  ['at 50 % it has room if that took five minutes', [reading(300, 50), reading(0, 40)], false],
])('%s', ([, readings, isNear]) => {
  expect(judgeReading(readings, desired).etcdSpace !== undefined).toBe(isNear);
});

test.for<readonly [string, Reading, number]>([
  ['after five minutes with the usual quota', reading(0, 10, 2048), 300],
  ['sooner with a small quota', reading(0, 10, 50), 10],
  ['at once if etcd did not answer', { at: 0, ends: [] }, 0],
  ['at once while certificates expire', { ...reading(0, 10, 2048), ends: [{ kind: 'machine', name: 'cp-1', endsAt: 1 }] }, 0],
])('the control plane is read again %s', ([, last, seconds]) => {
  expect(Math.round(readAgainAfterMs([last], desired) / 1000)).toBe(seconds);
});

test.for([
  [undefined, 2048 * mebibyte],
  ['0', 2048 * mebibyte],
  ['8589934592', 8192 * mebibyte],
  ['-1', Number.MAX_SAFE_INTEGER],
] as const)('quota-backend-bytes %s is a quota of %d bytes', ([value, bytes]) => {
  const { clusterConfiguration } = desired.controlPlane;
  const etcd = { ...clusterConfiguration.etcd, extraArgs: value === undefined ? {} : { 'quota-backend-bytes': value } };
  expect(quotaOf(withControlPlane({ clusterConfiguration: { ...clusterConfiguration, etcd } })(desired))).toBe(bytes);
});

test("a member's own quota counts, because a rollout may not have given it that of the manifest yet", () => {
  const member = { id: 'a', name: 'a', peerUrls: [], learner: false, healthy: true };
  const members = [
    { ...member, dbBytes: 50 },
    { ...member, dbBytes: 40, quotaBytes: 45 },
  ];
  expect(measureSpace(members, 100)).toEqual({ dbBytes: 40, quotaBytes: 45 });
});
