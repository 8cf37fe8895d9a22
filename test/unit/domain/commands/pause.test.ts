import { expect, test } from 'vitest';
import { pause } from '../../../../domain/commands/pause.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { wholeCluster } from '../rollout/support/rolling.ts';
import { accepted, now } from '../support/clusters.ts';
import { actor } from '../support/commands.ts';

const atRest = wholeCluster();
const paused = accepted(pause(atRest, { paused: true, actor: 'bob@laptop' }, now));

test.each<[string, ClusterState, boolean, object]>([
  ['a pause records who asked and when', atRest, true, { answer: { result: 'started' }, state: { paused: { actor, at: now } } }],
  [
    'a second pause keeps the first',
    paused,
    true,
    { answer: { result: 'unchanged', message: 'cluster demo is paused already' }, state: paused },
  ],
  ['resuming a cluster that is not paused is refused', atRest, false, { refusal: 'Conflict', reasons: ['cluster demo is not paused'] }],
])('%s', (_rule, state, isWanted, expected) => {
  expect(pause(state, { paused: isWanted, actor }, now)).toMatchObject(expected);
});

test('resuming a paused cluster ends its pause', () => {
  const decision = pause(paused, { paused: false, actor }, now);
  expect(decision).toMatchObject({ answer: { result: 'resumed' } });
  expect(accepted(decision).paused).toBeUndefined();
});
