import { expect, test } from 'vitest';
import { FENCED_ANNOTATION, isFenced, outOfServiceTaint } from '../../../../domain/fencing/node-lease.ts';

const mark = { [FENCED_ANNOTATION]: '2027-01-01T00:00:00.000Z' };

test.for([
  ["with Slipway's taint", mark, [outOfServiceTaint], true],
  ["with a person's taint", {}, [outOfServiceTaint], false],
  ['whose taint a person has removed', mark, [], false],
] as const)('a Node %s counts as fenced or not', ([, annotations, taints, expected]) => {
  expect(isFenced({ annotations, taints })).toBe(expected);
});
