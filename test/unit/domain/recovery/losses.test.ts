import { expect, test } from 'vitest';
import { recover } from '../../../../domain/commands/recover.ts';
import { findLosses } from '../../../../domain/loss/find-losses.ts';
import { namesOf, withoutAgreed } from '../../../../domain/loss/loss.ts';
import { decideOverwrite } from '../../../../domain/recovery/safety-backup.ts';
import { unreadVolumes } from '../../../../domain/state/machine-data.ts';
import { desired } from '../support/clusters.ts';
import { backup, recoveredAt, recovering, running, surveyOf } from './recoveries.ts';

const answers = { kubelets: {} };

test.for([
  ['succeeds', {}, answers, 'recover'],
  ['fails while the API answers', { problem: 'full' }, answers, 'refuse'],
  ['fails although etcd has data to save', { problem: 'full' }, {}, 'refuse'],
  ['reaches no member of a cluster whose API answers', { problem: 'no SSH', isBeyondSaving: true }, answers, 'refuse'],
  ['finds nothing to save', { problem: 'no member', isBeyondSaving: true }, {}, 'recover'],
] as const)('if the backup of the present state %s, the decision follows from what can be saved', ([, present, survey, action]) => {
  expect(decideOverwrite(present, survey).action).toBe(action);
});

const state = running(1, 2);
const withoutWorkers = { desired: desired(1, 0), nodes: { 'cp-1': 'v1.34.4' } };

test('a recovery that removes all replicas of a volume keeps their Machines', () => {
  const survey = surveyOf(state.machines, { data: [{ nodes: ['w-1', 'w-2'], claims: ['shop/db'] }] });
  expect(recovering(state, withoutWorkers, survey).machines.map(({ deletion }) => deletion?.keep)).toEqual([undefined, true, true]);
});

test.for([
  ['is refused if the API answers but hides its volumes', answers, [], 'refuse'],
  ['goes on once the user gives the unread volumes up', answers, [unreadVolumes], 'accept'],
  ['goes on if the API does not answer', {}, [], 'accept'],
] as const)('a recovery that removes Machines %s', ([, facts, mayLose, action]) => {
  const request = { backup: { ...backup(withoutWorkers), cluster: state.identity }, survey: surveyOf(state.machines, facts), mayLose };
  expect(recover(state, { ...request, actor: 'ada' }, recoveredAt).action).toBe(action);
});

test('a recovery that wipes machines loses the wanted claims on them, and etcd with the last control plane', () => {
  const data = [
    { nodes: ['new'], claims: ['shop/db'] },
    { nodes: ['new'], claims: ['shop/cache'], scratch: true as const },
    { nodes: ['new', 'old'], claims: ['shop/replicated'] },
  ];
  const losses = findLosses({ action: 'recover', survey: { ...answers, data }, removed: ['new'], takesEtcd: true });
  expect(namesOf(withoutAgreed(losses))).toEqual(['shop/db', "etcd's present data"]);
});
