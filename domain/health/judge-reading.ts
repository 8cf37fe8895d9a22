import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { HealthReport } from '../state/control-plane-health.ts';
import { isNearQuota, type EtcdSpace } from '../state/etcd-space.ts';
import { findExpiring, type CertificateEnd } from '../state/expiring.ts';

/** A cluster's certificates and etcd's size as read from `at` on (epoch milliseconds). `space` is undefined if etcd did not answer. */
export type Reading = { readonly at: number; readonly ends: readonly CertificateEnd[]; readonly space?: EtcdSpace };

/** The newest reading of a cluster, and the one before. */
export type Readings = readonly [Reading, Reading?];

/** etcd counts as near its quota this long before it would be at its current rate of growth, so that a defragmentation comes in time. */
const aheadMs = 60_000;

export type ReadingFindings = Pick<HealthReport, 'expiring' | 'etcdSpace' | 'measuredAt'>;

export function judgeReading([{ at, ends, space }, before]: Readings, desired: DesiredCluster): ReadingFindings {
  const grownBytes = space === undefined || before?.space === undefined ? 0 : Math.max(0, space.dbBytes - before.space.dbBytes);
  const isFull = space !== undefined && isNearQuota(space, (grownBytes * aheadMs) / Math.max(1, at - (before?.at ?? 0)));
  return { measuredAt: at, expiring: findExpiring(ends, desired, at), ...defined({ etcdSpace: isFull ? space : undefined }) };
}

const longestPauseMs = 5 * 60_000;
/** Growth of etcd's database that `readAgainAfterMs` assumes, to read its size again before it can be full: 4 MB a second. */
const fastGrowthBytesPerMs = 4000;

/**
 * Returns the time until the next reading: five minutes, or less if etcd could reach its quota sooner. It is 0 while etcd does not answer
 * or a maintenance is needed, so that each health check sees whether that has changed.
 */
export function readAgainAfterMs(readings: Readings, desired: DesiredCluster): number {
  const [{ space }] = readings;
  const { expiring = [], etcdSpace } = judgeReading(readings, desired);
  if (space === undefined || etcdSpace !== undefined || expiring.some(({ kind }) => kind === 'machine')) return 0;
  return Math.min(longestPauseMs, (space.quotaBytes - space.dbBytes) / fastGrowthBytesPerMs);
}
