import { describe, expect, test } from 'vitest';
import type { DesiredMachineDeployment } from '../../../../api/desired-cluster.ts';
import { remediate } from '../../../../domain/commands/remediate.ts';
import { replace } from '../../../../domain/commands/replace.ts';
import { resume } from '../../../../domain/commands/resume.ts';
import { controlPlaneRollout } from '../../../../domain/plan/control-plane-rollout.ts';
import { viewControlPlane } from '../../../../domain/plan/plan-facts.ts';
import { planSteps } from '../../../../domain/plan/plan-steps.ts';
import { versionsOnTheWay } from '../../../../domain/plan/project-step.ts';
import { stepsToStop } from '../../../../domain/progress/steps-to-stop.ts';
import { findRemediationWait } from '../../../../domain/remediation/remediation-wait.ts';
import { recordEtcdVersions } from '../../../../domain/rollout/etcd-versions.ts';
import { certificatesDueAt } from '../../../../domain/rollout/outdated.ts';
import { currentOperation, type ClusterState } from '../../../../domain/state/cluster-state.ts';
import type { PhaseName } from '../../../../domain/state/phase.ts';
import { runningSteps } from '../../../../domain/state/plan-parts.ts';
import type { StepOutcome } from '../../../../domain/state/step.ts';
import { accepted, now } from '../support/clusters.ts';
import { madeFrom, poolOwner, wholeCluster, withVersion } from './support/rolling.ts';
import { actor, scaled, applying } from '../support/commands.ts';
import { withNode, withMember } from '../support/steps.ts';
import { changed, day, end, factsOf, from, later, oldest, onHosts, pass, planOf, to, type Shape } from './support/on-hosts.ts';

const upgraded = (state: ClusterState, change: Shape = {}) =>
  accepted(applying(state, changed(withVersion(state.desired, to), change), {}, later));

/** Lets all steps succeed until `count` Machines have begun their in-place upgrade. */
function untilUpgrade(start: ClusterState, count = 1): ClusterState {
  let state = pass(start);
  for (let passes = 0; state.steps.filter(({ kind }) => kind === 'UpgradeMachine').length < count; passes += 1) {
    if (passes === 50) throw new Error('the upgrade does not start');
    state = pass(end(state, { kind: 'done' }));
  }
  return state;
}

const blocked: StepOutcome = { kind: 'blocked', evidence: { at: 'there', error: 'KubeadmFailedError', message: 'it failed', attempts: 3 } };
const [beforeKubeadm, inKubeadm] = [
  ['software', 'drain'],
  ['software', 'drain', 'kubeadm upgrade'],
] as const;
const marked = ({ machines }: ClusterState) => machines.filter(({ upgrading }) => upgrading !== undefined);
const withFlag = ({ desired }: ClusterState): Shape => ({
  controlPlane: { joinNodeRegistration: { ...desired.controlPlane.joinNodeRegistration, kubeletExtraArgs: { 'node-labels': 'a=b' } } },
});

describe('whether a Machine on an SSH host is replaced or upgraded in place', () => {
  const [inPlace, noHost, spare] = ['UpgradeMachine', 'no host is free', 'not upgraded in place: a host is free'];
  test.each<readonly [string, Shape, Shape, number, readonly [string, string], readonly [string, string]]>([
    ['without a free host, control plane and worker are upgraded in place', {}, {}, 0, [inPlace, noHost], [inPlace, noHost]],
    ['with a free host, control plane and worker are replaced', {}, {}, 1, ['RemoveMachine', spare], ['RemoveMachine', spare]],
    [
      'with a free host, the worker is replaced, but a control plane whose address is the API endpoint is upgraded in place',
      { lone: true },
      {},
      1,
      [inPlace, "the cluster's endpoint"],
      ['RemoveMachine', spare],
    ],
    [
      'if a scale-up needs the only free host, control plane and worker are upgraded in place',
      {},
      { pool: { replicas: 2 } },
      1,
      [inPlace, noHost],
      [inPlace, noHost],
    ],
    [
      'a worker whose failure domain changes too is replaced, even without a free host',
      {},
      { pool: { failureDomain: 'north' } },
      0,
      [inPlace, noHost],
      ['RemoveMachine', 'failureDomain needs a new Machine'],
    ],
    [
      'a worker whose pool is restarted too is replaced, even without a free host',
      {},
      { pool: { rollout: { after: now + day } } },
      0,
      [inPlace, noHost],
      ['RemoveMachine', 'rollout.after'],
    ],
    [
      'a control plane whose certificates expire soon is still upgraded in place',
      { lone: true, controlPlane: { rollout: { certificatesExpiryDays: 30 } } },
      {},
      0,
      [inPlace, 'endpoint'],
      [inPlace, noHost],
    ],
    [
      'Machines of an adopted cluster are replaced, because Slipway has not installed them',
      { adopted: true },
      {},
      0,
      ['RemoveMachine', 'has not installed'],
      ['RemoveMachine', 'has not installed'],
    ],
  ])('on SSH hosts, %s', (_what, shape, change, free, ...ways) => {
    const state = onHosts(shape);
    const steps = planOf(upgraded(state, change), free).filter(
      ({ from: before, machine }) => before !== undefined && !machine?.includes('new'),
    );
    expect(steps.map(({ machine, kind, reasons }) => [machine, kind, reasons.join('; ')])).toEqual(
      ways.map(([kind, reason], index) => [state.machines[index]?.name, kind, expect.stringContaining(reason)]),
    );
  });

  test('Machines in Docker are replaced, even if no host is free', () => {
    const state = wholeCluster(1, 1, from);
    const machines = state.machines.map((each) => ({ ...each, name: `${each.owner}-bbbbb` }));
    expect(planOf(upgraded({ ...state, machines })).map(({ kind }) => kind)).not.toContain('UpgradeMachine');
  });

  test('an upgrade on SSH hosts counts the free hosts before it starts, and stays in place even if a host becomes free later', () => {
    const state = upgraded(onHosts({ controlPlanes: 3 }));
    expect(planSteps(state)).toMatchObject({ action: 'observe' });
    expect(pass(state, { ...factsOf(state), freeHosts: { known: false, reason: 'no store', at: later } }).steps).toEqual([]);
    expect(planOf(end(untilUpgrade(state), { kind: 'done' }), 5).map(({ kind }) => kind)).not.toContain('RemoveMachine');
  });

  test('a change that kubeadm would not apply is refused for a control plane that cannot be replaced', () => {
    const state = onHosts({ lone: true });
    expect(applying(state, changed(withVersion(state.desired, to), withFlag(state)))).toMatchObject({
      refusal: 'ChangeNotSupported',
      reasons: [expect.stringMatching(/kubeletExtraArgs.*--node-labels needs a new Machine/)],
    });
  });
});

describe('the order of an upgrade in place', () => {
  test('an in-place upgrade does a backup, the control plane, the add-ons and then the workers, one minor version at a time', () => {
    const state = upgraded(onHosts({ lone: true, version: oldest }));
    const steps = planOf(state);
    expect(steps.map(({ kind, role, to: target }) => [kind, role, target?.split('/')[0]].join(' ').trim())).toEqual([
      'TakeBackup',
      'UploadConfig',
      `UpgradeMachine control-plane ${from}`,
      'UploadConfig',
      `UpgradeMachine control-plane ${to}`,
      'UpgradeAddons',
      `UpgradeMachine worker ${from}`,
      `UpgradeMachine worker ${to}`,
    ]);
    expect(versionsOnTheWay(state.desired, steps)).toEqual([from]);
  });

  test('an in-place upgrade handles one control plane at a time, and its plan marks the last one as the point of no return', () => {
    const steps = planOf(upgraded(onHosts({ controlPlanes: 3, workers: 0 }))).filter(({ kind }) => kind === 'UpgradeMachine');
    expect(new Set(steps.map(({ round }) => round)).size).toBe(3);
    expect(steps.map(({ reasons }) => reasons.join().includes('point of no return'))).toEqual([false, false, true]);
  });

  test.each<readonly [NonNullable<DesiredMachineDeployment['rollout']>, readonly number[]]>([
    [{}, [1, 1, 1, 1, 1]],
    [{ maxSurge: 3 }, [1, 1, 1, 1, 1]],
    [{ maxUnavailable: 2 }, [1, 2, 2]],
    [{ strategy: 'OnDelete' }, []],
  ])('five workers with the rollout settings %j are upgraded in place in batches of %j', (rollout, sizes) => {
    const steps = planOf(upgraded(onHosts({ workers: 5, pool: { rollout } }))).filter(({ role }) => role === 'worker');
    expect([...Map.groupBy(steps, ({ round }) => round).values()].map(({ length }) => length)).toEqual(sizes);
  });

  test('an in-place upgrade waits while another member of etcd does not answer', () => {
    const state = end(untilUpgrade(upgraded(onHosts({ controlPlanes: 3 }))), { kind: 'done' });
    const facts = factsOf(state);
    const silent = withMember(facts, 'demo-control-plane-ddddd', { healthy: false });
    const plan = planSteps(recordEtcdVersions(state, facts.etcd), silent);
    expect(plan).toMatchObject({ action: 'wait', start: [] });
    expect(plan.waiting[0]?.reasons.join()).toContain('ddddd: its etcd member does not answer');
  });

  test('an in-place upgrade upgrades no worker while another one is not Ready', () => {
    const state = end(untilUpgrade(upgraded(onHosts({ workers: 3 })), 2), { kind: 'done' });
    const sick = state.machines.findLast(({ version }) => version === from)?.name ?? '';
    const plan = planSteps(state, withNode(factsOf(state), sick, { ready: 'False' }));
    expect(plan).toMatchObject({
      action: 'wait',
      start: [],
      waiting: [{ reasons: [expect.stringContaining(`${sick} is not available`)] }],
    });
  });

  test('an in-place upgrade removes the surplus Machines of a scale-down instead of upgrading them', () => {
    const state = end(untilUpgrade(upgraded(onHosts({ workers: 3 })), 2), { kind: 'done' });
    const steps = planOf(scaled(state, poolOwner, 2, later));
    expect(steps.map(({ kind }) => kind).toSorted()).toEqual(['RemoveMachine', 'UpgradeMachine']);
  });
});

describe('the record of a Machine that is upgraded in place', () => {
  const running = untilUpgrade(upgraded(onHosts({ lone: true })));

  test("after an in-place upgrade, a Machine's record has the new version, template and certificate date", () => {
    const [machine] = end(running, { kind: 'done' }).machines;
    const [made] = madeFrom(running.desired, onHosts({ lone: true }).machines);
    expect(machine).toEqual({ ...made, upgradedAt: later });
    expect(certificatesDueAt(machine ?? { createdAt: 0 }, 30)).toBe(later + 335 * day);
  });

  test.each<readonly [string, StepOutcome, readonly PhaseName[], number]>([
    ['is blocked before kubeadm', blocked, beforeKubeadm, 0],
    ['is cancelled before kubeadm', { kind: 'cancelled' }, beforeKubeadm, 0],
    ['reports a long drain', { kind: 'waiting' }, beforeKubeadm, 1],
    ['is blocked in kubeadm', blocked, inKubeadm, 1],
    ['is terminated', blocked, [], 1],
  ])('a Machine keeps its version if its in-place upgrade step %s', (_what, outcome, phases, marks) => {
    const state = end(running, outcome, phases);
    expect(state.machines[0]?.version).toBe(from);
    expect(marked(state)).toHaveLength(marks);
  });

  test('a Machine stays marked as half upgraded if a retry of its in-place upgrade stops before kubeadm', () => {
    const retried = pass(accepted(resume(end(running, blocked, inKubeadm), { how: 'retry', actor }, later)));
    expect(runningSteps(retried).map(({ kind }) => kind)).toEqual(['UpgradeMachine']);
    expect(marked(end(retried, blocked, beforeKubeadm))).toHaveLength(1);
  });

  test('the planner starts an UncordonNode step if an in-place upgrade could not uncordon the Node itself', () => {
    expect(planSteps(end(running, blocked, [...beforeKubeadm, { name: 'uncordon', startedAt: later, failed: true }])).start).toMatchObject([
      { kind: 'UncordonNode' },
    ]);
  });
});

describe('aborting or superseding an upgrade in place', () => {
  test.each<readonly [string, Shape, number, readonly PhaseName[], string]>([
    ['accepted if the upgrade is Blocked on the only control plane before kubeadm has run', { lone: true }, 1, beforeKubeadm, 'accept'],
    ['refused if kubeadm upgrade has failed on the only control plane', { lone: true }, 1, inKubeadm, 'refuse'],
    ['refused if the upgrade is Blocked on a worker after the control plane was upgraded', { lone: true }, 2, beforeKubeadm, 'refuse'],
    ['accepted if kubeadm upgrade has failed on the second of three control planes', { controlPlanes: 3 }, 2, inKubeadm, 'accept'],
    [
      'accepted if the upgrade is Blocked on the last of three control planes before kubeadm has run',
      { controlPlanes: 3 },
      3,
      beforeKubeadm,
      'accept',
    ],
    ['refused if kubeadm upgrade has failed on the last of three control planes', { controlPlanes: 3 }, 3, inKubeadm, 'refuse'],
  ])('the abort of an in-place upgrade is %s', (_what, shape, count, phases, action) => {
    const before = onHosts(shape);
    const state = end(untilUpgrade(upgraded(before), count), blocked, phases);
    const decision = resume(state, { how: 'abort', actor }, later);
    expect(decision.action).toBe(action);
    expect(decision.reasons.join().includes('point of no return')).toBe(action === 'refuse');
    expect(applying(state, before.desired).reasons.join().includes('point of no return')).toBe(action === 'refuse');
  });

  test('aborting an in-place upgrade replaces the control planes on which kubeadm has run, and no others', () => {
    const state = end(untilUpgrade(upgraded(onHosts({ controlPlanes: 3 })), 2), blocked, inKubeadm);
    const steps = planOf(accepted(resume(state, { how: 'abort', actor }, later))).filter(({ from: before }) => before !== undefined);
    expect(steps.map(({ kind, machine }) => `${kind} ${machine?.slice(-5)}`).toSorted()).toEqual([
      'RemoveMachine bbbbb',
      'RemoveMachine ccccc',
    ]);
  });

  test('a running in-place upgrade is stopped if a newer manifest does not want it', () => {
    const state = untilUpgrade(upgraded(onHosts({ controlPlanes: 3 })));
    expect(stepsToStop(state)).toEqual([]);
    expect(stepsToStop(upgraded(state, withFlag(state)))).toMatchObject([{ kind: 'UpgradeMachine' }]);
  });
});

describe('during an upgrade in place of a control plane, remediation', () => {
  const running = untilUpgrade(upgraded(onHosts({ controlPlanes: 3 })));
  const halfway = end(running, blocked, inKubeadm);

  test.each<readonly [string, ClusterState, number, boolean, string]>([
    ['is held back for the Machine that is being upgraded', running, 0, false, 'is being upgraded'],
    ['is held back for the other control planes', running, 1, false, 'is being upgraded'],
    ['is not held back for a worker', running, 3, false, 'is not held'],
    ['is held back for a Machine whose upgrade has stopped halfway', halfway, 0, false, 'has stopped halfway'],
    ['is allowed for a Machine whose upgrade has stopped halfway if a user requests it', halfway, 0, true, 'is not held'],
  ])("during a control plane's in-place upgrade, remediation %s", (_what, state, index, asked, reason) => {
    const holds = state.machines.map((machine) =>
      findRemediationWait(state, { machine, signal: 'NodeNotReady', action: 'restart', asked }, later),
    );
    expect(holds[index]?.reasons.join() ?? 'is not held').toContain(reason);
  });

  test('starts the Machine that is being upgraded if it has lost power', () => {
    const holds = marked(running).map((machine) =>
      findRemediationWait(running, { machine, signal: 'MachineStopped', action: 'restart', asked: false }, later),
    );
    expect(holds).toEqual([undefined]);
  });

  test("a user's remediation request is refused for a Machine that is being upgraded in place", () => {
    expect(remediate(running, { machine: marked(running)[0]?.name ?? '', actor }, later)).toMatchObject({ action: 'refuse' });
  });
});

test.for([
  ['a control plane', 1],
  ['a worker', 4],
] as const)('after its window has closed, the stopped upgrade of %s is finished, and no other begins', ([, count]) => {
  const stopped = end(untilUpgrade(upgraded(onHosts({ controlPlanes: 3, workers: 3 })), count), blocked, inKubeadm);
  const maintenanceSchedule = { blackouts: [{ from: '2027-01-01', to: '2027-12-31' }] };
  const closed = { ...stopped, desired: { ...stopped.desired, maintenanceSchedule } };
  const retried = pass(accepted(resume(closed, { how: 'retry', actor }, later)));
  expect(runningSteps(retried)).toMatchObject([{ kind: 'UpgradeMachine', machine: marked(stopped)[0]?.name }]);
  const after = pass(end(retried, { kind: 'done' }));
  expect([runningSteps(after), currentOperation(after)?.phase]).toEqual([[], 'Running']);
});

test('a control plane of the old version that has not joined is removed, and not upgraded in place (story 1676555660)', () => {
  const state = untilUpgrade(upgraded(onHosts()));
  const [joined] = state.machines.filter(({ role }) => role === 'control-plane');
  if (joined === undefined) throw new Error('no control plane');
  const { upgrading: _upgrading, ...like } = joined;
  const late = { ...like, name: 'late', uid: 'late', phase: 'Provisioned' } as const;
  const withLate = { ...state, machines: [...state.machines, late] };
  expect(viewControlPlane(withLate, factsOf(withLate)).machines.find(({ name }) => name === 'late')).toMatchObject({ outdated: true });
  expect(controlPlaneRollout(withLate).upgrades?.map(({ machine }) => machine)).not.toContain('late');
});

test.for(['control-plane', 'worker'])('the plan of a deleted %s makes its successor first only if a host is free', (role) => {
  const state = onHosts({ controlPlanes: 3, workers: 2 });
  const machine = state.machines.find((each) => each.role === role)?.name ?? '';
  const replacing = accepted(replace(state, { machine, actor }, later));
  const order = (free: number) => planOf(replacing, free).flatMap(({ kind }) => /^(Provision|Remove)Machine$/.exec(kind)?.[1] ?? []);
  expect(order(1)).toEqual(['Provision', 'Remove']);
  expect(order(0)).toEqual(['Remove', 'Provision']);
});
