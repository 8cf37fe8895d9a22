import { describe, expect, test } from 'vitest';
import { startOperation } from '../../../../domain/state/accept-command.ts';
import { applyReport } from '../../../../domain/progress/apply-report.ts';
import { recordStarted } from '../../../../domain/progress/record-started.ts';
import { currentOperation, type ClusterState } from '../../../../domain/state/cluster-state.ts';
import { forgetJournaled } from '../../../../domain/journal/journal.ts';
import type { MachinePhase } from '../../../../domain/state/machine.ts';
import type { Evidence } from '../../../../domain/state/evidence.ts';
import type { OperationVerb } from '../../../../domain/state/operation-kinds.ts';
import type { OperationPhase } from '../../../../domain/state/operation.ts';
import type { Remediation } from '../../../../domain/state/remediation.ts';
import type { Step, StepKind, StepOutcome, PhaseRecord } from '../../../../domain/state/step.ts';
import { addonsHash } from '../../../../domain/rollout/published.ts';
import { allStepKinds } from '../../../../domain/steps/step-kinds.ts';
import { withOperations, clusterWith, machine, now, step } from '../support/clusters.ts';
import { blockNewest } from '../support/newest-operation.ts';
import { endSteps } from '../support/steps.ts';
import { ClusterInbox } from '../../../../workflows/cluster/cluster-inbox.ts';

const later = now + 5000;
const evidence: Evidence = { at: 'here', error: 'SshError', message: 'refused', attempts: 4 };
const phases: readonly PhaseRecord[] = [{ name: 'kubeadm init', startedAt: now, endedAt: later }];

const report = (state: ClusterState, { id, generation }: Step, outcome: StepOutcome) =>
  applyReport(state, { stepId: id, generation, outcome, phases }, later);

function during(kind: StepKind, phase: MachinePhase): { readonly state: ClusterState; readonly running: Step } {
  const running = step(kind, { machine: 'cp-1' });
  return { running, state: clusterWith([machine('cp-1', phase)], { steps: [running] }) };
}

function startOver(state: ClusterState): ClusterState {
  return startOperation(state, { verb: 'apply', actor: 'ada@laptop', onFailure: 'block', now: later });
}

test.each([
  [
    'with a temporary error as a single activity leaves its operation Running, because it is retried in a workflow of its own',
    'DockerUnreachableError',
    { runsIn: 'cluster' },
    'Running',
  ],
  ['as a single activity whose worker was lost leaves its operation Running', 'WorkerLostError', { runsIn: 'cluster' }, 'Running'],
  ['with a permanent error blocks its operation', 'AllocationError', { runsIn: 'cluster' }, 'Blocked'],
  ['with a temporary error after all retries of its own workflow blocks its operation', 'DockerUnreachableError', {}, 'Blocked'],
] as const)('a step that fails %s', (_how, error, where, phase) => {
  const running = step('EnsureInfrastructure', where);
  const state = clusterWith([], { infrastructureReady: false, steps: [running] });
  const after = report(state, running, { kind: 'blocked', evidence: { ...evidence, error } });
  expect([currentOperation(after)?.phase, after.steps[0]?.state]).toEqual([phase, 'Blocked']);
});

describe("reports of steps that change the cluster's state", () => {
  type Row = readonly [StepKind, MachinePhase, StepOutcome['kind'], MachinePhase, Step['state']];
  const rows: readonly Row[] = [
    ['ProvisionMachine', 'Provisioning', 'done', 'Provisioned', 'Done'],
    ['ProvisionMachine', 'Provisioning', 'blocked', 'Provisioning', 'Blocked'],
    ['ProvisionMachine', 'Provisioning', 'cancelled', 'Provisioning', 'Cancelled'],
    ['InitControlPlane', 'Bootstrapping', 'joined', 'Joined', 'Running'],
    ['InitControlPlane', 'Joined', 'done', 'Running', 'Done'],
    ['PrepareControlPlane', 'Provisioned', 'done', 'Provisioned', 'Done'],
    ['JoinControlPlane', 'Bootstrapping', 'joined', 'Joined', 'Running'],
    ['JoinControlPlane', 'Joined', 'blocked', 'Joined', 'Blocked'],
    ['JoinWorker', 'Bootstrapping', 'done', 'Running', 'Done'],
    ['JoinWorker', 'Running', 'joined', 'Running', 'Running'],
  ];
  test.each(rows)(
    "when the step %s on a Machine in the phase %s reports %j, the Machine's phase is %s and the step is %s",
    (kind, before, outcome, after, stepState) => {
      const { state, running } = during(kind, before);
      const changed = report(state, running, outcome === 'blocked' ? { kind: outcome, evidence } : { kind: outcome });
      expect(changed.machines[0]?.phase).toBe(after);
      expect(changed.machines[0]?.phaseSince).toBe(after === before ? now : later);
      expect(changed.steps[0]).toMatchObject({ state: stepState, phases, ...(stepState === 'Running' ? {} : { endedAt: later }) });
    },
  );

  test.each([{ kind: 'blocked', evidence }, { kind: 'cancelled' }] as const)(
    'a worker that has joined counts as Joined, even if its step then ends as $kind',
    (outcome) => {
      const { state, running } = during('JoinWorker', 'Bootstrapping');
      const about = { stepId: running.id, generation: running.generation, phases };
      expect(applyReport(state, { ...about, outcome, joined: true }, later).machines[0]).toMatchObject({
        phase: 'Joined',
        phaseSince: later,
      });
      expect(applyReport(state, { ...about, outcome }, later).machines[0]?.phase).toBe('Bootstrapping');
    },
  );

  test.each([
    ['EnsureInfrastructure', { infrastructureReady: true, addonsReady: false }],
    ['InstallAddons', { infrastructureReady: false, addonsReady: true }],
    ['DeleteCluster', { infrastructureReady: false, addonsReady: false }],
  ] as const)("the cluster's state records that the step %s is done", (kind, facts) => {
    const running = { ...step(kind), brings: addonsHash(clusterWith([]).desired) };
    const state = clusterWith([], { infrastructureReady: false, steps: [running] });
    expect(report(state, running, { kind: 'done' })).toMatchObject(facts);
  });
});

describe('reports of steps that change nothing', () => {
  const { state, running } = during('InitControlPlane', 'Bootstrapping');
  test.each([
    ['an earlier attempt of the step', state, { ...running, generation: 0 }],
    ['a later attempt of the step than the recorded one', state, { ...running, generation: 2 }],
    ['an unknown step', state, { ...running, id: 'cluster/demo/machine/cp-9/init' }],
    ['a step that has ended', { ...state, steps: [{ ...running, state: 'Cancelled' as const }] }, running],
  ])('the cluster ignores a step report from %s', (_name, before, about) => {
    expect(report(before, about, { kind: 'done' })).toBe(before);
  });

  test('the cluster records no started step if it has no operation', () => {
    const idle = { ...state, operations: [] };
    expect(recordStarted(idle, { kind: 'InstallAddons', reasons: [] }, now)).toBe(idle);
  });
});

function phaseAfterBlocked(kind: StepKind, verb: OperationVerb, phase: OperationPhase): OperationPhase | undefined {
  const running = step(kind, { machine: 'cp-1' });
  const state = clusterWith([machine('cp-1')], { steps: [running] });
  return currentOperation(report(withOperations(state, { verb, phase }), running, { kind: 'blocked', evidence }))?.phase;
}

describe('a step that fails and is not retried', () => {
  test.each([
    ['ProvisionMachine', 'create', 'Running', 'Blocked'],
    ['ProvisionMachine', 'adopt', 'Running', 'Blocked'],
    // A delete keeps running even if the provisioning of a Machine fails.
    ['ProvisionMachine', 'delete', 'Running', 'Running'],
    ['DeleteCluster', 'delete', 'Running', 'Blocked'],
    ['DeleteCluster', 'create', 'Undoing', 'Blocked'],
    // A step that fails while its operation is being cancelled does not make the operation Blocked.
    ['ProvisionMachine', 'create', 'Cancelling', 'Cancelling'],
  ] as const)('after the step %s fails in an operation (%s) that is %s, the operation is %s', (kind, verb, phase, after) => {
    expect(phaseAfterBlocked(kind, verb, phase)).toBe(after);
  });

  test('an operation keeps the error of its first failure, because later ones are often consequences', () => {
    const once = blockNewest(clusterWith([]), evidence);
    expect(currentOperation(blockNewest(once, { ...evidence, message: 'another' }))?.evidence).toEqual(evidence);
  });
});

describe('recording that a step has started', () => {
  test('the join of a Machine gets a higher attempt number (generation) than its preparation, because both run the same commands', () => {
    const prepared = step('PrepareControlPlane', { machine: 'cp-1', state: 'Done', generation: 4 });
    const state = clusterWith([machine('cp-1', 'Provisioned')], {
      steps: [prepared, step('PrepareControlPlane', { machine: 'cp-2', state: 'Done', generation: 7 })],
    });
    const started = recordStarted(state, { kind: 'JoinControlPlane', machine: 'cp-1', reasons: [] }, later);
    expect(started.steps.at(-1)).toMatchObject({ kind: 'JoinControlPlane', generation: 5 });
  });

  test('a repeated step gets a new attempt number (generation), and no data of the previous attempt', () => {
    const ended = step('ProvisionMachine', { machine: 'cp-1', state: 'Blocked', endedAt: now, phases, generation: 3 });
    const state = recordStarted(
      clusterWith([machine('cp-1', 'Provisioning')], { steps: [ended] }),
      { kind: 'ProvisionMachine', machine: 'cp-1', reasons: ['again'] },
      later,
    );
    expect(state.steps).toEqual([
      {
        id: ended.id,
        kind: 'ProvisionMachine',
        machine: 'cp-1',
        operation: 'demo-create-1',
        generation: 4,
        reasons: ['again'],
        state: 'Running',
        startedAt: later,
        phases: [],
      },
    ]);
  });

  test('attempt numbers (generations) keep growing in later operations, although earlier attempts are forgotten', () => {
    const planned = { kind: 'JoinControlPlane', machine: 'cp-1', reasons: [] } as const;
    const inbox = new ClusterInbox({ name: 'demo', state: startOver(clusterWith([machine('cp-1', 'Bootstrapping')])) });
    const generations: number[] = [];
    for (const tries of [4, 1, 1]) {
      for (let index = 0; index < tries; index += 1) {
        inbox.update((state) => recordStarted(state, planned, later));
        generations.push(inbox.current().steps.at(-1)?.generation ?? 0);
        inbox.update((state) => endSteps(state, { kind: 'blocked', evidence }));
      }
      inbox.update((state) => forgetJournaled(startOver(state), () => true));
    }
    expect(generations).toEqual([...new Set(generations)].toSorted((a, b) => a - b));
  });

  test('starting the join step again does not change a Machine that is already Joined', () => {
    const state = recordStarted(clusterWith([machine('w-1', 'Joined')]), { kind: 'JoinWorker', machine: 'w-1', reasons: [] }, later);
    expect(state.machines[0]).toMatchObject({ phase: 'Joined', phaseSince: now });
  });
});

test.for(allStepKinds)('a wait for a jump host does not end a step %s', (kind) => {
  const state = clusterWith([machine('w-1', 'Running')], { steps: [step(kind, { machine: 'w-1' })] });
  const after = endSteps(state, { kind: 'provisioning' });
  expect([after.steps[0]?.state, after.machines]).toEqual(['Running', state.machines]);
});

const restarting: Remediation = {
  machine: 'cp-1',
  owner: { role: 'control-plane', name: 'cp' },
  phase: 'Restarting',
  operation: 'demo-remediate-2',
  signal: 'NodeNotReady',
  message: 'its Node is not Ready',
  since: now,
  attempt: 1,
  tried: [],
};

test.each([
  ['SshError', 'Waiting'],
  ['StepTerminatedError', 'CalledOff'],
  ['StepUnderWayError', 'CalledOff'],
])('after a restart that ends with %s, the remediation is %s', (error, phase) => {
  const { state, running } = during('RestartMachine', 'Running');
  const after = report({ ...state, remediations: [restarting] }, running, { kind: 'blocked', evidence: { ...evidence, error } });
  expect(after.remediations?.map((remediation) => remediation.phase)).toEqual([phase]);
});
