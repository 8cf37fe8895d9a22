import { expect, test } from 'vitest';
import { findCommonCause } from '../../../../domain/health/common-cause.ts';
import type { HealthReport } from '../../../../domain/state/control-plane-health.ts';

const clusters = (sick: number, all: number): readonly HealthReport[] =>
  Array.from({ length: all }, (_, index) => ({ uid: `${index}`, lost: index < sick ? [{ name: 'w-1', state: 'stopped' }] : [] }));

test.each([
  [3, 3, undefined],
  [40, 100, undefined],
  [41, 100, '41 of 100 clusters of this installation are unhealthy at the same time'],
])(
  'a cause common to several clusters is suspected only if more than 3 and more than 40 % of them are unhealthy (case: %i of %i)',
  (sick, all, expected) => {
    expect(findCommonCause({ uid: 'one of them', lost: [{ name: 'w-1', state: 'stopped' }] }, clusters(sick, all))).toBe(expected);
    expect(findCommonCause({ uid: 'well', lost: [] }, clusters(sick, all))).toBeUndefined();
  },
);
