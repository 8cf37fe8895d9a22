import { expect, test } from 'vitest';
import { resultOf } from '../../../../domain/commands/command.ts';
import { vouch } from '../../../../domain/commands/vouch.ts';
import { recordFence } from '../../../../domain/commands/record-fence.ts';
import { journalOf } from '../../../../domain/journal/journal.ts';
import { currentNotices } from '../../../../domain/notices/decide-notices.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { wholeCluster } from '../rollout/support/rolling.ts';
import { accepted, now } from '../support/clusters.ts';

const cluster = wholeCluster(3, 2);
const about = { uid: cluster.identity.uid, machine: 'w-1' };
const wait = (state: ClusterState, renewedAt: string, reason = 'no proof') =>
  recordFence(state, { ...about, event: 'waiting', renewedAt, reasons: [reason], person: true }, now);
const waiting = wait(cluster, '1');
const say = (state: ClusterState, machine = 'w-1') => vouch(state, { machine, actor: 'ada@laptop' }, now);
const vouched = accepted(say(waiting));

test('a person can vouch only for a Machine whose fence waits', () => {
  expect([say(waiting), say(vouched), say(cluster), say(waiting, 'w-2'), say(waiting, 'w-9')].map(resultOf)).toEqual([
    'changed',
    'unchanged',
    'refused',
    'refused',
    'refused',
  ]);
});

test("a person's word outlasts another reason to wait, but not the silence that it was given for", () => {
  expect(wait(vouched, '1', 'another reason').fences).toMatchObject([{ vouchedBy: 'ada@laptop' }]);
  expect(wait(vouched, '2').fences).toEqual([expect.not.objectContaining({ vouchedBy: expect.anything() })]);
});

test('a fence that needs a person sends a notice with the command, until the person has vouched', () => {
  const later = now + 60_000;
  expect(currentNotices(waiting, now)).toEqual([]);
  expect(currentNotices(waiting, later)).toMatchObject([{ kind: 'NotFenced', next: [expect.stringContaining('fence w-1 --host-is-off')] }]);
  expect(currentNotices(vouched, later)).toEqual([]);
});

test("a fence leaves its proof in the journal, and its Pods' folders hold the Machine", () => {
  const folders = ['hostPath /srv/db of Namespace shop'];
  const fenced = recordFence(vouched, { ...about, event: 'fenced', proof: 'its host is off', folders }, now);
  expect(fenced.fences).toBeUndefined();
  expect(journalOf(fenced).filter(({ subject }) => subject === 'w-1')).toMatchObject([
    { actor: 'ada@laptop', action: 'fence --host-is-off' },
    { action: 'fence: its host is off' },
  ]);
  expect(fenced.machines.flatMap(({ name, formerClaims }) => (formerClaims ? [[name, formerClaims]] : []))).toEqual([['w-1', folders]]);
});

test('a report for a former cluster of the same name changes nothing', () => {
  expect(recordFence(waiting, { ...about, uid: 'former', event: 'ended', wasFenced: true }, now)).toBe(waiting);
});
