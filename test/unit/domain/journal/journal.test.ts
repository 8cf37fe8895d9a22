import { describe, expect, test } from 'vitest';
import { startOperation } from '../../../../domain/state/accept-command.ts';
import { applyReport } from '../../../../domain/progress/apply-report.ts';
import { recordStarted } from '../../../../domain/progress/record-started.ts';
import { forgetJournaled, journalOf } from '../../../../domain/journal/journal.ts';
import { resume } from '../../../../domain/commands/resume.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { accepted, acceptedCluster, clusterWith, machine, now, step } from '../support/clusters.ts';
import { finish } from '../support/lifecycle.ts';
import { blockNewest, newestOperation } from '../support/newest-operation.ts';
import { withOperation } from '../../../../domain/state/update-state.ts';
import type { Operation } from '../../../../domain/state/operation.ts';
import { endSteps } from '../support/steps.ts';

const lines = (state: ClusterState) => journalOf(state).map(({ id, outcome }) => `${id} ${outcome}`);

const changed = (state: ClusterState, change: Partial<Operation>) => withOperation(state, { ...newestOperation(state), ...change });

describe('the journal of a cluster', () => {
  test('the journal of a create has its command and each step with their outcome', () => {
    const entries = journalOf(finish(acceptedCluster({ controlPlanes: 1, workers: 1 })));
    expect(entries.map(({ subject, action, outcome }) => `${subject} ${action} ${outcome}`).toSorted()).toEqual([
      'cluster/demo create accepted',
      'cluster/demo create done',
      'cluster/demo/addons InstallAddons done',
      'cluster/demo/infrastructure EnsureInfrastructure done',
      'cp-1 InitControlPlane done',
      'cp-1 ProvisionMachine done',
      'w-1 JoinWorker done',
      'w-1 ProvisionMachine done',
    ]);
    expect(entries[0]).toMatchObject({ actor: 'ada@laptop', kind: 'command', at: now });
    expect(entries.map((entry) => entry.at)).toEqual(entries.map((entry) => entry.at).toSorted((a, b) => a - b));
  });

  test('the journal has no entry for a running step, nor for the end of an open operation', () => {
    expect(lines(clusterWith([machine('cp-1')], { steps: [step('ProvisionMachine', { machine: 'cp-1' })] }))).toEqual([
      'demo-create-1/accepted accepted',
    ]);
  });

  test('the same cluster state gives the same journal, and an entry keeps its ID when the cluster changes', () => {
    const early = clusterWith([machine('cp-1', 'Provisioning')], {
      steps: [step('ProvisionMachine', { machine: 'cp-1', state: 'Done', endedAt: now })],
    });
    const later = startOperation(early, { verb: 'delete', actor: 'bob@laptop', onFailure: 'block', now: now + 1 });
    expect(journalOf(early)).toEqual(journalOf(structuredClone(early)));
    expect(lines(later)).toEqual(expect.arrayContaining(lines(early)));
  });

  test('the journal has an entry for each attempt of a step', () => {
    const planned = { kind: 'ProvisionMachine', machine: 'cp-1', reasons: ['a', 'b'] } as const;
    let state = acceptedCluster();
    const ids = new Set<string>();
    for (let generation = 1; generation <= 3; generation += 1) {
      state = endSteps(recordStarted(state, planned, now), { kind: generation === 3 ? 'done' : 'cancelled' });
      for (const { id } of journalOf(state)) ids.add(id);
    }
    expect([...ids].filter((id) => id.includes('/provision/'))).toEqual(
      [1, 2, 3].map((generation) => `demo-create-1/cluster/demo/machine/cp-1/provision/${generation}`),
    );
    expect(journalOf(state).find(({ kind }) => kind === 'step')?.reason).toBe('a; b');
  });

  test("a step's journal entry has its number of attempts and its newest forty phases", () => {
    const phases = Array.from({ length: 45 }, (_, index) => ({
      name: `ClusterResourceSet ${index}` as const,
      startedAt: now + index,
      endedAt: now + index + 1,
    }));
    const ended = step('JoinWorker', { machine: 'w-1', state: 'Done', endedAt: now + 50, phases, attempts: 3 });
    const [entry] = journalOf(clusterWith([machine('w-1')], { steps: [ended] })).filter(({ kind }) => kind === 'step');
    expect(entry).toMatchObject({ attempts: 3, startedAt: now, endedAt: now + 50 });
    expect(entry?.phases).toEqual(phases.slice(5));
  });

  test('the journal has the error of each blocked step, not only of the first one', () => {
    const ids = ['w-1', 'w-2'].map((name) => `cluster/demo/machine/${name}/join`);
    let state = clusterWith([machine('w-1'), machine('w-2')], {
      steps: ['w-1', 'w-2'].map((name) => step('JoinWorker', { machine: name })),
    });
    for (const stepId of ids) {
      const evidence = { at: stepId, error: 'KubeadmFailedError', message: `of ${stepId}`, attempts: 3 };
      state = applyReport(state, { stepId, generation: 1, outcome: { kind: 'blocked', evidence }, phases: [], attempts: 3 }, now);
    }
    const evidence = journalOf(state)
      .filter(({ kind }) => kind === 'step')
      .map((entry) => entry.evidence);
    expect(evidence).toEqual([`of ${ids[0]}`, `KubeadmFailedError: of ${ids[1]}`]);
  });

  test.each([
    ['cluster/demo/machine/cp-1/init', 'exited with 3'],
    ['cluster/demo/machine/cp-1/init: kubeadm init (attempt 3 of 3)', 'exited with 3'],
    ['cluster/demo/machine/w-1/provision', undefined],
  ])("an operation's error at %j is recorded only in the journal entry of the Blocked step that caused it", (at, expected) => {
    const machines = [machine('cp-1', 'Bootstrapping'), machine('cp-12', 'Bootstrapping'), machine('w-1', 'Provisioned')];
    const steps = [
      ...['cp-1', 'cp-12'].map((name) => step('InitControlPlane', { machine: name, state: 'Blocked', endedAt: now })),
      step('ProvisionMachine', { machine: 'w-1', state: 'Done', endedAt: now }),
    ];
    const blocked = blockNewest(clusterWith(machines, { steps }), {
      at,
      error: 'KubeadmFailedError',
      message: 'exited with 3',
      attempts: 1,
    });
    const errors = journalOf(blocked).flatMap(({ kind, evidence }) => (kind === 'step' ? [evidence] : []));
    expect(errors).toEqual([expected, undefined, undefined]);
  });

  test('the journal says who cancelled an operation and why, as well as who began it', () => {
    const cancelled = { actor: 'bob@desk', at: now + 5, reason: 'wrong region' };
    const state = changed(acceptedCluster(), { phase: 'Cancelled', cancelled, endedAt: now + 9 });
    expect(journalOf(state).map(({ id, actor, action, reason, outcome }) => ({ id, actor, action, reason, outcome }))).toEqual([
      { id: 'demo-create-1/accepted', actor: 'ada@laptop', action: 'create', reason: '', outcome: 'accepted' },
      { id: 'demo-create-1/cancel', actor: 'bob@desk', action: 'cancel', reason: 'wrong region', outcome: 'accepted' },
      { id: 'demo-create-1/ended', actor: 'ada@laptop', action: 'create', reason: '', outcome: 'cancelled' },
    ]);
  });

  test("a command's journal entry lists the first forty changes that it made", () => {
    const changes = Array.from({ length: 45 }, (_, index) => `spec.${index}: 1 → 3`);
    const [entry] = journalOf(changed(acceptedCluster(), { changes }));
    expect(entry?.changes).toEqual(changes.slice(0, 40));
  });

  test('the journal entry of a failed operation has its error', () => {
    const blocked = blockNewest(acceptedCluster(), {
      at: 'cluster/demo/infrastructure',
      error: 'Error',
      message: 'no network',
      attempts: 8,
    });
    const ended = changed(blocked, { phase: 'Failed', endedAt: now + 9 });
    expect(journalOf(ended).at(-1)).toMatchObject({ id: 'demo-create-1/ended', outcome: 'failed', evidence: 'no network', at: now + 9 });
    const resumed = startOperation(blocked, { verb: 'create', actor: 'bob@desk', onFailure: 'block', now: now + 5 });
    expect(journalOf(resumed).find(({ id }) => id === 'demo-create-1/ended')).toMatchObject({ outcome: 'blocked', evidence: 'no network' });
  });
});

describe('decisions about a Blocked operation', () => {
  const evidence = {
    at: 'cluster/demo/machine/w-1/remove: drain',
    step: 'cluster/demo/machine/w-1/remove',
    phase: 'drain',
    error: 'DrainImpossibleError',
    message: 'two budgets',
    attempts: 1,
  };
  const blocked = blockNewest(acceptedCluster(), evidence);

  test('the journal records who resumed a Blocked operation with a retry or a skip, and why', () => {
    const retried = accepted(resume(blocked, { actor: 'bob@desk', how: 'retry' }, now + 1));
    const again = blockNewest(retried, evidence);
    const resumed = accepted(resume(again, { actor: 'eve@desk', how: 'skip', reason: 'the Pod may go' }, now + 2));
    expect(journalOf(resumed).filter(({ action }) => action.startsWith('resume'))).toMatchObject([
      { id: 'demo-create-1/decision-1', actor: 'bob@desk', action: 'resume --retry', reason: '', at: now + 1 },
      { id: 'demo-create-1/decision-2', actor: 'eve@desk', action: 'resume --skip', reason: 'the Pod may go', at: now + 2 },
    ]);
  });
});

test("the cluster's state drops ended steps of earlier operations only after the journal has stored them", () => {
  const first = finish(acceptedCluster());
  const second = startOperation(first, { verb: 'scale', actor: 'ada@laptop', onFailure: 'block', now });
  expect(forgetJournaled(first, () => true).steps).toHaveLength(first.steps.length);
  expect(forgetJournaled(second, () => false)).toBe(second);
  expect(forgetJournaled(second, () => true).steps).toEqual([]);
  expect(forgetJournaled(second, (id) => id.includes('provision')).steps.map(({ kind }) => kind)).not.toContain('ProvisionMachine');
});
