import { describe, expect, test } from 'vitest';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { undo, type UndoRequest, type UndoTarget } from '../../../../domain/commands/undo.ts';
import { pauseRollout } from '../../../../domain/commands/pause-rollout.ts';
import { resume } from '../../../../domain/commands/resume.ts';
import { resultOf } from '../../../../domain/commands/command.ts';
import { firstPool, withOperations, accepted, now } from '../support/clusters.ts';
import { controlPlaneOwner, poolOwner, rollTo, wholeCluster, withVersion } from '../rollout/support/rolling.ts';
import { inPhase } from '../support/newest-operation.ts';
import { withControlPlane, image, withPools } from '../rollout/support/desired-changes.ts';

const decide = (state: ClusterState, request: Omit<UndoRequest, 'actor'>) => undo(state, { ...request, actor: 'ada@laptop' }, now);

const older = 'v1.33.13';
const newer = 'v1.34.4';
const whole = wholeCluster(3, 2, older);
const before: UndoTarget = { revision: 1, desired: whole.desired };
const upgrading = rollTo(whole, withVersion(whole.desired, newer));

/** Returns a cluster in mid-upgrade: `count` control planes have the new version, and `leaving` old ones are being removed. */
function replaced(count: number, leaving = 0): ClusterState {
  const machines = upgrading.machines.map((machine, index) => {
    if (machine.role !== 'control-plane') return machine;
    if (index < count) return { ...machine, version: newer, template: 'new' };
    return index < count + leaving ? { ...machine, phase: 'Deleting' as const } : machine;
  });
  return { ...upgrading, machines };
}

describe('undo and abort of a minor-version upgrade of the control plane', () => {
  test.each([
    ['are accepted before the first Machine is replaced', replaced(0), 'started'],
    ['are accepted after the first Machine is replaced', replaced(1), 'started'],
    ['are accepted while one Machine of the older version is left', replaced(2), 'started'],
    ['are refused while the last Machine of the older version is being removed', replaced(2, 1), 'refused'],
    ['are refused when all Machines are replaced', replaced(3), 'refused'],
  ])('undo and abort of a minor upgrade %s', (_when, state, outcome) => {
    expect(resultOf(decide(state, { target: before }))).toBe(outcome);
    expect(resultOf(resume(inPhase(state, 'Blocked'), { how: 'abort', actor: 'ada@laptop' }, now))).toBe(outcome);
  });

  test('once all control planes are upgraded, an undo is refused with the remaining options and the pre-upgrade snapshot', () => {
    const state = replaced(3);
    const decision = decide(withOperations(state, { snapshot: 'demo-20261120-120000' }), { target: before });
    expect(decision).toMatchObject({ action: 'refuse', refusal: 'Conflict' });
    const text = decision.reasons.join('\n');
    for (const part of [
      'cannot go back to v1.33',
      'another patch release of v1.34',
      'slipway rollout undo machinedeployment/demo-md-0',
      'demo-20261120-120000',
    ]) {
      expect(text).toContain(part);
    }
    expect(decide(state, { target: before }).reasons.join('\n')).toContain('cluster demo has no snapshot from before');
  });

  test('an upgrade can always be undone for the workers alone, because kubelets may be older than the API server', () => {
    const decision = decide(replaced(3), { owner: poolOwner, target: before });
    expect(decision).toMatchObject({
      answer: { result: 'started' },
      reasons: ['MachineDeployment/demo-md-0.spec.template.spec.version: "v1.34.4" → "v1.33.13"'],
    });
  });

  test('an upgrade cannot be undone for the control plane alone if the workers would then be newer than it', () => {
    const decision = decide(replaced(1), { owner: controlPlaneOwner, target: before });
    expect(decision).toMatchObject({ action: 'refuse', refusal: 'Conflict' });
    expect(decision.reasons.join('\n')).toMatch(
      /machinedeployment\/demo-md-0 of version v1\.34\.4 must not be newer.*undo cluster\/demo rolls back control plane and workers together/,
    );
  });

  test('undoing an undo is an upgrade, limited to one minor version at a time', () => {
    expect(resultOf(decide(whole, { target: { revision: 2, desired: withVersion(whole.desired, newer) } }))).toBe('started');
    const far = decide(whole, { target: { revision: 2, desired: withVersion(whole.desired, 'v1.36.0') } });
    expect(far).toMatchObject({ action: 'refuse', reasons: [expect.stringContaining('one at a time')] });
  });

  test('a patch upgrade of Kubernetes can be undone even after its last old Machine is gone', () => {
    const patched = rollTo(whole, withVersion(whole.desired, 'v1.33.14'));
    const machines = patched.machines.map((machine) => ({ ...machine, version: 'v1.33.14' }));
    expect(resultOf(decide({ ...patched, machines }, { target: before }))).toBe('started');
  });
});

describe('what an undo changes', () => {
  const pool = firstPool(whole.desired);
  const changed = rollTo(whole, withPools({ replicas: 5, maxInFlight: 1, ...image('other:1') })(whole.desired));

  test('an undo of one pool restores its template, not its replicas or repair settings', () => {
    const undone = accepted(decide(changed, { owner: poolOwner, target: before }));
    expect(undone.desired.machineDeployments).toEqual([{ ...pool, replicas: 5, maxInFlight: 1 }]);
    expect(undone.overrides?.map(({ field }) => field)).toEqual([
      'DockerMachineTemplate(MachineDeployment/demo-md-0).spec.template.spec.customImage',
    ]);
  });

  test('an undo of the control plane restores its template, not its repair settings', () => {
    const remediation = { maxRetry: 3 };
    const { controlPlane } = whole.desired;
    const repaired = rollTo(whole, withControlPlane({ remediation, ...image('other:1') })(whole.desired));
    const undone = accepted(decide(repaired, { owner: controlPlaneOwner, target: before }));
    expect(undone.desired.controlPlane).toEqual({ ...controlPlane, remediation });
  });

  test('an undo of the cluster restores the whole specification', () => {
    expect(accepted(decide(changed, { target: before })).desired).toEqual(before.desired);
    expect(resultOf(decide(whole, { target: before }))).toBe('unchanged');
  });

  test('refuses to undo a MachineDeployment that does not exist, now or in the target revision', () => {
    expect(decide(changed, { owner: { role: 'worker', name: 'nobody' }, target: before })).toMatchObject({
      action: 'refuse',
      refusal: 'NotFound',
    });
    const without = { revision: 1, desired: { ...whole.desired, machineDeployments: [] } };
    expect(decide(changed, { owner: poolOwner, target: without })).toMatchObject({
      action: 'refuse',
      refusal: 'NotFound',
      reasons: ['revision 1 has no machinedeployment/demo-md-0'],
    });
  });

  test('an undo unpauses the rollout that it reverts, because resuming first could carry an upgrade too far to be undone', () => {
    const pause = { paused: true, actor: 'bob' } as const;
    const poolPaused = accepted(pauseRollout(changed, { ...pause, owner: poolOwner, reason: 'it is bad' }, now));
    const paused = accepted(pauseRollout(poolPaused, { ...pause, owner: controlPlaneOwner }, now));
    const decision = decide(paused, { target: before, reason: 'back' });
    expect(decision.reasons.at(-1)).toBe('machinedeployment/demo-md-0: its rollout is paused by bob: it is bad; the undo ends this pause');
    const undone = accepted(decision);
    expect(undone.rollouts?.paused?.map(({ owner }) => owner)).toEqual(['demo-control-plane']);
    expect(undone.rollouts?.said?.unsaved.at(-1)).toMatchObject({ action: 'rollout resume', actor: 'ada@laptop', reason: 'back' });
    expect(undone.operations.at(-1)).toMatchObject({ verb: 'undo', phase: 'Running' });
  });

  test('refuses to undo a change of an immutable field, and any change of a cluster that is Provisioning or Deleting', () => {
    const network = { revision: 1, desired: { ...whole.desired, network: { ...whole.desired.network, podCIDR: '10.99.0.0/16' } } };
    expect(decide(changed, { target: network })).toMatchObject({ action: 'refuse', refusal: 'ChangeNotSupported' });
    for (const phase of ['Provisioning', 'Deleting'] as const) {
      expect(decide({ ...changed, phase }, { target: before })).toMatchObject({ action: 'refuse', refusal: 'Conflict' });
    }
  });
});
