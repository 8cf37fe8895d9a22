import { expect, test } from 'vitest';
import type { ListedBackup } from '../../../../domain/backup/backup-view.ts';
import { findLosses } from '../../../../domain/loss/find-losses.ts';
import { findAhead, findNewest } from '../../../../domain/backup/newest-backup.ts';
import { chooseSurvivors, type InspectedMember } from '../../../../domain/backup/survivor.ts';
import { describeSample, sampleParts } from '../../../integration/backup/sample-backup.ts';

test.for<readonly [readonly InspectedMember['state'][], object]>([
  [['alone', 'majority', 'unknown'], { action: 'ask-majority', via: 'cp-1' }],
  [['alone', 'silent', 'corrupt'], { action: 'snapshot', survivors: [{ machine: 'cp-0' }, { machine: 'cp-1', fromFiles: true }] }],
  [['empty', 'unknown'], { action: 'refuse', reasons: ['cp-0 has no etcd data'] }],
  [[], { action: 'refuse', reasons: ['Slipway knows no control plane of it that has joined'] }],
])('survivors are the members with intact data, unless one has a leader: %j', ([states, choice]) => {
  expect(chooseSurvivors(states.map((state, index) => ({ machine: `cp-${index}`, state })))).toMatchObject(choice);
});

const { header } = describeSample(sampleParts(0));
const good: ListedBackup = { ...header, id: 'good', createdAt: 50, etcd: { ...header.etcd, revision: 10 }, keyId: '', bytes: 1 };

test.for<readonly [Partial<ListedBackup>, string]>([
  [{ survivor: {} }, 'later'],
  [{ survivor: { behind: 'good' } }, 'good'],
  [{ beforeRecovery: true }, 'good'],
])('with a later backup %j, a recovery uses the %s one', ([marks, id]) => {
  expect(findNewest([{ ...good, id: 'later', ...marks }, good])?.id).toBe(id);
});

test('a survivor is behind a backup with a higher revision, unless a recovery came after that backup', () => {
  expect(findAhead([good], { revision: 9, recoveredAt: 40 })).toBe('good');
  expect(findAhead([good], { revision: 10 })).toBeUndefined();
  expect(findAhead([good], { revision: 9, recoveredAt: 60 })).toBeUndefined();
});

test.for<readonly [string, Partial<ListedBackup>, readonly string[]]>([
  ['usable', {}, []],
  ['damaged', { damaged: { at: 0, reason: 'cut' } }, ['good']],
  ['from before a recovery', { beforeRecovery: true }, ['good']],
  ['of another cluster with that name', { cluster: { installation: 'i', name: 'demo', uid: 'other' } }, ['good']],
])('deleting a backup is a loss unless another can be used: the other is %s', ([, marks, lost]) => {
  const own = { ...good, cluster: { installation: 'i', name: 'demo', uid: 'uid' } };
  const losses = findLosses({ action: 'remove backups', backups: [own, { ...own, id: 'other', ...marks }], ids: ['good'] });
  expect(losses.map(({ name }) => name)).toEqual(lost);
});
