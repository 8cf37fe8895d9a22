import { describe, expect, test } from 'vitest';
import { startOperation } from '../../../../domain/state/accept-command.ts';
import { currentOperation, isInitialized } from '../../../../domain/state/cluster-state.ts';
import { pause } from '../../../../domain/commands/pause.ts';
import { planSteps } from '../../../../domain/plan/plan-steps.ts';
import { accepted, desired } from '../support/clusters.ts';
import { backup, recovering, recoveredAt, running } from './recoveries.ts';

const byScale = (operation: string) => [{ field: 'MachineDeployment/demo-md-0.spec.replicas', actor: 'ada', operation, at: 0 }];

describe('an accepted recovery from a backup', () => {
  test('a recovery removes every control-plane Machine that does not answer, and leaves the workers as they are', () => {
    const before = running(3, 2);
    const state = recovering(before);
    expect(state.recovery).toEqual({
      backup: { id: backup().id, createdAt: backup().createdAt, kubernetesVersion: 'v1.34.4' },
      acceptedAt: recoveredAt,
      lost: ['cp-1', 'cp-2', 'cp-3'],
    });
    const deletion = { actor: 'ada@laptop', at: recoveredAt, reason: 'a bad day' };
    for (const machine of state.machines.filter(({ role }) => role === 'control-plane')) {
      expect(machine).toMatchObject({ phase: 'Deleting', phaseSince: recoveredAt, deletion });
    }
    const workers = ({ machines }: typeof state) => machines.filter(({ role }) => role === 'worker');
    expect(workers(state)).toEqual(workers(before));
    expect(isInitialized(state)).toBe(false);
  });

  test('a recovery forgets who has scaled since the backup, and remembers who had before', () => {
    const scaled = { ...running(3, 2), overrides: byScale('demo-scale-3') };
    expect(recovering(scaled).overrides).toBeUndefined();
    expect(recovering(scaled, { overrides: byScale('demo-scale-2') }).overrides).toEqual(byScale('demo-scale-2'));
  });

  test("a recovery makes the backup's specification a new revision", () => {
    const before = running(3, 2);
    const state = recovering(before, { desired: desired(1, 4) });
    expect(state.desired).toEqual(desired(1, 4));
    expect(state.revision).toBe(before.revision + 1);
    expect(state.addonsReady).toBe(true);
    expect(currentOperation(state)).toMatchObject({
      verb: 'recover',
      phase: 'Running',
      actor: 'ada@laptop',
      reason: 'a bad day',
      changes: ['the quorum is lost'],
    });
  });

  test('a recovery installs the add-ons again if the backup was taken before they were installed', () => {
    expect(recovering(running(1, 1), { beforeAddons: true }).addonsReady).toBe(false);
  });

  test('a recovery from a backup taken during an upgrade restores the Kubernetes version that ran then', () => {
    const wanted = desired(3, 2);
    const midst = { ...wanted, controlPlane: { ...wanted.controlPlane, version: 'v1.35.0' } };
    expect(recovering(running(3, 2), { desired: midst }).desired.controlPlane.version).toBe('v1.34.4');
  });

  test('a recovery runs although the cluster is paused, and the pause applies to what comes after it', () => {
    const bob = { actor: 'bob@laptop' };
    const state = recovering(accepted(pause(running(3, 0), { ...bob, paused: true }, recoveredAt)));
    expect(planSteps(state).start.map(({ kind }) => kind)).toEqual(['StopControlPlane']);
    expect(state.paused).toEqual({ ...bob, at: recoveredAt });
    const later = startOperation(state, { verb: 'scale', actor: 'ada@laptop', onFailure: 'block', now: recoveredAt + 1 });
    expect(planSteps(later)).toMatchObject({ action: 'wait', start: [], reasons: ['paused by bob@laptop'] });
    const unpaused = accepted(pause(state, { ...bob, paused: false }, recoveredAt));
    const meanwhile = accepted(pause(unpaused, { ...bob, paused: true }, recoveredAt + 1));
    expect(planSteps(meanwhile)).toMatchObject({ action: 'wait', start: [], reasons: ['paused by bob@laptop'] });
  });
});
