import { expect, test } from 'vitest';
import { seeEndpoint } from '../../../../domain/health/find-drift.ts';

const machines = (['cp-1', 'cp-2'] as const).map((name) => ({ name, role: 'control-plane' as const, phase: 'Running' as const }));
const both = machines.map(({ name }) => ({ name }));

test.each([
  ['forwards to all API servers', both, undefined],
  ['does not forward to one API server', both.slice(1), 'the load balancer does not forward to cp-1'],
  [
    'forwards to one API server from only some of its hosts',
    [{ name: 'cp-1' }, { name: 'cp-2', missingOn: ['lb-2'] }],
    'not all hosts of the load balancer forward to cp-2: lb-2 does not',
  ],
  [
    'forwards to a removed API server from a host that was down',
    [...both, { name: 'cp-0', missingOn: ['lb-1'] }],
    'not all hosts of the load balancer forward to cp-0: lb-1 does not',
  ],
])('the health check judges a load balancer that %s', (_, value, reason) => {
  expect(seeEndpoint({ machines }, { known: true, value, at: 0 })).toEqual([
    { part: 'endpoint', ...(reason === undefined ? {} : { reason }) },
  ]);
});

test('the health check reports nothing about a load balancer that could not be observed', () => {
  expect(seeEndpoint({ machines }, { known: false, reason: 'no answer', at: 0 })).toEqual([]);
});
