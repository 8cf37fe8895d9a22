import { expect, test } from 'vitest';
import { decideStrayRemoval } from '../../../../domain/quorum/remove-member.ts';
import { controlPlane, dead, learner, member, unstarted } from './support/control-plane.ts';

const machines = [
  controlPlane('cp-1'),
  controlPlane('cp-2'),
  controlPlane('cp-3', 'Running', { gone: true }),
  controlPlane('cp-4', 'Bootstrapping'),
];
const voters = [member('cp-1', { leader: true }), member('cp-2'), dead('cp-3')];

test.each([
  ['a blocking learner is removed although its Machine exists', [...voters, unstarted('cp-4')], 'id-cp-4', 'remove'],
  ['a learner that has started meanwhile', [...voters, learner('cp-4')], 'id-cp-4', 'remove'],
  ['a learner that has become a voter stays', [...voters, member('cp-4')], 'id-cp-4', 'refuse'],
  ['a member without a Machine is removed', [...voters.slice(0, 2), member('cp-9')], 'id-cp-9', 'remove'],
  ['a member that is already gone', voters, 'id-cp-4', 'gone'],
] as const)('the removal of an etcd member is checked again just before it happens: %s', (_moment, members, memberId, action) => {
  expect(decideStrayRemoval(members, { memberId, machines, expected: members.map(({ id }) => id) })).toMatchObject({ action });
});
