import { assert, iterator, integer, nat, property } from 'fast-check';
import { expect, test } from 'vitest';
import { decideDefragmentation } from '../../../../domain/quorum/decide-defragmentation.ts';
import type { EtcdMember } from '../../../../domain/quorum/etcd-member.ts';

const member = (id: string, change: Partial<EtcdMember> = {}): EtcdMember => ({
  id,
  name: id,
  peerUrls: [],
  learner: false,
  healthy: true,
  ...change,
});
const [leader, full, down] = [{ leader: true }, { alarms: ['NOSPACE'] }, { healthy: false }] as const;

test.for<readonly [string, readonly EtcdMember[], readonly string[], object]>([
  ['a follower goes first', [member('a', leader), member('b'), member('c')], [], { member: { id: 'b' } }],
  ['the leader hands over to a defragmented member', [member('a', leader), member('b')], ['b'], { member: { id: 'a' }, handOverTo: 'b' }],
  ['a single member is defragmented', [member('a', leader)], [], { member: { id: 'a' } }],
  ['a learner is left out', [member('a', leader), member('b', { learner: true, ...down })], ['a'], { action: 'finished' }],
  ['an unhealthy member holds the others', [member('a', leader), member('b'), member('c', down)], [], { action: 'wait' }],
  ['with NOSPACE it is left out', [member('a', leader), member('b', full), member('c', down)], ['a', 'b'], { action: 'finished' }],
  ['CORRUPT stops everything', [member('a', full), member('b', { alarms: ['CORRUPT'] })], [], { action: 'refuse' }],
])('%s', ([, members, done, expected]) => {
  expect(decideDefragmentation(members, done)).toMatchObject(expected);
});

test('wherever the leadership moves meanwhile, each member is defragmented once, and none of several while it leads', async () => {
  await assert(
    property(integer({ min: 2, max: 7 }), iterator(nat(), { minLength: Infinity }), (count, elections) => {
      const ids = Array.from({ length: count }, (_, index) => String(index));
      const done: string[] = [];
      for (const elected of elections) {
        const leads = String(elected % count);
        const next = decideDefragmentation(
          ids.map((id) => member(id, { leader: id === leads })),
          done,
        );
        if (next.action !== 'defragment') break;
        expect(next.handOverTo ?? leads).not.toBe(next.member.id);
        done.push(next.member.id);
      }
      expect(done.toSorted()).toEqual(ids);
    }),
  );
});
