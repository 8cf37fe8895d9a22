import { describe, expect, test } from 'vitest';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { pause } from '../../../../domain/commands/pause.ts';
import { recover, attachToRecovery } from '../../../../domain/commands/recover.ts';
import { backup, recoveredAt, recovering, running, surveyOf } from '../recovery/recoveries.ts';
import { resultOf } from '../../../../domain/commands/command.ts';
import { accepted, desired } from '../support/clusters.ts';
import { inPhase } from '../support/newest-operation.ts';

const own = { ...backup(), cluster: { name: 'demo', uid: 'uid-demo' } };

const decide = (state: ClusterState, given = own) =>
  recover(state, { backup: given, survey: surveyOf(state.machines), actor: 'ada@laptop' }, recoveredAt);

describe('a recovery from a backup is refused', () => {
  test.each([
    ["with another cluster's backup", { name: 'other', uid: 'uid-other' }, 'of cluster other (UID uid-other), not of demo (UID uid-demo)'],
    ['with a backup of an earlier cluster of that name', { name: 'demo', uid: 'uid-before' }, 'UID uid-before'],
  ])('a recovery is refused %s', (_when, cluster, reason) => {
    expect(decide(running(3, 0), { ...own, cluster })).toMatchObject({ refusal: 'Invalid', reasons: [expect.stringContaining(reason)] });
  });

  test.each<[string, ClusterState, string]>([
    [
      'another recovery is running',
      recovering(running(3, 0)),
      'being recovered from backup 20261120-130000-abcdef already (demo-recover-3)',
    ],
    ['another recovery is Blocked', inPhase(recovering(running(3, 0)), 'Blocked'), 'slipway resume'],
    ['the cluster is being deleted', { ...running(3, 0), phase: 'Deleting' }, 'is being deleted'],
    ['an operation is being cancelled', inPhase(running(3, 0), 'Cancelling'), 'is cancelling; try again'],
    ['an operation is being undone', inPhase(running(3, 0), 'Undoing'), 'is undoing; try again'],
  ])('a recovery is refused while %s', (_when, state, reason) => {
    expect(decide(state)).toMatchObject({ refusal: 'Conflict', reasons: [expect.stringContaining(reason)] });
  });
});

describe('a recovery from a backup is accepted', () => {
  test.each<[string, ClusterState]>([
    ['for an idle cluster', running(3, 2)],
    ['for a cluster with a running operation', inPhase(running(3, 2), 'Running')],
    ['for a cluster with a Blocked operation, which may be waiting for the quorum', inPhase(running(3, 2), 'Blocked')],
    ['for a cluster whose recovery was cancelled, because nothing else can continue it', inPhase(recovering(running(3, 2)), 'Cancelled')],
    ['for a cluster whose control planes are all gone', { ...running(3, 2), machines: [] }],
  ])('a recovery from a backup is accepted %s', (_of, state) => {
    expect(resultOf(decide(state))).toBe('started');
  });

  test('an accepted recovery lists what is lost: writes since the backup, control-plane Machines, and each field that it resets', () => {
    const { reasons } = decide(running(3, 2), { ...own, desired: desired(3, 5) });
    expect(reasons).toEqual([
      'everything written to the API after 2026-11-20 13:00:00 UTC is lost (backup 20261120-130000-abcdef)',
      "etcd is restored in place on cp-1, cp-2, cp-3; changes by hand to kubeadm's files there are lost",
      expect.stringMatching(/^back to the backup: .*replicas.*2.*5/),
      expect.stringContaining('admission webhooks that fail closed'),
    ]);
  });
});

test('a paused cluster can be recovered, and the answer says how to resume it afterwards', () => {
  const paused = accepted(pause(running(3, 2), { paused: true, actor: 'bob@laptop' }, 0));
  expect(decide(paused).reasons.at(-1)).toBe(
    'the cluster is paused by bob@laptop: the recovery runs anyway, but no other change starts until you run slipway resume cluster demo',
  );
});

describe('a repeated recovery', () => {
  const underWay = recovering(running(3, 0));

  test.each([undefined, own.id])('repeating "recover" with a key and the backup ID %s attaches to the running recovery', (backupId) => {
    expect(attachToRecovery(underWay, { backupId, hasKey: true })).toMatchObject({
      result: 'attached',
      operationId: 'demo-recover-3',
      message: `a recovery from backup ${own.id} is already running: operation demo-recover-3`,
    });
  });

  test.each<[string, ClusterState, string | undefined, boolean]>([
    ['it has no key', underWay, undefined, false],
    ['it names another backup', underWay, 'other', true],
    ['the earlier one was cancelled', inPhase(underWay, 'Cancelled'), undefined, true],
    ['another kind of operation is running', inPhase(running(3, 0), 'Running'), undefined, true],
  ])('a recovery request does not attach to an earlier recovery if %s', (_when, state, backupId, hasKey) => {
    expect(attachToRecovery(state, { backupId, hasKey })).toBeUndefined();
  });
});
