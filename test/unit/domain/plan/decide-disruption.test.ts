import { describe, expect, test } from 'vitest';
import { ALLOW_DATA_LOSS_ANNOTATION, HOOK_PREFIXES, UPGRADE_ANNOTATION, type Annotations } from '../../../../api/annotations.ts';
import { decide } from '../../../../domain/commands/commands.ts';
import { recordHoldUps } from '../../../../domain/plan/hold-ups.ts';
import type { PlanFacts } from '../../../../domain/holds/facts.ts';
import type { HeldData } from '../../../../domain/state/observation.ts';
import { planSteps } from '../../../../domain/plan/plan-steps.ts';
import { stepsToStop } from '../../../../domain/progress/steps-to-stop.ts';
import { recordUpgradeWays } from '../../../../domain/rollout/upgrade-way.ts';
import { templateHash } from '../../../../domain/rollout/machine-template.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { mapOwners } from '../../../../domain/state/owner.ts';
import { findWaits } from '../../../../domain/status/waits.ts';
import { healthyFacts } from '../../../healthy-facts.ts';
import { recovering } from '../recovery/recoveries.ts';
import { accepted, clusterWith, machine, now, withMachine, withOperations } from '../support/clusters.ts';
import { actor, applying, replaced, scaled } from '../support/commands.ts';
import { starts, startStep } from '../support/steps.ts';
import { recordWatched } from '../../../../domain/remediation/unwatched.ts';

const pool = { role: 'worker', name: 'demo-md-0' } as const;
const controlPlane = { role: 'control-plane', name: 'demo-control-plane' } as const;
const [preDrain, preTerminate] = [`${HOOK_PREFIXES['pre-drain']}/db`, `${HOOK_PREFIXES['pre-terminate']}/db`];

function clusterOf(...names: readonly string[]): ClusterState {
  const machines = names.map((name) => machine(name, 'Running'));
  return withOperations(clusterWith(machines, { phase: 'Provisioned', addonsReady: true }), { phase: 'Succeeded' });
}

const two = clusterOf('cp-1', 'w-1', 'w-2');
const on = (node: string, claim = `shop/${node}`): HeldData => ({ nodes: [node], claims: [claim] });
const holding = ({ machines }: ClusterState, ...value: readonly HeldData[]): PlanFacts => ({
  ...healthyFacts(machines),
  data: { known: true, value, at: 0 },
});
const annotated = (state: ClusterState, name: string, annotations: Annotations) => withMachine(state, name, { annotations });
const onOwners = (state: ClusterState, where: 'metadata' | 'machineMetadata', annotations: Annotations): ClusterState => ({
  ...state,
  desired: mapOwners(state.desired, (wanted) => ({ ...wanted, [where]: { labels: {}, annotations } })),
});
const emptied = (state: ClusterState, mayLose: readonly string[] = []) =>
  accepted(decide('scale', state, { owner: pool, replicas: 0, actor, mayLose }, now));
const causes = (state: ClusterState, facts: PlanFacts) => planSteps(state, facts).waiting.flatMap(({ cause }) => cause ?? []);
const removes = (state: ClusterState, ...data: readonly HeldData[]) =>
  starts(state, holding(state, ...data))
    .flatMap((step) => /^RemoveMachine (.*)/.exec(step)?.[1] ?? [])
    .toSorted();

const withoutPool = (state: ClusterState) => accepted(applying(state, { ...state.desired, machineDeployments: [] }));

describe('the removal of Machines that hold data', () => {
  const allowed = { [ALLOW_DATA_LOSS_ANNOTATION]: 'true' };
  const replicated = { nodes: ['w-1', 'w-2'], claims: ['shop/db'] };

  test.each<readonly [string, ClusterState, readonly HeldData[], readonly string[]]>([
    ['a scale-down takes the Machine without data', scaled(two, pool, 1), [on('w-1')], ['w-2']],
    ['a scale-down takes given-up data before wanted data', scaled(two, pool, 1), [on('w-1'), { ...on('w-2'), scratch: true }], ['w-2']],
    [
      'a scale-down waits for a marked Machine with data',
      scaled(annotated(two, 'w-1', { 'cluster.x-k8s.io/delete-machine': '' }), pool, 1),
      [on('w-1')],
      [],
    ],
    ['a scale to zero removes only the Machine without data', emptied(two), [on('w-1')], ['w-2']],
    ['a scale to zero keeps the last replica of a volume', emptied(two), [replicated], ['w-1']],
    ['delete machine waits', replaced(two, 'w-1'), [on('w-1')], []],
    ['a removed pool keeps its Machine with data', withoutPool(two), [on('w-1')], ['w-2']],
    ['an agreement covers only the claims that it names', emptied(two, ['shop/w-1']), [on('w-1'), on('w-2')], ['w-1']],
    [
      'an agreement does not cover a Machine that has got another claim',
      emptied(two, ['shop/w-1']),
      [on('w-1'), on('w-1', 'shop/new')],
      ['w-2'],
    ],
    ['an agreement ends when its operation is superseded', emptied(scaled(emptied(two, ['shop/w-1']), pool, 2)), [on('w-1')], ['w-2']],
    ["a pool's annotation covers all its Machines", emptied(onOwners(two, 'metadata', allowed)), [on('w-1'), on('w-2')], ['w-1', 'w-2']],
    ["a removed pool's annotation still counts", withoutPool(onOwners(two, 'metadata', allowed)), [on('w-1')], ['w-1', 'w-2']],
    [
      "a Machine's annotation overrides its pool's",
      emptied(annotated(onOwners(two, 'metadata', allowed), 'w-1', { [ALLOW_DATA_LOSS_ANNOTATION]: 'false' })),
      [on('w-1')],
      ['w-2'],
    ],
    [
      'a control plane without data goes first',
      scaled(clusterOf('cp-1', 'cp-2', 'cp-3'), controlPlane, 1),
      [on('cp-1'), on('cp-2')],
      ['cp-3'],
    ],
  ])('%s', (_rule, state, data, expected) => {
    expect(removes(state, ...data)).toEqual(expected);
  });

  test('no Machine is removed while the volumes cannot be read', () => {
    const plan = planSteps(emptied(two), { ...healthyFacts(two.machines), data: { known: false, reason: 'timeout', at: 0 } });
    expect(plan).toMatchObject({ action: 'wait', start: [], recheckMs: expect.any(Number) });
  });

  test('a recovery keeps an old control plane that holds data', () => {
    const backup = { id: 'b', createdAt: now, kubernetesVersion: 'v1.34.4', desired: two.desired };
    const begun = recovering(two, backup);
    const recovery = begun.recovery && { ...begun.recovery, stopped: true as const, restored: true as const };
    const state = { ...begun, ...(recovery && { recovery }), machines: [...begun.machines, machine('cp-2', 'Running')] };
    expect(planSteps(state, holding(state, on('cp-1'))).start).toMatchObject([{ machine: 'cp-1', data: { kept: ['shop/cp-1'] } }]);
  });

  test('a wait for data keeps its date in a pass that has not read the cluster', () => {
    const state = emptied(clusterOf('cp-1', 'w-1'));
    const waiting = recordHoldUps(
      withMachine(state, 'w-1', { deletion: { actor, at: now } }),
      planSteps(state, holding(state, on('w-1'))),
      now,
    );
    expect(recordHoldUps(waiting, planSteps(waiting), now + 1).holdUps).toMatchObject([{ cause: { type: 'data' }, since: now }]);
  });
});

describe('hooks', () => {
  test("a template's hook holds all Machines but the one from which a user has removed it", () => {
    const hooked = onOwners(two, 'machineMetadata', { [preDrain]: '' });
    const state = emptied(accepted(decide('annotate', hooked, { machine: 'w-2', set: {}, remove: [preDrain], actor }, now)));
    expect(removes(state)).toEqual(['w-2']);
    expect(causes(state, holding(state))).toEqual([{ type: 'hook', machines: ['w-1'] }]);
  });

  test('the advice to remove a hook ends with the hook, before the next plan', () => {
    const state = replaced(annotated(two, 'w-1', { [preDrain]: '' }), 'w-1');
    const waiting = recordHoldUps(state, planSteps(state, holding(state)), now);
    const freed = accepted(decide('annotate', waiting, { machine: 'w-1', set: {}, remove: [preDrain], actor }, now));
    expect([waiting, freed].map((each) => JSON.stringify(findWaits({ state: each }, now)).includes('slipway annotate'))).toEqual([
      true,
      false,
    ]);
  });

  test('a pre-terminate hook that is set during the drain stops the step, so that it starts again and ends after the drain', () => {
    const draining = startStep(replaced(two, 'w-1'), 'RemoveMachine', 'w-1');
    expect(stepsToStop(draining)).toEqual([]);
    const hooked = annotated(draining, 'w-1', { [preTerminate]: '' });
    expect(stepsToStop(hooked)).toMatchObject([{ machine: 'w-1' }]);
    expect(planSteps({ ...hooked, steps: [] }, holding(hooked)).start).toMatchObject([{ machine: 'w-1', endsAfterDrain: true }]);
  });
});

describe('checks', () => {
  const checks = [{ name: 'disks', objects: { apiVersion: 'v1', kind: 'Node' }, expression: 'true', timeoutMs: 60_000 }];
  const checked = { ...two, desired: { ...two.desired, checks } };
  const seen = (at: number, ...problems: readonly string[]): PlanFacts => {
    const facts = healthyFacts(two.machines);
    return { ...facts, nodes: { ...facts.nodes, at }, checks: [{ name: 'disks', problems }] };
  };
  const patching = accepted(decide('patch', onHosts(checked), { actor }, now));

  test.each([
    ['a scale-down', emptied(checked), 'RemoveMachine w-1'],
    ['a patch', patching, 'PatchMachine w-1'],
  ])(
    '%s takes one Machine once the check passes, and is stuck after its limit of watched time, whatever the check says meanwhile',
    (_what, state, step) => {
      expect(starts(state, seen(now))).toEqual([step]);
      expect(starts(state, healthyFacts(two.machines))).toEqual([]);
      const first = recordHoldUps(state, planSteps(state, seen(now, 'a')), now);
      const later = planSteps(first, seen(now + 59_000, 'b'));
      expect(later.action).toBe('wait');
      expect(planSteps(recordHoldUps(first, later, now + 59_000), seen(now + 60_000, 'b')).action).toBe('stuck');
      const woken = recordWatched(first, { since: now + 50_000, at: now + 60_000 }, now + 60_000);
      expect([60_000, 110_000].map((ms) => planSteps(woken, seen(now + ms, 'b')).action)).toEqual(['wait', 'stuck']);
    },
  );

  test('a Machine that a user deletes does not wait for a check', () => {
    expect(starts(replaced(checked, 'w-1'), seen(now, 'a'))).toEqual(['RemoveMachine w-1']);
  });
});

/** Returns the cluster with simulated Machines, which can be patched and upgraded in place as hosts can. */
function onHosts(state: ClusterState): ClusterState {
  const infrastructure = { inMemory: {}, extraMounts: [] };
  const desired = mapOwners(state.desired, (wanted) => ({ ...wanted, infrastructure }));
  return {
    ...state,
    desired,
    machines: state.machines.map((each) => ({ ...each, infrastructure, template: templateHash(desired, each) ?? '' })),
  };
}

const names = (state: ClusterState) => ({ ...state, machines: state.machines.map((each) => ({ ...each, name: `${each.owner}-bbbbb` })) });

describe('the way of an upgrade if a host is free', () => {
  const freeHosts = {
    known: true,
    value: { 'kubeadmcontrolplane/demo-control-plane': 1, 'machinedeployment/demo-md-0': 1 },
    at: 0,
  } as const;

  test.each<readonly [string, Annotations, readonly HeldData[], readonly string[]]>([
    ['owners without data are replaced', {}, [], []],
    ['the owner with data is upgraded in place', {}, [on('demo-md-0-bbbbb')], ['machinedeployment/demo-md-0']],
    ['the manifest can ask for replacement', { [UPGRADE_ANNOTATION]: 'replace' }, [on('demo-md-0-bbbbb')], []],
    ['the manifest can ask for an upgrade in place', { [UPGRADE_ANNOTATION]: 'in-place' }, [], Object.keys(freeHosts.value)],
  ])('%s', (_rule, annotations, value, preferred) => {
    const before = names(onHosts(onOwners(clusterOf('cp-1', 'w-1'), 'metadata', annotations)));
    const state = accepted(
      applying(
        before,
        mapOwners(before.desired, (wanted) => ({ ...wanted, version: 'v1.34.5' })),
      ),
    );
    expect(recordUpgradeWays(state, { freeHosts, data: { known: true, value, at: 0 } }).rollouts?.ways?.preferred ?? []).toEqual(preferred);
  });
});
