import { expect, test } from 'vitest';
import { resultOf } from '../../../../domain/commands/command.ts';
import { poolOwner, wholeCluster } from '../rollout/support/rolling.ts';
import { accepted } from '../support/clusters.ts';
import { replacing, scaled } from '../support/commands.ts';
import { inPhase } from '../support/newest-operation.ts';

const atRest = wholeCluster(1, 1);

test('replacing a Machine while a scale is Blocked does not change the specification that an abort would restore', () => {
  const changed = inPhase(scaled(atRest, poolOwner, 3), 'Blocked');
  expect(accepted(replacing(changed, 'w-1')).previous).toEqual(atRest.desired);
  expect(accepted(replacing(inPhase(changed, 'Succeeded'), 'w-1')).previous).toEqual(changed.desired);
});

test('a Machine can be replaced again after its replacement was cancelled', () => {
  const leaving = accepted(replacing(atRest, 'w-1'));
  expect(resultOf(replacing(leaving, 'w-1'))).toBe('attached');
  expect(resultOf(replacing(inPhase(leaving, 'Blocked'), 'w-1'))).toBe('attached');
  expect(resultOf(replacing(inPhase(leaving, 'Cancelled'), 'w-1'))).toBe('started');
});
