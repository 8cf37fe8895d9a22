import { describe, expect, test } from 'vitest';
import { forgetJournaled, journalOf } from '../../../../domain/journal/journal.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { pauseReasons } from '../../../../domain/state/pause-cluster.ts';
import { pauseRollout } from '../../../../domain/commands/pause-rollout.ts';
import { resultOf } from '../../../../domain/commands/command.ts';
import { accepted, now } from '../support/clusters.ts';
import { poolOwner, rollTo, wholeCluster, withVersion } from '../rollout/support/rolling.ts';

const whole = wholeCluster(3, 2, 'v1.33.13');
const decidePause = (state: ClusterState, paused: boolean, reason = 'it is Friday') =>
  pauseRollout(state, { owner: poolOwner, paused, actor: 'ada@laptop', reason }, now + 1);
const pause = (state: ClusterState, paused: boolean, reason?: string) => accepted(decidePause(state, paused, reason));

describe('a pause of one control plane or MachineDeployment', () => {
  test('a paused rollout stays paused until somebody resumes it', () => {
    expect(resultOf(decidePause(whole, true))).toBe('started');
    const paused = pause(whole, true);
    expect(pauseReasons(paused, poolOwner)).toEqual(['its rollout is paused by ada@laptop: it is Friday']);
    expect(pauseReasons(paused, { role: 'control-plane', name: 'demo-control-plane' })).toEqual([]);
    expect(decidePause(paused, true)).toMatchObject({
      answer: { result: 'unchanged' },
      reasons: [expect.stringContaining('was paused by ada@laptop')],
    });
    expect(resultOf(decidePause(paused, false))).toBe('resumed');
    expect(pauseReasons(pause(paused, false), poolOwner)).toEqual([]);
    expect(pauseRollout(whole, { owner: { role: 'worker', name: 'nobody' }, paused: true, actor: 'ada@laptop' }, now)).toMatchObject({
      action: 'refuse',
      refusal: 'NotFound',
    });
  });

  test('resuming a rollout that is not paused is refused', () => {
    expect(decidePause(whole, false)).toMatchObject({
      refusal: 'Conflict',
      reasons: ['the rollout of machinedeployment/demo-md-0 is not paused'],
    });
  });

  test('a rollout pause is forgotten when its control plane or MachineDeployment is removed', () => {
    expect(rollTo(pause(whole, true), { ...whole.desired, machineDeployments: [] }).rollouts?.paused).toEqual([]);
    expect(rollTo(pause(whole, true), withVersion(whole.desired, 'v1.34.4')).rollouts?.paused).toHaveLength(1);
  });
});

describe('journal entries of rollout commands', () => {
  test("each rollout pause and resume is one journal entry, which the cluster's state drops once the journal has stored it", () => {
    const said = pause(pause(pause(whole, true), false, 'Monday'), true);
    const words = journalOf(said).filter(({ id }) => id.includes('/word-'));
    expect(words.map(({ id, action, reason }) => [id, action, reason])).toEqual([
      ['demo-create-1/word-1', 'rollout pause', 'it is Friday'],
      ['demo-create-1/word-2', 'rollout resume', 'Monday'],
      ['demo-create-1/word-3', 'rollout pause', 'it is Friday'],
    ]);
    expect(words[0]).toMatchObject({ kind: 'command', actor: 'ada@laptop', subject: 'machinedeployment/demo-md-0', outcome: 'accepted' });
    const kept = forgetJournaled(said, (id) => id.endsWith('word-1') || id.endsWith('word-2'));
    expect(
      journalOf(kept)
        .filter(({ id }) => id.includes('/word-'))
        .map(({ id }) => id),
    ).toEqual(['demo-create-1/word-3']);
    const forgotten = forgetJournaled(kept, () => true);
    expect(forgotten.rollouts?.said).toEqual({ count: 3, unsaved: [] });
    expect(forgotten.rollouts?.paused).toHaveLength(1);
  });
});
