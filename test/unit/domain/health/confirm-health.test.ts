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
    { what: 'no new fault', told: 'a', before: 'a', seen: 'a', next: 'a' },
    { what: 'a fault seen once', told: '', before: '', seen: 'a', next: '' },
    { what: 'a fault seen twice', told: '', before: 'a', seen: 'a', next: 'a' },
    { what: 'a fault seen twice, and another seen once', told: '', before: 'a', seen: 'ab', next: 'a' },
    { what: 'a fault that is missing once', told: 'a', before: 'a', seen: '', next: 'a' },
    { what: 'a fault that is missing twice in a row', told: 'a', before: '', seen: '', next: '' },
    { what: 'a fault that was missing in between', told: 'a', before: '', seen: 'a', next: 'a' },
    { what: 'one fault has begun and another has ended', told: 'a', before: 'b', seen: 'b', next: 'b' },
  ])('reports a change only after two checks agree: $what', ({ told, before, seen, next }) => {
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
