import { expect, test } from 'vitest';
import { CORDONED_ANNOTATION, decideCordon, decideUncordon } from '../../../../domain/node/cordon.ts';

const own = { [CORDONED_ANNOTATION]: 'drain' };

test.each([
  [
    "schedulable can be cordoned with Slipway's annotation, and needs no uncordon",
    { unschedulable: false, annotations: {} },
    { unschedulable: true, annotations: own },
    undefined,
  ],
  [
    'cordoned by Slipway is not cordoned again, and can be uncordoned',
    { unschedulable: true, annotations: own },
    undefined,
    { unschedulable: false, annotations: { [CORDONED_ANNOTATION]: null } },
  ],
  ['cordoned by a person is neither cordoned nor uncordoned by Slipway', { unschedulable: true, annotations: {} }, undefined, undefined],
])('a Node that is %s', (_name, node, cordoned, uncordoned) => {
  expect(decideCordon(node)).toEqual(cordoned);
  expect(decideUncordon(node)).toEqual(uncordoned);
});
