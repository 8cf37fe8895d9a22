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
  ['allows removing a learner that never started, although its Machine exists', [...voters, unstarted('cp-4')], 'id-cp-4', 'remove'],
  ['allows removing a learner that has started meanwhile', [...voters, learner('cp-4')], 'id-cp-4', 'remove'],
  ['refuses to remove a learner that has become a voter', [...voters, member('cp-4')], 'id-cp-4', 'refuse'],
  ['allows removing a member without a Machine', [...voters.slice(0, 2), member('cp-9')], 'id-cp-9', 'remove'],
  ['reports a member that no longer exists as gone', voters, 'id-cp-4', 'gone'],
] as const)('the last check before a stray etcd member is removed %s', (_moment, members, memberId, action) => {
  expect(decideStrayRemoval(members, { memberId, machines, expected: members.map(({ id }) => id) })).toMatchObject({ action });
});
