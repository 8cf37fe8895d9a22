import { describe, expect, test } from 'vitest';
import { forgetJournaled, journalOf } from '../../../../domain/journal/journal.ts';
import { recordHoldUps } from '../../../../domain/plan/hold-ups.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { planSteps } from '../../../../domain/plan/plan-steps.ts';
import { approve } from '../../../../domain/commands/approve.ts';
import { gateReasons, pauseReasons, waitingAt } from '../../../../domain/rollout/hold-rollout.ts';
import { pauseRollout } from '../../../../domain/commands/pause-rollout.ts';
import { healthyFacts } from '../../../healthy-facts.ts';
import { resultOf } from '../../../../domain/commands/command.ts';
import { accepted, now } from '../support/clusters.ts';
import { asking, poolOwner, rollTo, wholeCluster, withVersion } from './support/rolling.ts';
import { withPools } from './support/desired-changes.ts';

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

describe('approving a rollout that waits at an approval gate', () => {
  const request = { gate: 'control-plane', reason: 'seen on staging', actor: 'bob@laptop' } as const;
  const gated = asking(whole, 'control-plane, after-canary');
  const rolling = rollTo(gated, withVersion(gated.desired, 'v1.34.4'));
  const waiting = recordHoldUps(rolling, planSteps(rolling, healthyFacts(rolling.machines)), now);

  test('a rollout approval is refused if the manifest has no such gate or no rollout waits there', () => {
    expect(approve(whole, request, now)).toMatchObject({
      action: 'refuse',
      refusal: 'Conflict',
      reasons: [expect.stringContaining('names none')],
    });
    expect(approve(asking(whole, 'control-plane'), request, now)).toMatchObject({
      action: 'refuse',
      reasons: ['no rollout of cluster demo waits for approval at the gate "control-plane"'],
    });
    expect(approve(waiting, { ...request, gate: 'after-canary' }, now)).toMatchObject({
      action: 'refuse',
      reasons: ['no rollout of cluster demo waits for approval at the gate "after-canary"'],
    });
    expect(approve(waiting, { ...request, reason: ' ' }, now)).toMatchObject({ action: 'refuse', refusal: 'Invalid' });
    expect(waitingAt(waiting, 'control-plane')).toMatchObject([{ subject: 'demo-control-plane', role: 'control-plane' }]);
    expect(resultOf(approve(waiting, request, now))).toBe('resumed');
  });

  test('an approval covers one change only: a later rollout, even of the same change, needs a new one', () => {
    const approved = accepted(approve(waiting, request, now + 90_000));
    expect(gateReasons(approved, 'control-plane')).toEqual([]);
    expect(approve(approved, request, now)).toMatchObject({
      answer: { result: 'unchanged' },
      reasons: ['"control-plane" was approved by bob@laptop: seen on staging'],
    });
    expect(journalOf(approved).at(-1)).toMatchObject({
      action: 'approve control-plane',
      subject: 'cluster/demo',
      actor: 'bob@laptop',
      reason: 'seen on staging',
    });
    const back = rollTo(approved, asking(whole, 'control-plane').desired);
    expect(gateReasons(back, 'control-plane')).toHaveLength(1);
    // A rollout of the same change, requested a second time, needs the user's approval again.
    expect(gateReasons(rollTo(back, waiting.desired), 'control-plane')).toHaveLength(1);
  });

  test("a rollout's approval still counts if only replicas change", () => {
    const approved = accepted(approve(waiting, request, now + 90_000));
    const grown = withPools({ replicas: 4 })(waiting.desired);
    expect(gateReasons(rollTo(approved, grown), 'control-plane')).toEqual([]);
  });
});
