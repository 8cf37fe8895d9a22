import { expect, test } from 'vitest';
import { seeEndpoint } from '../../../../domain/health/find-drift.ts';

const machines = (['cp-1', 'cp-2'] as const).map((name) => ({ name, role: 'control-plane' as const, phase: 'Running' as const }));
const both = machines.map(({ name }) => ({ name }));

test.each([
  ['accepts a load balancer that forwards to all API servers', both, undefined],
  ['reports a load balancer that leaves out an API server', both.slice(1), 'the load balancer does not forward to cp-1'],
  [
    'reports a load balancer that forwards to an API server from only some of its hosts',
    [{ name: 'cp-1' }, { name: 'cp-2', missingOn: ['lb-2'] }],
    'not all hosts of the load balancer forward to cp-2: lb-2 does not',
  ],
  [
    'reports a load balancer of which one host still forwards to a removed API server',
    [...both, { name: 'cp-0', missingOn: ['lb-1'] }],
    'not all hosts of the load balancer forward to cp-0: lb-1 does not',
  ],
])('the health check %s', (_, value, reason) => {
  expect(seeEndpoint({ machines }, { known: true, value, at: 0 })).toEqual([
    { part: 'endpoint', ...(reason === undefined ? {} : { reason }) },
  ]);
});

test('the health check reports nothing about a load balancer that could not be observed', () => {
  expect(seeEndpoint({ machines }, { known: false, reason: 'no answer', at: 0 })).toEqual([]);
});

test('a host of the load balancer that must be replaced is drift, even if no host can list the backends', () => {
  const seen = seeEndpoint({ machines: [] }, { known: false, reason: 'no answer', at: 0 }, ['host a is gone']);
  expect(seen).toEqual([{ part: 'endpoint', reason: 'host a is gone' }]);
});
