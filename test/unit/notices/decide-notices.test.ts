import { describe, expect, test } from 'vitest';
import { describeNotices } from '../../../cli/render/notices.ts';
import type { ClusterState } from '../../../domain/state/cluster-state.ts';
import { currentNotices, decideNotices, recordDelivery, recordNotices } from '../../../domain/notices/decide-notices.ts';
import type { Notice, ToldNotice } from '../../../domain/state/notice.ts';
import { acceptedCluster, now, step } from '../domain/support/clusters.ts';
import { blockNewest } from '../domain/support/newest-operation.ts';

const blocked: Notice = { kind: 'Blocked', subject: 'demo-scale-2', since: now, reasons: ['no'], next: [] };
const told: ToldNotice = { ...blocked, delivery: 'delivered' };
const lost: Notice = { kind: 'QuorumLost', subject: 'demo-control-plane', since: now, reasons: ['no majority'], next: [] };

describe('which notifications are sent to the webhook', () => {
  test.each<readonly [string, readonly ToldNotice[], readonly Notice[], readonly Notice[]]>([
    ['none if nothing is new', [], [], []],
    ['one for a new problem', [], [blocked], [blocked]],
    ['none for a problem that was already sent', [told], [{ ...blocked, since: now + 9000 }], []],
    ['none again for a notice whose delivery failed', [{ ...told, delivery: 'failed' }], [blocked], []],
    [
      'one for the same problem in another operation',
      [told],
      [{ ...blocked, subject: 'demo-scale-3' }],
      [{ ...blocked, subject: 'demo-scale-3' }],
    ],
    ['one for another kind of problem', [told], [blocked, lost], [lost]],
  ])('the webhook is notified once for each problem: %s', (_name, previous, current, expected) => {
    expect(decideNotices(previous, current).tell).toEqual(expected);
  });

  test('a notification is sent again for a problem that had disappeared and has returned', () => {
    const { notices } = decideNotices([told], []);
    expect(notices).toEqual([]);
    expect(decideNotices(notices, [blocked]).tell).toEqual([blocked]);
  });

  test('a notice for a continuing problem keeps the time at which the problem began', () => {
    expect(decideNotices([told], [{ ...blocked, since: now + 9000 }]).notices).toEqual([told]);
  });
});

const evidence = { at: 'cluster/demo/infrastructure: network', error: 'AddressPoolError', message: 'no subnet\nis free\n', attempts: 5 };
const kinds = (state: ClusterState) => currentNotices(state, now).map(({ kind }) => kind);

describe("a cluster's current notifications", () => {
  test('a cluster has a notice for a Blocked operation, with place and reason', () => {
    expect(currentNotices(blockNewest(acceptedCluster(), evidence), now)).toEqual([
      {
        kind: 'Blocked',
        subject: 'demo-create-1',
        operation: { id: 'demo-create-1', verb: 'create', actor: 'ada@laptop' },
        since: now,
        reasons: ['at cluster/demo/infrastructure: network', 'AddressPoolError: no subnet', 'is free'],
        next: [
          'slipway resume cluster demo --retry   (tries again from where it stopped)',
          'slipway delete cluster demo   (removes everything)',
        ],
      },
    ]);
  });

  test('a cluster has no notice for a create that is being undone, unless the undo is Blocked', () => {
    const undoing = blockNewest(acceptedCluster({ onFailure: 'undo' }), evidence);
    expect(kinds(undoing)).toEqual([]);
    expect(kinds({ ...undoing, steps: [step('DeleteCluster', { state: 'Blocked' })] })).toEqual(['Blocked']);
    expect(kinds(acceptedCluster())).toEqual([]);
  });
});

describe('delivery of notices', () => {
  const state = recordNotices(acceptedCluster(), [{ ...blocked, delivery: 'underWay' }]);
  const about = { kind: blocked.kind, subject: blocked.subject, since: now };

  test('the result of a webhook delivery is stored with its notice and shown', () => {
    const failed = recordDelivery(state, { ...about, delivery: 'failed', problem: 'it answered 500' });
    expect(describeNotices(failed.notices ?? [], now + 60_000)).toEqual(['', 'Blocked for 60s: could not be sent: it answered 500']);
    expect(failed).not.toBe(state);
  });

  test.each([
    ['underWay', 'sending to the webhook'],
    ['delivered', 'sent to the webhook'],
    ['off', 'not sent: the worker has no SLIPWAY_WEBHOOK_URL'],
  ] as const)("a notice's delivery status %j is shown as %j", (delivery, text) => {
    expect(describeNotices([{ ...blocked, delivery }], now)).toEqual(['', `Blocked for 0s: ${text}`]);
  });

  test('a webhook delivery result is ignored if its notice has ended or belongs to another occurrence of the problem', () => {
    const report = { ...about, since: now + 1, delivery: 'delivered' } as const;
    expect(recordDelivery(state, report)).toBe(state);
    expect(recordDelivery(acceptedCluster(), { ...report, since: now })).toEqual(acceptedCluster());
    expect(describeNotices([], now)).toEqual([]);
  });

  test("recording unchanged notices leaves the cluster's state unchanged", () => {
    expect(recordNotices(state, state.notices ?? [])).toBe(state);
    expect(recordNotices(state, []).notices).toBeUndefined();
  });
});
