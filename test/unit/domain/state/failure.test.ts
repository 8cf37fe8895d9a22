import { expect, test } from 'vitest';
import { endFailure, managedConditions, recordFailure, failurePauseMs } from '../../../../domain/status/record-failure.ts';
import { sampleState } from '../../cli/support/sample-cluster.ts';

const evidence = { at: 'cluster/demo: plan', error: 'StoreKeyError', message: 'the key does not fit', attempts: 4 };

test("a repeated failure of a cluster's workflow keeps the time of its first occurrence", () => {
  const before = sampleState({});
  const first = recordFailure(before, { chore: 'plan', evidence, now: 1_000 });
  const again = recordFailure(first, { chore: 'plan', evidence: { ...evidence, message: 'another' }, now: 9_000 });
  expect(again.failures).toEqual([{ chore: 'plan', since: 1_000, evidence: { ...evidence, message: 'another' } }]);
  expect(managedConditions(again)).toMatchObject([
    { type: 'Managed', status: 'False', reason: 'StoreKeyError', since: 1_000, message: expect.stringContaining('another') },
  ]);
  expect(endFailure(again, 'find steps')).toBe(again);
  expect(endFailure(again, 'plan')).toEqual(before);
  expect(managedConditions(before)).toEqual([]);
});

test("the pause after repeated failures of a cluster's workflow doubles up to one minute", () => {
  expect([1, 2, 3, 4, 5, 6, 60].map(failurePauseMs)).toEqual([2_000, 4_000, 8_000, 16_000, 32_000, 60_000, 60_000]);
});
