import { expect, test } from 'vitest';
import { renderChart } from '../../../bench/render-chart.ts';
import { mediansOf, renderReport } from '../../../bench/report.ts';
import type { CreateResults, Round } from '../../../bench/results.ts';

function round(byHand: number, slipway: number, outsideMs: number): Round {
  const phases = [
    { phase: 'infrastructure', ms: 1000 },
    { phase: 'kubeadm init', ms: slipway * 1000 - 2000 - outsideMs },
  ];
  return { byHand, slipway, delete: slipway / 10, path: { totalMs: slipway * 1000 - 1000, outsideMs, phases }, load: 1 };
}

const small = { size: '1+1', rounds: [round(20, 18, 340), round(22, 30, 900), round(21, 19, 720)] };
const large = { size: '3+3', rounds: [round(80, 50, 1000)] };
const results: CreateResults = {
  date: '2026-11-21T12:00:00.000Z',
  machine: { cores: 2, memoryGiB: 24, kernel: '6.18', docker: '28.0.0' },
  kubernetes: 'v1.34.4',
  sizes: [small, large],
  workerMemory: { empty: 300.4, most: 333.3 },
  idleTasksPerMinute: 0.5,
};

test('the benchmark report takes the median of each number separately', () => {
  expect(mediansOf(small)).toEqual({ byHand: 21, slipway: 19, removal: 1.9, ratio: 19 / 21, outside: 900 / 29_000 });
});

test('the benchmark report matches its golden file', async () => {
  await expect(renderReport(results)).toMatchFileSnapshot('../../golden/bench/report.txt');
});

test('the benchmark report compares Slipway with another tool if that was measured', () => {
  const beside = { ...small, rounds: small.rounds.map((each, index) => ({ ...each, peer: [40, 38, 30][index] ?? 0 })) };
  expect(renderReport({ ...results, sizes: [beside, large] })).toMatch(/SIZE +PEER +SLIPWAY +RATIO\n1\+1 +38\.0 s +19\.0 s +0\.50\n\n/);
});

test("the benchmark report spreads the Machines' CPU time over the cores", () => {
  const rounds = [{ ...round(80, 50, 1000), machinesCpu: 85 }];
  expect(renderReport({ ...results, sizes: [{ ...large, rounds }] })).toContain('The Machines used 85 CPU seconds: 42.5 s of 2 cores.');
});

test('the benchmark chart matches its golden file, and all its bars have the same scale', async () => {
  const chart = renderChart(results);
  await expect(chart).toMatchFileSnapshot('../../golden/bench/chart.svg');
  const widths = [...chart.matchAll(/width="([\d.]+)" height="24"[^>]*><title>by hand/g)].map(([, value]) => Number(value));
  expect((widths[1] ?? 0) / (widths[0] ?? 1)).toBeCloseTo(80 / 21, 2);
});
