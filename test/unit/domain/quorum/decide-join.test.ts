import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { decideJoin } from '../../../../domain/quorum/decide-join.ts';
import { isMemberOf, type EtcdMember } from '../../../../domain/quorum/etcd-member.ts';
import { machine } from '../support/clusters.ts';
import { unstarted, member } from './support/control-plane.ts';

const joining = machine('cp-3');

describe('whether a control plane may join etcd', () => {
  type Row = readonly [string, readonly EtcdMember[], 'join' | 'wait', readonly string[]];
  const rows: readonly Row[] = [
    ['joins if etcd has one healthy voter', [member('cp-1')], 'join', ['every voter is healthy']],
    ['joins if etcd has two healthy voters', [member('cp-1'), member('cp-2')], 'join', ['every voter is healthy']],
    ['waits if a voter does not answer', [member('cp-1'), member('cp-2', { healthy: false })], 'wait', ['member cp-2 is not healthy']],
    [
      'waits while another Machine is a learner',
      [member('cp-1'), member('cp-2', { learner: true })],
      'wait',
      ['member cp-2 is still a learner'],
    ],
    [
      "waits while another Machine's learner has never started",
      [member('cp-1'), unstarted('cp-2')],
      'wait',
      ['unstarted member id-cp-2 is still a learner'],
    ],
    [
      'joins if the only learner is its own from an earlier attempt, which never started',
      [member('cp-1'), unstarted('cp-3')],
      'join',
      ['every voter is healthy'],
    ],
    [
      'joins if the only learner is its own, which has started',
      [member('cp-1'), member('cp-3', { learner: true })],
      'join',
      ['every voter is healthy'],
    ],
    ['waits if etcd lists no member', [], 'wait', ['etcd lists no member yet']],
    ["waits if etcd lists only that Machine's own member", [unstarted('cp-3')], 'wait', ['etcd lists no member yet']],
  ];
  test.each(rows)('a new control-plane Machine %s', (_name, members, action, reasons) => {
    expect(decideJoin(members, joining)).toEqual({ action, reasons });
  });

  test('no control plane joins while etcd has another learner, or a voter that does not answer', async () => {
    const others = fc.array(fc.record({ learner: fc.boolean(), healthy: fc.boolean() }), { maxLength: 7 });
    const check = fc.property(others, (facts) => {
      const members = facts.map((fact, index) => member(`cp-${index + 10}`, fact));
      const safe = members.length > 0 && members.every(({ learner, healthy }) => !learner && healthy);
      return (decideJoin(members, joining).action === 'join') === safe;
    });
    await expect(fc.assert(check)).resolves.toBeUndefined();
  });
});

describe('matching etcd members to Machines', () => {
  test("Slipway recognizes a Machine's etcd member by name, or by address if it has never started", () => {
    expect(isMemberOf(member('cp-3'), joining)).toBe(true);
    expect(isMemberOf(unstarted('cp-3'), joining)).toBe(true);
    expect(isMemberOf(member('cp-2'), joining)).toBe(false);
  });

  test('matching etcd members to Machines does not confuse addresses that begin with the same digits', () => {
    const longer = member('cp-9', { peerUrls: [`https://${joining.address}0:2380`] });
    expect(isMemberOf(longer, joining)).toBe(false);
  });
});
