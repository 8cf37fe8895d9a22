import { describe, expect, test } from 'vitest';
import { draw } from '../../../simulator/rules/random.ts';
import { chooseTiming } from '../../../simulator/rules/timing.ts';
import { runningCluster } from './support/drive.ts';

describe('a fault injected into the simulator', () => {
  test('a fault injected into the simulator affects only the named operation and machine, and only as many times as requested', () => {
    const drive = runningCluster(1, 2);
    const effect = { kind: 'fail', message: 'on purpose' } as const;
    drive.ask('control/addFault', { id: 'f', operation: 'listMembers', machine: 'cp-1', effect, times: 2 });
    expect(drive.ask('listNodes')).toHaveLength(3);
    for (let time = 0; time < 2; time += 1) {
      expect(drive.ask('listMembers', { machine: 'cp-1' })).toMatchObject({
        name: 'InjectedFaultError',
        message: expect.stringContaining('on purpose'),
      });
    }
    expect(drive.ask('listMembers', { machine: 'cp-1' })).toHaveLength(1);
  });

  test('a simulator fault with times "always" lasts until faults are cleared', () => {
    const drive = runningCluster(1);
    drive.ask('control/addFault', { id: 'f', operation: 'apiReady', effect: { kind: 'fail' }, times: 'always' });
    for (let time = 0; time < 20; time += 1) expect(drive.ask('apiReady')).toMatchObject({ name: 'InjectedFaultError' });
    drive.ask('control/clearFaults');
    expect(drive.ask('apiReady')).toBe(true);
  });

  test.each([
    { effect: { kind: 'fail' }, delivery: 'now', cordoned: false },
    { effect: { kind: 'fail', after: true }, delivery: 'now', cordoned: true },
    { effect: { kind: 'hang' }, delivery: 'never', cordoned: false },
    { effect: { kind: 'hang', after: true }, delivery: 'never', cordoned: true },
    { effect: { kind: 'late', milliseconds: 500 }, delivery: 'late', cordoned: true },
  ] as const)(
    'the simulator fault $effect makes the answer to a cordon call arrive $delivery (Node cordoned afterwards: $cordoned)',
    ({ effect, delivery, cordoned }) => {
      const drive = runningCluster(1, 1);
      drive.ask('control/addFault', { id: 'f', operation: 'cordonNode', effect, times: 1 });
      const performed = drive.perform('cordonNode', { node: 'w-1', unschedulable: true });
      expect(performed.delivery.kind).toBe(delivery);
      expect(drive.cluster.nodes.find(({ name }) => name === 'w-1')?.unschedulable).toBe(cordoned);
    },
  );
});

function outcomes(seed: string): readonly boolean[] {
  const drive = runningCluster(1);
  drive.ask('control/setChaos', { seed, failureRate: 0.3, lateRate: 0, lateMilliseconds: 0 });
  return Array.from({ length: 400 }, () => drive.ask('apiReady') === true);
}

describe('random faults in the simulator', () => {
  test('random faults in the simulator have the requested frequency, and are the same for the same seed', () => {
    const first = outcomes('seed-1');
    const share = first.filter((ok) => !ok).length / first.length;
    expect(share).toBeGreaterThan(0.2);
    expect(share).toBeLessThan(0.4);
    expect(outcomes('seed-1')).toEqual(first);
    expect(outcomes('seed-2')).not.toEqual(first);
  });
});

test("the simulator's random numbers are evenly distributed over many seeds", () => {
  const buckets = Array.from({ length: 10 }, () => 0);
  for (let index = 0; index < 10_000; index += 1) {
    const bucket = Math.floor(draw(`uid-${index}`, 'vm') * 10);
    buckets[bucket] = (buckets[bucket] ?? 0) + 1;
  }
  expect(Math.min(...buckets)).toBeGreaterThan(850);
  expect(Math.max(...buckets)).toBeLessThan(1150);
});

test("the simulator's jitter lengthens a duration by at most the configured fraction, and depends only on the seed", () => {
  const times = { vm: { startupMilliseconds: 10_000, startupJitter: 0.2 } };
  const chosen = Array.from({ length: 200 }, (_, index) => chooseTiming(times, `machine-${index}`).vm);
  expect(Math.min(...chosen)).toBeGreaterThanOrEqual(10_000);
  expect(Math.max(...chosen)).toBeLessThanOrEqual(12_000);
  expect(new Set(chosen).size).toBeGreaterThan(100);
  expect(chooseTiming(times, 'machine-7').vm).toBe(chosen[7]);
});
