import { expect, test } from 'vitest';
import { isDrillDue, judgeDrill } from '../../../../domain/backup/drill.ts';

const hour = 3_600_000;

test.for([
  ['pass', 100, false],
  ['pass', 167.9, true],
  ['fail', 0.5, false],
  ['fail', 1, true],
] as const)('after a %s, a weekly drill is due in %d hours: %s', ([action, hours, isDue]) => {
  expect(isDrillDue({ last: { at: 0, action, reasons: [] } }, 168 * hour, hours * hour)).toBe(isDue);
});

const read = (...expected: readonly boolean[]) => ({
  value: { id: 'b', objects: 7, unread: expected.map((isExpected) => ({ resource: 'secrets', reason: 'no key', isExpected })) },
});
const hashes = (...values: readonly number[]) => ({
  value: values.map((hash, index) => ({ member: `cp-${index}`, hash, compactRevision: 1 })),
});

test.for([
  ['pass', '3 etcd members have the same hash', read(), hashes(1, 1, 1)],
  ['pass', 'secrets cannot be read', read(true), hashes(1)],
  ['fail', 'secrets cannot be read', read(true, false), hashes(1)],
  ['fail', 'cp-2 has hash 2', read(), hashes(1, 1, 2)],
  ['fail', 'could not be compared: away', read(), { problem: 'away' }],
  ['fail', 'damaged', { problem: 'damaged' }, hashes(1)],
] as const)('a drill can %s with "%s"', ([action, words, reading, hashed]) => {
  expect(judgeDrill(reading, hashed)).toEqual({ action, reasons: expect.arrayContaining([expect.stringContaining(words)]) });
});
