import { expect, test } from 'vitest';
import { judgeFlapping, type ReadyChanges } from '../../../../domain/health/judge-flapping.ts';

const minute = 60_000;
const node = (changedAt: number, status: 'True' | 'False' | 'Unknown' = 'True') => ({
  conditions: [{ type: 'Ready', status, reason: '', message: '', changedAt }],
  taints: [],
  isHeldBack: false,
});

test('a Node whose Ready condition keeps changing is flapping until the condition has been steady for a while', () => {
  let changes: ReadyChanges = { changedAt: [] };
  for (const at of [1, 2, 3, 4, 5]) {
    const seen = judgeFlapping(changes, node(at * minute), at * minute);
    expect(seen.condition).toBeUndefined();
    changes = judgeFlapping(seen, node(at * minute), at * minute + 1000);
  }
  const flapping = judgeFlapping(changes, node(6 * minute), 6 * minute);
  expect(flapping.condition).toMatchObject({ type: 'Flapping', status: 'True', message: 'Ready has changed 6 times within 15 minutes' });
  expect(judgeFlapping(flapping, node(6 * minute), 17 * minute).condition).toBeUndefined();
  expect(judgeFlapping(flapping, node(6 * minute), 30 * minute).changedAt).toEqual([]);
});

test('a new Node that is rebooted twice is not flapping', () => {
  const statuses = ['False', 'True', 'Unknown', 'False', 'True', 'Unknown', 'False', 'True'] as const;
  const seen = statuses.reduce<ReadyChanges>((before, status, at) => judgeFlapping(before, node(at * minute, status), at * minute), {
    changedAt: [],
  });
  expect(seen).toEqual({ isReady: true, changedAt: [1, 2, 4, 5, 7].map((at) => at * minute) });
});
