import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { judgeLease, seeLease, silentAfterMs } from '../../../../domain/fencing/node-lease.ts';
import { chooseWitnesses } from '../../../../domain/fencing/witnesses.ts';
import type { Machine } from '../../../../domain/state/machine.ts';
import { howMany, seed } from '../../../how-many.ts';
import { desired, machine, now, pendingMachines } from '../support/clusters.ts';

const running = (controlPlanes: number, workers: number): readonly Machine[] =>
  pendingMachines(controlPlanes, workers).map(({ name }) => machine(name, 'Running'));
const choose = (machines: readonly Machine[]) =>
  new Map(
    [...chooseWitnesses({ desired: { ...desired(), selfFencing: true }, machines })].map(([own, all]) => [
      own,
      all.map(({ name }) => name),
    ]),
  );

test('hosts have no witnesses unless the manifest says so, and none in a cluster of two', () => {
  expect(chooseWitnesses({ desired: desired(), machines: running(3, 0) }).size).toBe(0);
  expect([...choose(running(1, 1)).values()]).toEqual([[], []]);
});

test('a Machine that leaves keeps witnesses, but is none', () => {
  const lists = choose([...running(3, 0), machine('w-1', 'Deleting')]);
  expect(lists.get('w-1')).toHaveLength(2);
  expect([...lists.values()].flat()).not.toContain('w-1');
});

test('each Machine has two or four others as witnesses, few are asked by many, and workers outlast all control planes', async () => {
  await fc.assert(
    fc.property(fc.constantFrom(1, 3, 5, 7), fc.integer({ min: 0, max: 40 }), (controlPlanes, workers) => {
      fc.pre(controlPlanes + workers >= 3);
      const lists = choose(running(controlPlanes, workers));
      expect(lists.size).toBe(controlPlanes + workers);
      for (const [own, names] of lists) {
        expect([2, 4]).toContain(new Set(names.filter((name) => name !== own)).size);
        expect(new Set(names).size).toBe(names.length);
        const outlasts = 2 * names.filter((name) => name.startsWith('w')).length >= names.length;
        expect(outlasts || workers < 2).toBe(true);
        expect(own.startsWith('cp') || [...lists.values()].filter((each) => each.includes(own)).length <= 4 + controlPlanes).toBe(true);
      }
    }),
    { seed, numRuns: howMany(50) },
  );
});

test('one more worker changes the witnesses of few others', () => {
  const [before, after] = [choose(running(3, 100)), choose(running(3, 101))];
  expect([...before].filter(([own, names]) => names.join() !== after.get(own)?.join()).length).toBeLessThan(10);
});

test("a Lease is silent by the worker's clock, and renewed only once the worker has seen it change", () => {
  const lease = { node: 'w-1', renewedAt: '1', version: '1', readAt: '1' };
  const first = seeLease(undefined, lease, now);
  const written = seeLease(first, { ...lease, version: '2' }, now + silentAfterMs);
  const renewed = seeLease(first, { ...lease, renewedAt: '0' }, now + silentAfterMs);
  expect([judgeLease(first, now + 1), ...[written, renewed].map((seen) => judgeLease(seen, now + silentAfterMs))]).toEqual([
    'unknown',
    'silent',
    'renewed',
  ]);
});
