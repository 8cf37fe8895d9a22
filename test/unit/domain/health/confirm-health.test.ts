import { describe, expect, test } from 'vitest';
import { confirmHealth } from '../../../../domain/health/confirm-health.ts';
import type { HealthReport } from '../../../../domain/state/control-plane-health.ts';

const report = (names: string, quorumLost?: string): HealthReport => ({
  uid: 'demo',
  lost: Array.from(names, (name) => ({ name, state: 'stopped' as const })),
  ...(quorumLost === undefined ? {} : { quorumLost }),
});
const names = ({ lost }: HealthReport): string =>
  lost
    .map(({ name }) => name)
    .toSorted()
    .join('');

describe("confirming a change of a cluster's health", () => {
  test.each([
    { what: 'a known fault that both checks see stays reported', told: 'a', before: 'a', seen: 'a', next: 'a' },
    { what: 'a fault seen once is not reported', told: '', before: '', seen: 'a', next: '' },
    { what: 'a fault seen twice is reported', told: '', before: 'a', seen: 'a', next: 'a' },
    { what: 'of a fault seen twice and another seen once, only the first is reported', told: '', before: 'a', seen: 'ab', next: 'a' },
    { what: 'a known fault that one check misses stays reported', told: 'a', before: 'a', seen: '', next: 'a' },
    { what: 'a known fault that two checks in a row miss is cleared', told: 'a', before: '', seen: '', next: '' },
    { what: 'a known fault that returns after one check stays reported', told: 'a', before: '', seen: 'a', next: 'a' },
    { what: 'a new fault seen twice replaces a known one missed twice', told: 'a', before: 'b', seen: 'b', next: 'b' },
  ])("a change of a cluster's health is reported only after two checks agree: $what", ({ told, before, seen, next }) => {
    expect(names(confirmHealth(report(told), { before: report(before), seen: report(seen) }))).toBe(next);
  });

  test('a lost etcd quorum is confirmed by two health reports in a row, even if their messages differ', () => {
    expect(confirmHealth(report(''), { before: report('', 'one of two'), seen: report('a', 'two of two') })).toEqual({
      uid: 'demo',
      lost: [],
      quorumLost: 'two of two',
    });
    expect(confirmHealth(report('', 'lost'), { before: report('', 'lost'), seen: report('') }).quorumLost).toBe('lost');
    expect(confirmHealth(report('', 'lost'), { before: report(''), seen: report('') }).quorumLost).toBeUndefined();
  });
});
