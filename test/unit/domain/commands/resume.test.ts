import { describe, expect, test } from 'vitest';
import { withDesired } from '../../../../domain/commands/change-cluster.ts';
import { currentOperation, type ClusterState } from '../../../../domain/state/cluster-state.ts';
import { planSteps } from '../../../../domain/plan/plan-steps.ts';
import { mayLeaveOutBlocked, resume, waitToCut, type ResumeHow } from '../../../../domain/commands/resume.ts';
import type { SkippedPhase, PhaseRecord } from '../../../../domain/state/step.ts';
import { accepted, acceptedCluster, clusterWith, desired, machine, now, step } from '../support/clusters.ts';
import { inPhase, blockNewest, newestOperation } from '../support/newest-operation.ts';

const blocked = (state: ClusterState): ClusterState => inPhase(state, 'Blocked');
const ask = (state: ClusterState, how: ResumeHow, running: readonly SkippedPhase[] = []) =>
  resume(state, { how, running, actor: 'eve@desk' }, now + 1);
const isMeant = (state: ClusterState, leaving?: string) => mayLeaveOutBlocked(state, newestOperation(state), leaving);

test('a retry resumes a create that is Blocked', () => {
  expect(currentOperation(accepted(ask(blocked(clusterWith([machine('cp-1', 'Provisioned')])), 'retry')))).toMatchObject({
    verb: 'create',
    phase: 'Running',
  });
});

test('a retry of a create whose undo is Blocked continues the undo, and creates nothing', () => {
  const state = blocked(
    clusterWith([machine('cp-1', 'Running'), machine('w-1', 'Provisioned')], {
      phase: 'Deleting',
      steps: [step('DeleteCluster', { state: 'Blocked' })],
    }),
  );
  const undoing = accepted(ask(state, 'retry'));
  expect(currentOperation(undoing)).toMatchObject({ verb: 'create', phase: 'Undoing' });
  expect(planSteps(undoing).start).toMatchObject([{ kind: 'DeleteCluster' }]);
});

const evidence = {
  at: 'cluster/demo/machine/w-1/remove: drain',
  step: 'cluster/demo/machine/w-1/remove',
  phase: 'drain',
  error: 'DrainImpossibleError',
  message: 'two budgets',
  attempts: 1,
};

describe('resuming a Blocked operation with --skip', () => {
  test.each([
    ['drain', 'machine/w-1/remove'],
    ['volumes detached', 'machine/w-1/patch'],
    ['Node ready', 'machine/w-1/join'],
    ['network add-on', 'addons'],
    ['add-on images', 'machine/w-1/provision'],
    ['add-ons rolled out', 'upgrade-addons'],
    ['backup', 'backup-before-rollout'],
    ['ClusterResourceSet cni', 'addons'],
    ['workloads available', 'helm/shop/web/install'],
  ])('resume --skip can skip the phase %j of %s, because nothing depends on it', (phase, id) => {
    const failed = { step: `cluster/demo/${id}`, phase };
    expect(ask(blockNewest(acceptedCluster(), { ...evidence, ...failed }), 'skip')).toMatchObject({
      answer: { result: 'resumed' },
      state: { skipped: [failed] },
    });
  });

  test.each(['etcd member', 'infrastructure', 'kubeadm join'])(
    "resume --skip refuses to skip a step's phase %j, because it protects data or etcd membership",
    (phase) => {
      expect(ask(blockNewest(acceptedCluster(), { ...evidence, phase }), 'skip')).toMatchObject({ action: 'refuse', refusal: 'Conflict' });
    },
  );
});

test('refuses to abort a create, and to retry an operation that is not Blocked', () => {
  expect(ask(blockNewest(acceptedCluster(), evidence), 'abort').reasons).toEqual([expect.stringContaining('delete it to abort')]);
  expect(ask(acceptedCluster(), 'retry').reasons).toEqual([expect.stringContaining('is not Blocked')]);
});

test('a change of the specification revokes an earlier --skip, except for a Machine that is already being removed', () => {
  const steps = [step('TakeBackup', { state: 'Blocked' }), step('RemoveMachine', { machine: 'w-1', state: 'Blocked' })];
  const skipped = steps.map(({ id }) => ({ step: id, phase: id.endsWith('remove') ? 'drain' : 'backup' }));
  const state = clusterWith([machine('cp-1', 'Running'), machine('w-1', 'Deleting')], { steps, skipped });
  expect(withDesired(state, desired(1, 2)).skipped).toEqual([{ step: steps[1]?.id, phase: 'drain' }]);
});

describe('resuming with --skip while a Machine is being removed', () => {
  const removal = step('RemoveMachine', { machine: 'w-1' });
  const removing = clusterWith([machine('cp-1', 'Running'), machine('w-1', 'Deleting')], {
    steps: [removal, step('JoinWorker', { machine: 'w-2' })],
  });

  test('a running Machine removal can skip its drain or its wait for volumes', () => {
    for (const phase of ['drain', 'volumes detached']) {
      expect(ask(removing, 'skip', [{ step: removal.id, phase }])).toMatchObject({ state: { skipped: [{ step: removal.id, phase }] } });
    }
  });

  test('resume --skip can skip the drain of a repair while another operation stays Blocked', () => {
    const failed = { ...evidence, at: 'w-2: kubeadm join', step: 'cluster/demo/machine/w-2/join', phase: 'kubeadm join' };
    const stuck = blockNewest(removing, failed);
    const drain = { step: removal.id, phase: 'drain' };
    expect(ask(stuck, 'skip')).toMatchObject({
      action: 'refuse',
      reasons: [expect.stringContaining('kubeadm join, which cannot be skipped')],
    });
    const cutting = accepted(ask(stuck, 'skip', [drain]));
    expect(cutting.skipped).toEqual([drain]);
    expect(currentOperation(cutting)).toMatchObject({
      phase: 'Blocked',
      evidence: failed,
      decisions: [{ actor: 'eve@desk', how: 'skip' }],
    });
  });

  test.each([
    ['if no step is in a skippable phase', [], /is not waiting in a phase that can be skipped; these can: drain, volumes detached/],
    ['the removal of an etcd member', [{ step: removal.id, phase: 'etcd member' }], /etcd member cannot be skipped/],
    ['a drain in a step that is a join', [{ step: 'cluster/demo/machine/w-2/join', phase: 'drain' }], /w-2\/join is not a running removal/],
    [
      'the drain of a Machine that is not being removed',
      [{ step: 'cluster/demo/machine/w-9/remove', phase: 'drain' }],
      /w-9\/remove is not a running removal/,
    ],
  ])('resume --skip refuses to skip %s', (_what, running, reason) => {
    const decision = ask(removing, 'skip', running);
    expect(decision.action).toBe('refuse');
    expect(decision.reasons.join()).toMatch(reason);
  });

  test('resume --skip applies to a Blocked phase only if it is skippable and belongs to the Machine that the user names', () => {
    const at = (phase: string) => blockNewest(removing, { at: '', step: removal.id, phase, error: '', message: '', attempts: 1 });
    expect([removing, at('kubeadm join'), at('drain')].map((state) => isMeant(state))).toEqual([false, false, true]);
    expect(['w-1', 'w-2'].map((name) => isMeant(at('drain'), name))).toEqual([true, false]);
  });

  test('--skip applies to a drain that is still running, but not to the removal of infrastructure', () => {
    const drain: PhaseRecord = { name: 'drain', startedAt: now };
    expect(waitToCut({ phases: [{ name: 'cordon', startedAt: now, endedAt: now }, drain] })).toBe('drain');
    const infrastructure: PhaseRecord = { name: 'infrastructure', startedAt: now };
    expect(waitToCut({ phases: [{ ...drain, endedAt: now }, infrastructure] })).toBeUndefined();
  });
});
