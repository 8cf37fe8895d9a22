import { describe, expect, test } from 'vitest';
import { approve } from '../../../../domain/commands/approve.ts';
import { resultOf } from '../../../../domain/commands/command.ts';
import { journalOf } from '../../../../domain/journal/journal.ts';
import { recordHoldUps } from '../../../../domain/plan/hold-ups.ts';
import { planSteps } from '../../../../domain/plan/plan-steps.ts';
import { waitingAt, needsApproval } from '../../../../domain/holds/by-person.ts';
import { healthyFacts } from '../../../healthy-facts.ts';
import { withPools } from '../rollout/support/desired-changes.ts';
import { asking, rollTo, wholeCluster, withVersion } from '../rollout/support/rolling.ts';
import { accepted, now } from '../support/clusters.ts';

const whole = wholeCluster(3, 2, 'v1.33.13');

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
    expect(needsApproval(approved, 'control-plane')).toBe(false);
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
    expect(needsApproval(back, 'control-plane')).toBe(true);
    // A rollout of the same change, requested a second time, needs the user's approval again.
    expect(needsApproval(rollTo(back, waiting.desired), 'control-plane')).toBe(true);
  });

  test("a rollout's approval still counts if only replicas change", () => {
    const approved = accepted(approve(waiting, request, now + 90_000));
    const grown = withPools({ replicas: 4 })(waiting.desired);
    expect(needsApproval(rollTo(approved, grown), 'control-plane')).toBe(false);
  });
});
