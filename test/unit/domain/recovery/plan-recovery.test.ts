import { describe, expect, test } from 'vitest';
import { applyReport } from '../../../../domain/progress/apply-report.ts';
import { recordStarted } from '../../../../domain/progress/record-started.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import type { ObservedNode } from '../../../../domain/state/observation.ts';
import { planSteps } from '../../../../domain/plan/plan-steps.ts';
import { planFirstMachine, planLostMachines, planStopControlPlane, strandedWorkers } from '../../../../domain/recovery/plan-recovery.ts';
import type { StepKind } from '../../../../domain/state/step.ts';
import { healthyFacts } from '../../../healthy-facts.ts';
import { desired, machine, machinesIn } from '../support/clusters.ts';
import { running as runningSteps } from '../support/lifecycle.ts';
import { recovering, recoveredAt, running } from './recoveries.ts';
import { projectNewest } from '../support/newest-operation.ts';
import type { Machine } from '../../../../domain/state/machine.ts';
import type { Recovery } from '../../../../domain/state/recovery.ts';
import { starts } from '../support/steps.ts';

const at = (state: ClusterState, progress: Partial<Recovery>): ClusterState =>
  state.recovery === undefined ? state : { ...state, recovery: { ...state.recovery, ...progress } };
const stopped = (state: ClusterState): ClusterState => at(state, { stopped: true });
const restored = (state: ClusterState): ClusterState => at(state, { stopped: true, restored: true });

test('a recovery stops the old control plane once, before anything else', () => {
  expect(planStopControlPlane(running(3, 0))).toBeUndefined();
  expect(planStopControlPlane(recovering(running(3, 0)))?.kind).toBe('StopControlPlane');
  expect(planStopControlPlane(stopped(recovering(running(3, 0))))).toBeUndefined();
  expect(planStopControlPlane(restored(recovering(running(3, 0))))).toBeUndefined();
});

test('the first control plane is restored during a recovery, and initialized otherwise', () => {
  expect(planFirstMachine(running(1, 0), 'cp-9').kind).toBe('InitControlPlane');
  expect(planFirstMachine(stopped(recovering(running(1, 0))), 'cp-9').kind).toBe('RestoreControlPlane');
  expect(planFirstMachine(restored(recovering(running(1, 0))), 'cp-9').kind).toBe('InitControlPlane');
});

describe('during a recovery, until the restored API server answers', () => {
  /** A cluster with work pending on its worker Machines (creation, removal, join), all of which must wait for the recovery. */
  const before = running(3, 3);
  const changes: Readonly<Record<string, Partial<Machine>>> = {
    'w-1': { deletion: { actor: 'ada@laptop', at: 0 } },
    'w-2': { phase: 'Joined' },
  };
  const busy = { ...before, machines: before.machines.map((one) => ({ ...one, ...changes[one.name] })) };
  const state = recovering(busy, { desired: desired(3, 5) });
  const withNew = { ...state, machines: [...state.machines, machine('cp-4', 'Provisioned', { createdAt: recoveredAt })] };

  test.each<[string, ClusterState, readonly string[]]>([
    ['before any Machine is created', state, ['StopControlPlane']],
    ['when a Machine is ready and the old control plane still runs', withNew, ['StopControlPlane']],
    ['when a Machine is ready', stopped(withNew), ['RestoreControlPlane cp-4']],
  ])('until the restored API server answers, only steps of the recovery begin: %s', (_when, given, expected) => {
    expect(planSteps(given).start.map(({ kind, machine: name = '' }) => `${kind} ${name}`.trim())).toEqual(expected);
  });
});

test('a recovery stops the old control plane, restores one Machine, removes the lost ones, then joins members one by one', () => {
  const { steps, waiting } = projectNewest(
    recovering(running(3, 2)),
    healthyFacts(running(3, 2).machines.filter(({ role }) => role === 'worker')),
  );
  expect(waiting).toEqual([]);
  const lines = steps.map(
    ({ kind, machine: name = '', quorum }) =>
      `${kind} ${name}`.trim().replace('demo-control-plane-', '') +
      (quorum === undefined ? '' : ` ${quorum.before.voters}→${quorum.after.voters}`),
  );
  const order = (line: string): number => lines.findIndex((found) => found.startsWith(line));
  expect(order('StopControlPlane')).toBeLessThan(order('RestoreControlPlane'));
  expect(order('RestoreControlPlane')).toBeLessThan(order('JoinControlPlane'));
  expect(lines.filter((line) => /^(Restore|Join)ControlPlane/.test(line)).map((line) => line.replace(/\(new \d\) /, ''))).toEqual([
    'RestoreControlPlane 0→1',
    'JoinControlPlane 1→2',
    'JoinControlPlane 2→3',
  ]);
  expect(steps.flatMap((step) => (step.kind === 'RemoveMachine' ? [step.machine ?? ''] : [])).toSorted()).toEqual(['cp-1', 'cp-2', 'cp-3']);
  expect(lines.filter((line) => line.endsWith('JoinWorker'))).toEqual([]);
});

const end = (state: ClusterState, kind: StepKind): ClusterState =>
  runningSteps(state)
    .filter((step) => step.kind === kind)
    .reduce(
      (before, { id, generation }) => applyReport(before, { stepId: id, generation, outcome: { kind: 'done' }, phases: [] }, recoveredAt),
      state,
    );

describe('removal of the old control plane', () => {
  const serving = restored(recovering(running(3, 0)));
  const made = machinesIn({ 'cp-4': 'Running', 'cp-5': 'Provisioned', 'cp-6': 'Provisioned' });
  const withNew = { ...serving, machines: [...serving.machines, ...made.map((each) => ({ ...each, createdAt: recoveredAt }))] };
  const facts = { ...healthyFacts([machine('cp-4', 'Running')]), infrastructure: healthyFacts(withNew.machines).infrastructure };
  const next = (state: ClusterState) => starts(state, facts);
  const begin = (state: ClusterState): ClusterState =>
    planSteps(state, facts).start.reduce((before, step) => recordStarted(before, step, recoveredAt), state);

  test('in a recovery, lost control planes are removed side by side once the restored one serves, without checks of etcd', () => {
    const removals = planSteps(withNew, facts).start.filter(({ kind }) => kind === 'RemoveMachine');
    expect(removals.map(({ machine: name }) => name)).toEqual(['cp-1', 'cp-2', 'cp-3']);
    for (const removal of removals) expect(removal).not.toHaveProperty('expectedMembers');
    expect(planLostMachines(stopped(recovering(running(3, 0))))).toEqual([]);
    expect(planLostMachines(running(3, 0))).toEqual([]);
  });

  test('in a recovery, no control plane joins before the lost ones are gone, but new ones are prepared meanwhile', () => {
    const removing = begin(withNew);
    expect(next(removing)).toEqual(['PrepareControlPlane cp-5', 'PrepareControlPlane cp-6']);
    const prepared = end(begin(removing), 'PrepareControlPlane');
    expect(next(prepared)).toEqual([]);
    expect(next(end(prepared, 'RemoveMachine'))).toEqual(['JoinControlPlane cp-5']);
  });

  test('in a recovery, at most seven lost control planes are removed at a time', () => {
    const lost = Array.from({ length: 9 }, (_, index) => machine(`cp-${index + 20}`, 'Deleting'));
    const many = at({ ...withNew, machines: lost }, { lost: lost.map(({ name }) => name) });
    expect(planLostMachines(many)).toHaveLength(7);
    const [first, ...others] = planLostMachines(many);
    if (first === undefined) throw new Error('there is one');
    expect(planLostMachines(recordStarted(many, first, recoveredAt))).toHaveLength(others.length);
  });
});

describe('workers of a restored cluster', () => {
  const seen = healthyFacts(['w-1', 'w-2'].map((name) => machine(name, 'Running'))).nodes;
  const all = seen.known ? seen.value : [];
  const state = restored(recovering(running(3, 2)));
  const workers = state.machines.filter(({ role }) => role === 'worker');

  test.each<[string, ClusterState, typeof workers, readonly ObservedNode[], readonly string[]]>([
    ['stay if their Nodes are in the backup', state, workers, all, []],
    ['are replaced if their Node is not in the backup', state, workers, all.slice(0, 1), ['w-2: its Node is not in the backup']],
    [
      'are replaced if their kubelet is newer than the control plane',
      state,
      workers.map((one) => ({ ...one, version: 'v1.35.0' })),
      all.slice(0, 1),
      [
        'w-1: its kubelet v1.35.0 is newer than the restored control plane',
        'w-2: its kubelet v1.35.0 is newer than the restored control plane',
      ],
    ],
    ['stay if their kubelet is older than the control plane', state, workers.map((one) => ({ ...one, version: 'v1.33.1' })), all, []],
    ['stay if they were created after the recovery began', state, workers.map((one) => ({ ...one, createdAt: recoveredAt })), [], []],
    ['stay if they have not joined yet', state, workers.map((one) => ({ ...one, phase: 'Bootstrapping' as const })), [], []],
    ['are not checked before the API answers', recovering(running(3, 2)), workers, [], []],
    ['are not checked without a recovery', running(3, 2), workers, [], []],
  ])('workers of a restored cluster %s', (_what, given, staying, nodes, expected) => {
    expect(strandedWorkers(given, staying, nodes).map(({ machine: name, reasons }) => `${name}: ${reasons.join()}`)).toEqual(expected);
  });

  test('workers whose Nodes are lost are replaced before the recovery ends', () => {
    const facts = { ...healthyFacts(state.machines), nodes: { known: true as const, value: all.slice(0, 1), at: 0 } };
    expect(runningSteps(state)).toEqual([]);
    expect(starts({ ...state, machines: workers, desired: desired(3, 2) }, facts)).toContain('RemoveMachine w-2');
  });
});
