import { expect, test } from 'vitest';
import { BusyLoopDetector } from '../../../workflows/cluster/busy-loop-detector.ts';

test('more than a hundred reconciliations without any time between them count as an endless loop', () => {
  const detector = new BusyLoopDetector();
  const ask = (now: number, times: number) => Array.from({ length: times }, () => detector.isEndless(now)).filter(Boolean).length;
  expect([ask(1, 100), ask(2, 100), ask(2, 3), ask(3, 1)]).toEqual([0, 0, 3, 0]);
});
