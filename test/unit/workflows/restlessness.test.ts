import { expect, test } from 'vitest';
import { Restlessness } from '../../../workflows/cluster/restlessness.ts';

test('more than a hundred reconciliations without any time between them count as an endless loop', () => {
  const turns = new Restlessness();
  const ask = (now: number, times: number) => Array.from({ length: times }, () => turns.isEndless(now)).filter(Boolean).length;
  expect([ask(1, 100), ask(2, 100), ask(2, 3), ask(3, 1)]).toEqual([0, 0, 3, 0]);
});
