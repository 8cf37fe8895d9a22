import { describe, expect, test } from 'vitest';
import { isFull } from '../../../how-many.ts';
import { isDone, ticks, untilDone, worldOf } from './support/happenings.ts';
import { hasMajority, votersOf, type World } from './support/world.ts';

/** Scales a control plane, and requests another size at every possible moment before the first scale has finished. */
describe.each([
  [1, 3, 1],
  [3, 1, 3],
  [1, 5, 3],
  [5, 1, 5],
  [3, 7, 1],
])('scaling a control plane from %i to %i replicas, and to %i before that has finished', (from, to, back) => {
  // The normal run interrupts the scale at every third tick of the simulation, the full run at every tick.
  const moments = Array.from({ length: 40 }, (_, index) => index).filter((moment) => isFull || moment % 3 === 0);

  test.each([
    ['the running step continues', false],
    ['the running step is stopped', true],
  ])("two overlapping control-plane scales keep etcd's majority and reach the final size if %s", (_name, isGivenUp) => {
    for (const moment of moments) {
      const majorities: boolean[] = [];
      const watch = ({ after }: { readonly after: World }) => majorities.push(hasMajority(after));
      const changing = ticks({ ...worldOf(from), replicas: to }, { count: moment, onTick: watch });
      const reverted = { ...changing, replicas: back, ...(isGivenUp ? { step: undefined } : {}) };
      const world = untilDone(reverted, { onTick: watch });
      const end = { moment, done: isDone(world), voters: votersOf(world).length, machines: world.machines.length };
      expect(end).toEqual({ moment, done: true, voters: back, machines: back });
      expect(majorities).not.toContain(false);
    }
  });
});
