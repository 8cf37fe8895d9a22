import { describe, expect, test } from 'vitest';
import type { DesiredCluster } from '../../../../api/desired-cluster.ts';
import { clusterConditions } from '../../../../domain/status/cluster-conditions.ts';
import { findExpiring, type CertificateEnd } from '../../../../domain/state/expiring.ts';
import { judgeControlPlane } from '../../../../domain/health/judge-control-plane.ts';
import { forgetQuorumLost, recordHealth } from '../../../../domain/health/record-health.ts';
import { currentNotices } from '../../../../domain/notices/decide-notices.ts';
import { runningState } from '../../cli/support/sample-cluster.ts';
import { isSameHealth } from '../../../../domain/health/confirm-health.ts';
import { withControlPlane } from '../rollout/support/desired-changes.ts';

const day = 24 * 60 * 60 * 1000;
const now = Date.UTC(2027, 0, 1);
const authority = (days: number): CertificateEnd => ({ kind: 'authority', name: 'kubernetes', endsAt: now + days * day });
const machine = (days: number): CertificateEnd => ({ kind: 'machine', name: 'cp-1', endsAt: now + days * day });

const { desired: usual } = runningState();
const replacing = withControlPlane({ rollout: { certificatesExpiryDays: 30 } })(usual);
const irreplaceable = withControlPlane({ replicas: 1, infrastructure: { extraMounts: [], ssh: {} } })(replacing);
const { clusterConfiguration } = usual.controlPlane;
const shortLived = withControlPlane({ clusterConfiguration: { ...clusterConfiguration, certificateValidityPeriodDays: 30 } })(usual);

describe('certificates that expire soon', () => {
  test.for<readonly [string, CertificateEnd, DesiredCluster, boolean]>([
    ['include an authority with 364 days left', authority(364), usual, true],
    ['exclude an authority with 365 days left', authority(365), usual, false],
    ['include an authority that has expired', authority(-1), usual, true],
    ["include a Machine's with 59 days left", machine(59), usual, true],
    ["exclude a Machine's with 60 days left", machine(60), usual, false],
    ['exclude 29 days if certificatesExpiryDays is 30, because the Machine is about to be replaced', machine(29), replacing, false],
    ['include 14 days if certificatesExpiryDays is 30, because the replacement is overdue', machine(14), replacing, true],
    ['include 29 days if certificatesExpiryDays is 30 and the Machine cannot be replaced', machine(29), irreplaceable, true],
    ['exclude new ones that are issued for only 30 days', machine(30), shortLived, false],
  ])('%s', ([, end, desired, isListed]) => {
    expect(findExpiring([end], desired, now)).toEqual(isListed ? [end] : []);
  });

  test('are listed with the earliest expiry first', () => {
    expect(findExpiring([authority(100), machine(5)], usual, now)).toEqual([machine(5), authority(100)]);
  });
});

describe('a cluster whose certificates expire soon', () => {
  const state = runningState();
  const unseen = { known: false, reason: 'no answer', at: 0 } as const;
  const before = { uid: state.identity.uid, lost: [] };
  const facts = { infrastructure: unseen, apiServer: unseen, measured: { expiring: [authority(90)] } };
  const report = judgeControlPlane(state, facts, before);
  const told = recordHealth(state, report, now);

  test("expiring certificates set a cluster's CertificatesCurrent to False and cause one notice, but do not change Available", () => {
    const message = 'the certificate authority "kubernetes" expires on 2027-04-01 UTC, and so do all certificates that it has signed';
    expect(clusterConditions(told).controlPlane.conditions).toContainEqual(
      expect.objectContaining({ type: 'CertificatesCurrent', status: 'False', message }),
    );
    expect(clusterConditions(told).controlPlane.conditions[0]).toEqual(clusterConditions(state).controlPlane.conditions[0]);
    expect(currentNotices(told, now)).toEqual([
      {
        kind: 'CertificatesExpire',
        next: [expect.stringContaining('rotateKeys.all')],
        subject: state.desired.controlPlane.name,
        since: now,
        reasons: [message],
      },
    ]);
    expect(recordHealth(told, report, now + day)).toBe(told);
    expect(forgetQuorumLost(told)).toBe(told);
  });

  test('a certificate warning stays while expiry dates cannot be read, and is removed after a renewal', () => {
    expect(isSameHealth(judgeControlPlane(state, { infrastructure: unseen, apiServer: unseen }, report), report)).toBe(true);
    const renewed = judgeControlPlane(state, { ...facts, measured: {} }, report);
    expect(isSameHealth(renewed, report)).toBe(false);
    expect(recordHealth(told, renewed, now).health).toBeUndefined();
  });
});
