import { expect, test } from 'vitest';
import { compareHosts, perHost } from '../../../bench/host-results.ts';

const round = (count: number, workerCpu: number, hostCpu: number) => ({ count, seconds: 10 * count, workerCpu, hostCpu, load: 0 });

test('the benchmark compares the cost of hosts by CPU seconds for each host, using the median round', () => {
  const rounds = [round(10, 20, 90), round(2, 4, 16), round(2, 6, 34), round(2, 4, 16), round(10, 20, 80), round(10, 60, 200)];
  expect(perHost(rounds)).toEqual([
    { count: 2, seconds: 10, workerCpu: 2, hostCpu: 8, cpu: 10 },
    { count: 10, seconds: 10, workerCpu: 2, hostCpu: 9, cpu: 11 },
  ]);
  expect(compareHosts(rounds)).toEqual({ ratio: 1.1, met: true });
  expect(compareHosts([round(2, 4, 16), round(10, 20, 110)])).toEqual({ ratio: 1.3, met: false });
});
