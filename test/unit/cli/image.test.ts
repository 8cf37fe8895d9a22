import { expect, test } from 'vitest';
import { chooseMachines } from '../../../cli/commands/image.ts';
import { sampleDesired, sampleMachine, sampleState } from './support/sample-cluster.ts';

const machines = [
  sampleMachine('a', 'Running'),
  sampleMachine('b', 'Joined'),
  sampleMachine('c', 'Running'),
  sampleMachine('d', 'Pending'),
];
const state = sampleState({ machines });

test.each([
  [undefined, ['a', 'b', 'c'], ['d']],
  [['c,a', 'a'], ['a', 'c'], []],
])('with --machine %j, image load chooses %j and warns of %j', (flags, chosen, skipped) => {
  expect(chooseMachines(state, flags)).toMatchObject({
    machines: chosen.map((name) => ({ name })),
    skipped: skipped.map((name) => ({ name })),
  });
});

test('image load refuses Machines and clusters that cannot take an image', () => {
  expect(() => chooseMachines(state, ['a,x'])).toThrow('there is no Machine "x" in cluster demo');
  expect(() => chooseMachines(state, ['a', 'd'])).toThrow('Machine d is Pending');
  expect(() => chooseMachines(sampleState())).toThrow('cluster demo has no running Machine');
  const desired = sampleDesired();
  const controlPlane = { ...desired.controlPlane, infrastructure: { extraMounts: [], inMemory: {} } };
  expect(() => chooseMachines({ ...state, desired: { ...desired, controlPlane } })).toThrow('cluster demo is simulated');
});
