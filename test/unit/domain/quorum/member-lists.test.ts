import { expect, test } from 'vitest';
import { findMemberListDifferences } from '../../../../domain/quorum/member-lists.ts';
import { machine } from '../support/clusters.ts';
import { member } from './support/control-plane.ts';

const joining = machine('cp-2', 'Bootstrapping');
const machines = [machine('cp-1', 'Running'), joining, machine('w-1', 'Running')];
const asked = { machines, joining };
const both = [member('cp-1'), member('cp-2')];

test("comparing etcd's member lists finds no difference if every list matches the Machines", () => {
  const lists = ['cp-1', 'cp-2'].map((name) => ({ machine: name, members: both }));
  expect(findMemberListDifferences(lists, asked)).toEqual([]);
});

test("comparing etcd's member lists reports a removed member that one of the lists still contains", () => {
  const lists = [
    { machine: 'cp-1', members: both },
    { machine: 'cp-2', members: [...both, member('cp-0')] },
  ];
  expect(findMemberListDifferences(lists, asked)).toEqual(['etcd of cp-2 lists member cp-0 (id-cp-0), which belongs to no Machine']);
});

test.each([
  ['the new member is missing', [member('cp-1')]],
  ['the new member is still a learner', [member('cp-1'), member('cp-2', { learner: true })]],
])("comparing etcd's member lists after a join reports a list in which %s", (_name, members) => {
  const lists = [
    { machine: 'cp-1', members },
    { machine: 'cp-2', members: both },
  ];
  expect(findMemberListDifferences(lists, asked)).toEqual(['etcd of cp-1 does not list cp-2 as a voter']);
});

test("comparing etcd's member lists accepts a Machine that is being removed, with or without its member", () => {
  const leaving = { machines: [...machines, machine('cp-3', 'Deleting')], joining };
  for (const members of [both, [...both, member('cp-3')]]) {
    expect(findMemberListDifferences([{ machine: 'cp-1', members }], leaving)).toEqual([]);
  }
});
