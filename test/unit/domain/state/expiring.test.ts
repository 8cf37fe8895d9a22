import { describe, expect, test } from 'vitest';
import { clusterConditions } from '../../../../domain/status/cluster-conditions.ts';
import { findExpiring, type CertificateEnd } from '../../../../domain/state/expiring.ts';
import { judgeControlPlane } from '../../../../domain/health/judge-control-plane.ts';
import { forgetQuorumLost, recordHealth } from '../../../../domain/health/record-health.ts';
import { currentNotices } from '../../../../domain/notices/decide-notices.ts';
import { runningState } from '../../cli/support/sample-cluster.ts';
import { isSameHealth } from '../../../../domain/health/confirm-health.ts';

const day = 24 * 60 * 60 * 1000;
const now = Date.UTC(2027, 0, 1);
const authority = (days: number): CertificateEnd => ({ kind: 'authority', name: 'kubernetes', endsAt: now + days * day });
const machine = (days: number): CertificateEnd => ({ kind: 'machine', name: 'cp-1', endsAt: now + days * day });

describe('warnings about expiring certificates', () => {
  test.for<readonly [string, CertificateEnd, object, boolean]>([
    ['warns of a certificate authority that expires in 364 days', authority(364), {}, true],
    ['does not warn of a certificate authority that expires in 365 days', authority(365), {}, false],
    ["warns of a Machine's certificates that expire in 59 days", machine(59), {}, true],
    ["does not warn of a Machine's certificates that expire in 60 days", machine(60), {}, false],
    [
      'does not warn 29 days before expiry if certificatesExpiryDays is 30, because the Machine is about to be replaced',
      machine(29),
      { certificatesExpiryDays: 30 },
      false,
    ],
    [
      "warns 14 days before expiry if certificatesExpiryDays is 30, because the Machine's replacement is overdue",
      machine(14),
      { certificatesExpiryDays: 30 },
      true,
    ],
    ['does not warn of a new Machine whose certificates are issued for only 30 days', machine(30), { certificateDays: 30 }, false],
    ['warns of a certificate authority that has expired', authority(-1), {}, true],
  ])('Slipway %s', ([, end, facts, isNews]) => {
    expect(findExpiring([end], { now, ...facts })).toEqual(isNews ? [end] : []);
  });

  test('expiring certificates are listed with the earliest expiry first', () => {
    expect(findExpiring([authority(100), machine(5)], { now })).toEqual([machine(5), authority(100)]);
  });
});

describe('a cluster whose certificates expire soon', () => {
  const state = runningState();
  const unseen = { known: false, reason: 'no answer', at: 0 } as const;
  const before = { uid: state.identity.uid, lost: [] };
  const facts = { infrastructure: unseen, apiServer: unseen, expiring: [authority(90)] };
  const report = judgeControlPlane(state, facts, before);
  const told = recordHealth(state, report, now);

  test("expiring certificates set a cluster's CertificatesCurrent to False and cause one notice, but do not change Available", () => {
    const message = 'the certificate authority "kubernetes" expires on 2027-04-01 UTC, and so do all certificates that it has signed';
    expect(clusterConditions(told).controlPlane.conditions).toContainEqual(
      expect.objectContaining({ type: 'CertificatesCurrent', status: 'False', message }),
    );
    expect(clusterConditions(told).controlPlane.conditions[0]).toEqual(clusterConditions(state).controlPlane.conditions[0]);
    expect(currentNotices(told, now)).toEqual([
      { kind: 'CertificatesExpire', next: [], subject: state.desired.controlPlane.name, since: now, reasons: [message] },
    ]);
    expect(recordHealth(told, report, now + day)).toBe(told);
    expect(forgetQuorumLost(told)).toBe(told);
  });

  test('a certificate warning stays while expiry dates cannot be read, and is removed after a renewal', () => {
    expect(isSameHealth(judgeControlPlane(state, { infrastructure: unseen, apiServer: unseen }, report), report)).toBe(true);
    const renewed = judgeControlPlane(state, { ...facts, expiring: [] }, report);
    expect(isSameHealth(renewed, report)).toBe(false);
    expect(recordHealth(told, renewed, now).health).toBeUndefined();
  });
});
