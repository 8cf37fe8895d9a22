import { expect, test } from 'vitest';
import type { AutoscalerDecision } from '../../../../domain/autoscaler/decision.ts';
import { NO_MEMORY } from '../../../../domain/autoscaler/memory.ts';
import { confirmChanges } from '../../../../domain/autoscaler/decide/request-changes.ts';

const decision = (facts: Partial<AutoscalerDecision>): AutoscalerDecision => ({
  giveUp: [],
  waiting: [],
  staying: [],
  differences: [],
  memory: NO_MEMORY,
  ...facts,
});
const leaving = { group: 'md-0', from: 4, to: 2, machines: ['a', 'b'], reason: 'not needed' };
const growing = { group: 'md-1', from: 1, to: 2, reason: '1 Pod has no Node' };

test.each([
  [
    'it removes both if both are still unneeded',
    decision({ scaleDown: { nodes: ['a', 'b'].map((node) => ({ node, group: 'md-0', pods: 0 })) } }),
    [leaving, growing],
  ],
  [
    'it removes both even if a new decision would only postpone one removal',
    decision({ staying: [{ node: 'a', reason: { code: 'NextTurn', atOnce: 1 } }] }),
    [leaving, growing],
  ],
  [
    'it keeps the one on which Pods were scheduled meanwhile',
    decision({ staying: [{ node: 'a', reason: { code: 'Utilized', resource: 'cpu', utilization: 0.9, threshold: 0.5 } }] }),
    [{ ...leaving, machines: ['b'], to: 3 }, growing],
  ],
  [
    'it keeps both if Pods were scheduled on both meanwhile',
    decision({ staying: ['a', 'b'].map((node) => ({ node, reason: { code: 'NoPlace', pod: 'default/web' } })) }),
    [growing],
  ],
])('the autoscaler rechecks two unneeded Nodes just before removing them: %s', (_what, now, confirmed) => {
  expect(confirmChanges([leaving, growing], now)).toEqual(confirmed);
});
