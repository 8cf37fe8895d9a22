import { describe, expect, test } from 'vitest';
import type { DesiredCluster } from '../../../../api/desired-cluster.ts';
import { planInPlace } from '../../../../domain/plan/plan-in-place.ts';
import { recordStarted } from '../../../../domain/progress/record-started.ts';
import { currentOperation, type ClusterState } from '../../../../domain/state/cluster-state.ts';
import type { Machine } from '../../../../domain/state/machine.ts';
import type { PlanFacts } from '../../../../domain/holds/facts.ts';
import { mapObserved } from '../../../../domain/state/observation.ts';
import type { Step } from '../../../../domain/state/step.ts';
import { planSteps } from '../../../../domain/plan/plan-steps.ts';
import { nameMissingMachines } from '../../../../domain/plan/name-machines.ts';
import { addonImageSources } from '../../../../domain/steps/machine-inputs.ts';
import {
  controlPlaneRollout,
  planBackup,
  planSurge,
  planUpgradeAddons,
  planUploadConfig,
  targetReplicas,
} from '../../../../domain/plan/control-plane-rollout.ts';
import { etcdToBeSeen, recordEtcdVersions, refusedReasons } from '../../../../domain/rollout/etcd-versions.ts';
import { pauseReasons } from '../../../../domain/state/pause-cluster.ts';
import { needsApproval } from '../../../../domain/holds/by-person.ts';
import { publishedBefore, recordPublished, wantedPublished } from '../../../../domain/rollout/published.ts';
import { outdatedControlPlanes, outdatedWorkers, isBeforeTurn, turnWait } from '../../../../domain/rollout/rollout-turn.ts';
import { wantedTemplates } from '../../../../domain/rollout/wanted-templates.ts';
import { withheldMachines } from '../../../../domain/plan/withheld-machines.ts';
import { countingUids, withMachine, without, machine as sampleMachine, step } from '../support/clusters.ts';
import { newestOperation } from '../support/newest-operation.ts';
import { happen, runningSteps, settle, type Happening, type Look } from './support/happenings.ts';
import { want, controlPlane, image, newer, older, pool, upgraded, wanted, withControlPlane, withPools } from './support/desired-changes.ts';
import { factsOf, worldOf, type World } from './support/world.ts';
import { asking } from './support/rolling.ts';
import { withMember, starts, endSteps } from '../support/steps.ts';

const surge0 = { rollout: { maxSurge: 0 } } as const;

/** Three control planes and two workers whose upgrade has just been requested; their etcd versions are known. */
function upgrading(facts: Parameters<typeof wanted>[2] = {}, change = upgraded): ClusterState {
  const world = unseen(facts, change);
  return recordEtcdVersions(world.state, factsOf(world).etcd);
}

function unseen(facts: Parameters<typeof wanted>[2] = {}, change = upgraded, etcd?: string): World {
  return happen(worldOf(wanted(3, [{ replicas: 2 }], facts), etcd), { kind: 'want', what: '', desired: change });
}

const also = (state: ClusterState, ...happenings: readonly Happening[]): ClusterState =>
  happenings.reduce((world, happening) => happen(world, happening), { ...worldOf(state.desired), state }).state;

/** Adds a control-plane Machine made from the current template. */
function joined(state: ClusterState, name: string, phase: Machine['phase'] = 'Running'): ClusterState {
  const { version, hash: template } = wantedTemplates(state).controlPlane;
  const facts = { version, template, address: `172.30.9.${name.slice(3)}`, createdAt: state.createdAt + 9_000_000 };
  return { ...state, machines: [...state.machines, sampleMachine(name, phase, facts)] };
}

/** Returns the state after cp-4, cp-5 and cp-6 have replaced the three old control planes. */
const replaced = (state: ClusterState): ClusterState =>
  joined(joined(joined(without(state, 'cp-1', 'cp-2', 'cp-3'), 'cp-4'), 'cp-5'), 'cp-6');
const uploaded = (state: ClusterState): ClusterState =>
  recordPublished('config')(state, { brings: wantedPublished(state.desired, state.desired.controlPlane).config });
const withBackup = (state: ClusterState): ClusterState => ({
  ...state,
  steps: [...state.steps, step('TakeBackup', { operation: newestOperation(state).id, state: 'Done' })],
});
const counts = (state: ClusterState) => {
  const rollout = controlPlaneRollout(state);
  return { target: targetReplicas(state, rollout), surge: planSurge(state, rollout)?.count ?? 0 };
};
const upload = (state: ClusterState) => planUploadConfig(state, controlPlaneRollout(state))?.kind;
const turn = (state: ClusterState): readonly string[] =>
  state.desired.machineDeployments.flatMap((deployment) => (isBeforeTurn(state, deployment) ? turnWait(state, deployment).reasons : []));
const paused = (state: ClusterState): ClusterState => also(state, { kind: 'pause', owner: controlPlane });
const withheld = (state: ClusterState, isBlind: boolean): readonly string[] => [
  ...withheldMachines(state, newestOperation(state), { isBlind }),
];
const namesOf = (machines: readonly Machine[]): readonly string[] => machines.map(({ name }) => name);
const tagged =
  (imageTag: string) =>
  (before: DesiredCluster): DesiredCluster =>
    withControlPlane({
      clusterConfiguration: {
        ...before.controlPlane.clusterConfiguration,
        etcd: { ...before.controlPlane.clusterConfiguration.etcd, imageTag },
      },
    })(before);
const deletion = { actor: 'ada@laptop', at: 0 };
/** Marks a control plane as being removed; `removal` is the state of its removal step. */
const leaving = (state: ClusterState, removal: Step['state'] = 'Running', name = 'cp-1'): ClusterState => ({
  ...withMachine(state, name, { phase: 'Deleting' }),
  steps: [step('RemoveMachine', { machine: name, state: removal })],
});

describe('the wanted number of control planes during a rollout of three replicas', () => {
  const up = upgrading();
  const none = upgrading(surge0);
  const rest = worldOf(wanted(3, [], surge0)).state;
  test.each<readonly [string, ClusterState, number, number]>([
    ['stays as it is if none is outdated', worldOf(wanted(3, [])).state, 3, 0],
    ['grows by one if all are outdated', up, 3, 1],
    ['stays at four while the new Machine joins', joined(up, 'cp-4', 'Provisioned'), 4, 0],
    ['drops back to three once the new Machine has joined', joined(up, 'cp-4', 'Joined'), 3, 0],
    ['does not grow while the removal of an old Machine is Blocked', leaving(joined(up, 'cp-4'), 'Blocked'), 3, 0],
    ['includes the next new Machine while an old one is being removed', leaving(joined(up, 'cp-4')), 3, 1],
    ['includes the next new Machine while that waits to join', joined(leaving(joined(up, 'cp-4')), 'cp-5', 'Provisioned'), 4, 0],
    ['does not grow during a removal if no outdated Machine remains', leaving(joined(replaced(up), 'cp-7'), 'Running', 'cp-4'), 3, 0],
    ['grows again once the first old Machine is gone', without(joined(up, 'cp-4'), 'cp-1'), 3, 1],
    ['does not grow until a requested removal is done', withMachine(up, 'cp-1', { deletion }), 3, 0],
    ['does not grow while the rollout is paused', paused(up), 3, 0],
    ['with maxSurge 0, first drops to two', none, 2, 0],
    ['with maxSurge 0, stays at two while the old Machine is being removed', withMachine(none, 'cp-1', { phase: 'Deleting' }), 2, 0],
    ['with maxSurge 0, returns to three while the new Machine joins', joined(without(none, 'cp-1'), 'cp-4', 'Provisioned'), 3, 0],
    ['with maxSurge 0, drops to two again once the new Machine has joined', joined(without(none, 'cp-1'), 'cp-4'), 2, 0],
    [
      'with maxSurge 0, first drops to two if a user deletes a Machine, even if none is outdated',
      withMachine(rest, 'cp-1', { deletion }),
      2,
      0,
    ],
    ['with maxSurge 0, stays at three while the rollout is paused', paused(none), 3, 0],
  ])('in a rollout, the wanted number of control planes %s', (_moment, state, target, surge) => {
    expect(counts(state)).toEqual({ target, surge });
  });
});

const scaled = (state: ClusterState): ClusterState =>
  also(state, { kind: 'want', what: 'one', desired: withControlPlane({ replicas: 1 }) });

const worldAt = (state: ClusterState): World => ({
  ...worldOf(state.desired),
  state,
  nodes: Object.fromEntries(state.machines.map(({ name }) => [name, { ready: true, since: 0 }])),
});
/** Returns the names of the Machines that a scale-down removes, in order. */
const shrink = (state: ClusterState): readonly string[] => {
  const gone: string[] = [];
  const onLook = ({ plan }: Look): void =>
    void gone.push(
      ...plan.start.flatMap(({ kind, machine = '' }) => (kind === 'RemoveMachine' && machine.startsWith('cp') ? [machine] : [])),
    );
  let world = settle(worldAt(state), onLook);
  while (runningSteps(world).length > 0) world = settle(happen(world, { kind: 'step', pick: 0 }), onLook);
  return gone;
};

describe('scaling a control plane down to one while its upgrade is paused', () => {
  const twoNew = uploaded(joined(joined(without(upgrading(), 'cp-1', 'cp-2'), 'cp-4'), 'cp-5'));
  const oneNew = joined(without(upgrading(), 'cp-1'), 'cp-4');

  test.each<readonly [string, ClusterState, readonly string[]]>([
    ['keeps the last Machine of the older minor version', paused(twoNew), ['cp-4', 'cp-5']],
    ['removes the older of two Machines of the old version, and keeps the other', paused(oneNew), ['cp-2', 'cp-4']],
    ['keeps the last old Machine while the rollout waits for approval', asking(twoNew, 'control-plane'), ['cp-4', 'cp-5']],
    [
      'keeps the last old Machine even if it is marked to be removed first',
      withMachine(paused(twoNew), 'cp-3', { annotations: { 'cluster.x-k8s.io/delete-machine': '' } }),
      ['cp-4', 'cp-5'],
    ],
    ['removes the last old Machine if a user deletes it by name', withMachine(paused(twoNew), 'cp-3', { deletion }), ['cp-3', 'cp-4']],
  ])('a scale-down during a paused upgrade %s', (_moment, state, names) => {
    expect(shrink(scaled(state))).toEqual(names);
  });

  test('a scale-down during a paused upgrade waits for an etcd member that does not answer, until a user deletes its Machine', () => {
    const next = (state: ClusterState) => starts(state, withMember(factsOf(worldAt(twoNew)), 'cp-3', { healthy: false }));
    expect(next(scaled(paused(twoNew)))).toEqual([]);
    expect(next(withMachine(scaled(paused(twoNew)), 'cp-3', { deletion }))).toEqual(['RemoveMachine cp-3']);
  });
});

/** Returns the steps that the planner begins in a healthy cluster, and "new OWNER" for each surge Machine that it adds. */
const startedIn = (state: ClusterState): readonly string[] => {
  const { start, surge = [] } = planSteps(state, factsOf(worldAt(state)));
  return [...start.map(({ kind, machine = '' }) => `${kind} ${machine}`.trim()), ...surge.map(({ owner }) => `new ${owner}`)];
};

describe('while a rollout removes an old control-plane Machine', () => {
  const state = uploaded(leaving(joined(upgrading(), 'cp-4')));
  const backedUp = withBackup(state);
  const facts = factsOf(worldAt(backedUp));
  const unhealthy = (name: string) => withMember(facts, name, { healthy: false });

  test.each<readonly [string, PlanFacts, boolean]>([
    ['the next new Machine is already created', facts, true],
    ["the next new Machine is created even if the old one's etcd member has stopped", unhealthy('cp-1'), true],
    ['no new Machine is created if another etcd member is unhealthy, because it could not join', unhealthy('cp-2'), false],
  ])('while a rollout removes a control plane, %s', (_moment, seen, isMade) => {
    const { start, surge = [] } = planSteps(backedUp, seen);
    expect(surge.map(({ role, count, ahead }) => [role, count, ahead])).toEqual(isMade ? [['control-plane', 1, true]] : []);
    expect(start).toEqual([]);
  });

  test('a rollout prepares the next control plane while it removes an old one, and joins it afterwards', () => {
    const next = joined(backedUp, 'cp-5', 'Provisioned');
    expect(startedIn(next)).toEqual(['PrepareControlPlane cp-5']);
    const prepared = { ...next, steps: [...next.steps, step('PrepareControlPlane', { machine: 'cp-5', state: 'Done' })] };
    expect(startedIn(prepared)).toEqual([]);
    expect(startedIn({ ...without(prepared, 'cp-1'), steps: prepared.steps.slice(1) })).toEqual(['JoinControlPlane cp-5']);
  });

  test('if a removal is taken back, the next control plane does not join as a fifth voter, but waits for that removal', () => {
    const next = joined(withBackup(uploaded(joined(upgrading(), 'cp-4'))), 'cp-5', 'Provisioned');
    const prepared = { ...next, steps: [...next.steps, step('PrepareControlPlane', { machine: 'cp-5', state: 'Done' })] };
    expect(startedIn(prepared)).toEqual(['RemoveMachine cp-1']);
  });
});

test('an upgrade first removes a control plane whose container is gone, because etcd accepts no new member while one is dead', () => {
  const backedUp = withBackup(uploaded(upgrading()));
  const facts = factsOf(worldAt(backedUp));
  const infrastructure = mapObserved(facts.infrastructure, (all) => all.filter(({ name }) => name !== 'cp-3'));
  expect(starts(backedUp, withMember({ ...facts, infrastructure }, 'cp-3', { healthy: false }))).toEqual(['RemoveMachine cp-3']);
});

describe('before a control plane with a newer etcd joins', () => {
  test.each<readonly [string, ClusterState, readonly string[]]>([
    ['the etcd versions of all existing members are checked', unseen().state, ['cp-1', 'cp-2', 'cp-3']],
    ['members whose etcd versions are known are not checked again', upgrading(), []],
    ['no etcd version is checked for a patch upgrade of Kubernetes', unseen({}, withControlPlane({ version: 'v1.33.14' })).state, []],
    ["no etcd version is checked if only the Machines' image changes", unseen({}, withControlPlane(image('b'))).state, []],
    ['the members are checked if only the etcd tag changes', unseen({}, tagged('3.6.5-0')).state, ['cp-1', 'cp-2', 'cp-3']],
    ['no etcd version is checked if the etcd imageTag stays within 3.5', unseen({}, tagged('3.5.40-0')).state, []],
  ])('before a newer etcd may join, %s', (_moment, state, names) => {
    expect(namesOf(etcdToBeSeen(state))).toEqual(names);
  });

  test('a rollout does not begin until the etcd versions of all members are known', () => {
    const { state } = unseen();
    const rollout = controlPlaneRollout(state);
    expect(rollout).toMatchObject({
      outdated: new Map(),
      needsFacts: true,
      heldUp: { reasons: expect.arrayContaining([expect.stringContaining('the etcd version of cp-1 is unknown')]) },
    });
    expect(planBackup(state, newestOperation(state), rollout) ?? upload(state) ?? planSurge(state, rollout)).toBeUndefined();
    expect(planSteps(state).action).toBe('observe');
    const silent: PlanFacts = { ...factsOf(unseen()), etcd: { known: false, reason: 'no answer', at: 0 } };
    expect(planSteps(state, silent)).toMatchObject({
      action: 'wait',
      waiting: [
        { reasons: [expect.stringContaining('no answer')], recheck: true },
        { subject: pool, cause: { type: 'turn' } },
      ],
    });
  });

  test('an upgrade stops if a control plane that was replaced to update etcd still has an etcd version that is too old', () => {
    const world = unseen({}, upgraded, '3.5.21');
    const state = recordEtcdVersions(world.state, factsOf(world).etcd);
    expect(wantedTemplates(state).controlPlane).toMatchObject({ version: older, olderEtcd: true });
    const failed = withMachine(joined(without(state, 'cp-1'), 'cp-4'), 'cp-4', { etcd: '3.5.24', createdAt: world.now });
    expect(planSteps(failed, factsOf({ ...world, state: failed }))).toMatchObject({
      action: 'stuck',
      reasons: [
        expect.stringContaining(
          'cp-4 was created to update etcd before the Kubernetes upgrade, but still has etcd 3.5.24: set a newer one with etcd.local.imageTag',
        ),
      ],
    });
    expect(controlPlaneRollout(failed).outdated.size).toBe(0);
  });

  test("an upgrade is refused at once if etcd must be updated first but the control plane's custom image prevents that", () => {
    const own = unseen({}, (before) => withControlPlane(image('mine'))(upgraded(before)), '3.5.21');
    expect(refusedReasons(own.state, factsOf(own))).toEqual([expect.stringContaining('customImage mine is an image of a later version')]);
    expect(planSteps(recordEtcdVersions(own.state, factsOf(own).etcd), factsOf(own))).toMatchObject({ action: 'stuck', start: [] });
    expect(refusedReasons(unseen({}, upgraded, '3.5.21').state, factsOf(unseen({}, upgraded, '3.5.21')))).toEqual([]);
  });
});

describe('configuration stored in the cluster', () => {
  const up = upgrading();

  test("Slipway uploads kubeadm's configuration once before the rollout, and again after an undo", () => {
    expect(upload(worldOf(wanted(3, [])).state)).toBeUndefined();
    expect(upload(up)).toBe('UploadConfig');
    expect(upload(uploaded(up))).toBeUndefined();
    expect(upload(also(uploaded(up), { kind: 'undo' }))).toBe('UploadConfig');
    expect(upload(also(up, { kind: 'undo' }))).toBeUndefined();
  });

  test("Slipway uploads kubeadm's configuration again if the running upload has other content", () => {
    expect(upload({ ...uploaded(up), steps: [step('UploadConfig', { brings: 'other' })] })).toBe('UploadConfig');
  });

  test('a paused rollout uploads no kubeadm configuration until a repair needs it', () => {
    const held = paused(up);
    expect(upload(held)).toBeUndefined();
    expect(upload(joined(without(held, 'cp-1'), 'cp-4', 'Provisioned'))).toBe('UploadConfig');
  });

  test('a rollout upgrades the add-ons after the last old control plane is gone', () => {
    expect(planUpgradeAddons(up)).toBeUndefined();
    expect(planUpgradeAddons(uploaded(without(joined(up, 'cp-4'), 'cp-1')))).toBeUndefined();
    const done = uploaded(replaced(up));
    expect(planUpgradeAddons(withMachine(done, 'cp-4', { phase: 'Bootstrapping' }))).toBeUndefined();
    const removing = withMachine(joined(done, 'cp-3'), 'cp-3', { phase: 'Deleting', version: older });
    expect(planUpgradeAddons(removing)).toBeUndefined();
    const planned = planUpgradeAddons(done);
    expect(planned?.kind).toBe('UpgradeAddons');
    expect(planUpgradeAddons(recordPublished('addons')(done, planned ?? {}))).toBeUndefined();
  });

  test('until the add-ons are upgraded, a new Machine copies their old images from the existing control planes', () => {
    const joining = joined(uploaded(replaced(up)), 'cp-7', 'Pending');
    expect(planUpgradeAddons(joining)).toBeUndefined();
    expect(addonImageSources(joining, 'cp-7').toSorted()).toEqual(['cp-4', 'cp-5', 'cp-6']);
    const { addons } = wantedPublished(up.desired, wantedTemplates(joining).controlPlane);
    expect(addonImageSources(recordPublished('addons')(joining, { brings: addons }), 'cp-7')).toEqual([]);
  });

  test('Slipway updates labels of Nodes in place, but not while a join with the old labels runs', () => {
    const labels = withPools({ machineMetadata: { labels: { tier: 'gold' }, annotations: {} } });
    const state = upgrading({}, labels);
    expect(planInPlace(state, newestOperation(state)).start).toMatchObject([{ kind: 'UpdateNodes' }]);
    expect(outdatedWorkers(state, state.desired.machineDeployments[0]).size).toBe(0);
    const operation = currentOperation(state)?.id ?? '';
    const join = step('JoinWorker', { machine: 'w-1', operation: 'demo-create-1' });
    expect(planInPlace({ ...state, steps: [join] }, newestOperation(state))).toMatchObject({
      start: [],
      waiting: [{ subject: 'demo-control-plane', reasons: ['Nodes get the new settings once w-1 has joined'] }],
    });
    expect(planInPlace({ ...state, steps: [{ ...join, operation }] }, newestOperation(state)).start).toMatchObject([
      { kind: 'UpdateNodes' },
    ]);
  });

  test('Slipway sets node-problem-detector up and removes it without replacing Machines', () => {
    const asked = upgrading({}, (before) => ({ ...before, remediation: { problemDetector: { monitors: [] } } }));
    // Removes `detector` from the record of the cluster's published configuration, as in the state of an older release.
    const { detector: _absent, ...published } = publishedBefore(asked);
    const state = { ...asked, published };
    const { start } = planInPlace(state, newestOperation(state));
    expect(start).toMatchObject([{ kind: 'ConfigureDetector' }]);
    const done = start.reduce<ClusterState>((before, planned) => endSteps(recordStarted(before, planned, 0), { kind: 'done' }), state);
    expect(planInPlace(done, newestOperation(done))).toEqual({ start: [], waiting: [] });
    const { remediation: _off, ...desired } = done.desired;
    expect(planInPlace({ ...done, desired }, newestOperation(state)).start).toMatchObject([{ kind: 'ConfigureDetector', brings: 'none' }]);
  });

  test("Slipway's record of the uploaded kubeadm configuration changes only when a step really uploads one", () => {
    expect(recordPublished('config')(up, {})).toBe(up);
    const removed = endSteps(recordStarted(up, { kind: 'RemoveMachine', brings: 'x', reasons: [] }, 0), { kind: 'done' });
    expect(removed.published).toBe(up.published);
    expect(publishedBefore(worldOf(wanted(1, [])).state)).toEqual(wantedPublished(wanted(1, []), wanted(1, []).controlPlane));
  });
});

describe('order of a rollout, pauses and gates', () => {
  const up = upgrading();

  test.each<readonly [string, ClusterState, readonly string[]]>([
    ['nothing is rolled out if nothing has changed', worldOf(wanted(3, [{ replicas: 2 }])).state, []],
    ['the control plane goes first', up, ['control plane demo-control-plane is rolled out first']],
    [
      'pools still wait while the last old control plane is being removed',
      leaving(withMachine(joined(replaced(up), 'cp-1'), 'cp-1', { version: older })),
      ['control plane demo-control-plane is rolled out first'],
    ],
    ['pools are rolled out once the control plane is replaced', uploaded(replaced(up)), []],
    ['a paused control plane holds up pools that need its version', paused(up), ['control plane demo-control-plane is rolled out first']],
    [
      'a paused control plane does not hold up pools that keep their version',
      paused(upgrading({}, (before) => withPools(image('b'))(withControlPlane({ version: newer })(before)))),
      [],
    ],
  ])("in a cluster's rollout, %s", (_moment, state, reasons) => {
    expect(turn(state)).toEqual(reasons);
  });

  test('a rollout creates new workers while the add-ons are upgraded, and removes old ones afterwards', () => {
    const upgradingAddons = uploaded(replaced(up));
    expect(startedIn(upgradingAddons)).toEqual(['UpgradeAddons', `new ${pool}`]);
    const template = wantedTemplates(upgradingAddons).workers.get(pool)?.hash ?? '';
    const withNew = withMachine({ ...upgradingAddons, steps: [step('UpgradeAddons')] }, 'w-1', { version: newer, template });
    const old = up.machines.filter(({ name }) => name === 'w-1').map((each) => ({ ...each, name: 'w-10', uid: 'uid-w-10' }));
    const oneMore = { ...withNew, machines: [...withNew.machines, ...old] };
    expect(startedIn(oneMore)).toEqual([]);
    const { addons } = wantedPublished(up.desired, up.desired.controlPlane);
    expect(startedIn({ ...recordPublished('addons')(oneMore, { brings: addons }), steps: [] })).toEqual([
      expect.stringMatching(/^RemoveMachine w-/),
    ]);
  });

  test('a rollout pause applies to one control plane or MachineDeployment, and its reason names the user', () => {
    const held = paused(up);
    expect(pauseReasons(held, { role: 'control-plane', name: controlPlane })).toEqual(['its rollout is paused by ada@laptop']);
    expect(pauseReasons(held, { role: 'worker', name: pool })).toEqual([]);
    expect(controlPlaneRollout(held)).toMatchObject({ outdated: new Map(), heldUp: { subject: controlPlane, person: true } });
    expect(outdatedControlPlanes(held).size).toBe(3);
  });

  test("a rollout's approval covers the approved change, and a later template change needs a new one", () => {
    const gated = asking(up, 'control-plane');
    expect(needsApproval(up, 'control-plane')).toBe(false);
    expect(needsApproval(gated, 'control-plane')).toBe(true);
    expect(needsApproval(gated, 'after-canary')).toBe(false);
    const approved = also(gated, { kind: 'approve', gate: 'control-plane' });
    expect(needsApproval(approved, 'control-plane')).toBe(false);
    const other = also(approved, { kind: 'want', what: '', desired: withPools(image('z')) });
    expect(needsApproval(other, 'control-plane')).toBe(true);
    // Unlike a rollout, a change of replicas needs no user's approval.
    expect(needsApproval(also(approved, { kind: 'want', what: '', desired: withPools({ replicas: 7 }) }), 'control-plane')).toBe(false);
  });

  test('a KubeadmControlPlane and a MachineDeployment with the same name are rolled out separately', () => {
    const named = worldOf(wanted(1, [{ replicas: 1, name: controlPlane }])).state;
    const state = also(named, { kind: 'want', what: '', desired: withControlPlane(image('b')) });
    expect([...outdatedControlPlanes(state).keys()]).toEqual(['cp-1']);
    expect(outdatedWorkers(state, state.desired.machineDeployments[0]).size).toBe(0);
  });
});

describe('joins of workers during a rollout or scale-down', () => {
  const rolled = upgrading({}, withPools(image('b')));
  const withCanary = (phase: Machine['phase']): ClusterState => withMachine(rolled, 'w-2', { phase });

  test("an outdated worker Machine's join is not retried, and does not begin before Slipway has read the cluster's Nodes", () => {
    expect(withheld(withCanary('Joined'), false)).toEqual(['w-2']);
    expect(withheld(withCanary('Provisioned'), false)).toEqual([]);
    expect(withheld(withCanary('Provisioned'), true)).toEqual(['w-2']);
    expect(withheld(rolled, true)).toEqual([]);
  });

  test('the join of an outdated worker is repeated if the strategy is OnDelete', () => {
    const byHand = { ...rolled, desired: withPools({ rollout: { strategy: 'OnDelete' } })(rolled.desired) };
    expect(withheld(withMachine(byHand, 'w-2', { phase: 'Joined' }), false)).toEqual([]);
  });

  test('in a scale-down, no surplus worker joins before the planner has chosen which workers to remove', () => {
    const fewer = upgrading({}, withPools({ replicas: 1 }));
    expect(withheld(withMachine(fewer, 'w-2', { phase: 'Provisioned' }), true)).toEqual(['w-2']);
  });
});

test('a rollout chooses the failure domain of a new control plane as if the outdated ones were already gone', () => {
  const failureDomains = ['a', 'b', 'c'].map((name) => ({ name, controlPlane: true }));
  const start = happen(worldOf({ ...wanted(3, []), failureDomains }), want('', withControlPlane(image('b')))).state;
  // The new control plane goes to failure domain "b", because "a" already has an up-to-date one and outdated ones do not count.
  const state = withMachine(joined(without(start, 'cp-1'), 'cp-4'), 'cp-4', { failureDomain: 'a' });
  const surge = [{ owner: controlPlane, role: 'control-plane' as const, count: 1 }];
  const request = { desired: state.desired, existing: state.machines, surge, newUid: countingUids() };
  expect(nameMissingMachines({ ...request, outdated: outdatedControlPlanes(state) })).toMatchObject([{ failureDomain: 'b' }]);
});
