import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { currentOperation, type ClusterState } from '../../../../domain/state/cluster-state.ts';
import { agreedOnResume } from '../../../../domain/commands/apply.ts';
import { changeDesired } from '../../../../domain/commands/change-cluster.ts';
import type { Observed } from '../../../../domain/state/observation.ts';
import type { PlanFacts } from '../../../../domain/holds/facts.ts';
import { nothingObserved } from '../../../../domain/plan/plan-facts.ts';
import { projectFacts } from '../../../../domain/plan/project-facts.ts';
import { planChanged, compareOrders, describeAgreed, orderOf } from '../../../../domain/plan/agreed-plan.ts';
import { wantedPublished } from '../../../../domain/rollout/published.ts';
import { wantedTemplates } from '../../../../domain/rollout/wanted-templates.ts';
import { controlPlaneOwner, poolOwner, withVersion } from '../rollout/support/rolling.ts';
import { withMachine, withOperations, without, clusterWith, machine, now } from '../support/clusters.ts';
import { howMany } from '../../../how-many.ts';
import { newestOperation, blockNewest, followNewest, projectNewest } from '../support/newest-operation.ts';
import { withOperation } from '../../../../domain/state/update-state.ts';
import { rolloutPaused, restarted, scaled, replaced } from '../support/commands.ts';

const names = ['cp-1', 'cp-2', 'cp-3', 'w-1', 'w-2'];

/** A cluster of three control planes and two workers that is being upgraded from v1.33.13 to v1.34.4. */
function upgrading(): ClusterState {
  const old = names.map((name) => machine(name, 'Running', { version: 'v1.33.13', createdAt: now }));
  const state = clusterWith(old, { addonsReady: true, phase: 'Provisioned' });
  const before = { ...withOperations(state, { phase: 'Succeeded' }), desired: withVersion(state.desired, 'v1.33.13') };
  const upgrade = { verb: 'apply', desired: withVersion(state.desired, 'v1.34.4') } as const;
  return changeDesired(before, upgrade, { actor: 'ada', onFailure: 'block', changes: [], now });
}

/** Returns the planner's observations of a cluster in which everything exists and is healthy. */
function healthyFacts(state: ClusterState) {
  return projectFacts(nothingObserved, { before: { ...state, machines: [] }, now: state });
}

function changed<Fact>(observed: Observed<readonly Fact[]>, is: (fact: Fact) => boolean, change: Partial<Fact>): Observed<readonly Fact[]> {
  return observed.known ? { ...observed, value: observed.value.map((fact) => (is(fact) ? { ...fact, ...change } : fact)) } : observed;
}

const pods =
  (...of: readonly string[]) =>
  (facts: PlanFacts): PlanFacts => ({
    ...facts,
    components: changed(facts.components, (found) => of.includes(found.machine), { healthy: false, message: 'it starts' }),
  });
const nodes =
  (...of: readonly string[]) =>
  (facts: PlanFacts): PlanFacts => ({ ...facts, nodes: changed(facts.nodes, ({ name }) => of.includes(name), { ready: 'False' }) });
const off =
  (of: string) =>
  (facts: PlanFacts): PlanFacts =>
    pods(of)({ ...facts, infrastructure: changed(facts.infrastructure, ({ name }) => name === of, { state: 'stopped' }) });
const members =
  (change: { readonly healthy?: false; readonly learner?: true }, ...of: readonly string[]) =>
  (facts: PlanFacts): PlanFacts => ({ ...facts, etcd: changed(facts.etcd, ({ name }) => of.includes(name), change) });
const silent =
  (fact: 'etcd' | 'nodes' | 'components') =>
  (facts: PlanFacts): PlanFacts => ({ ...facts, [fact]: { known: false, reason: 'no answer', at: 0 } });

function hash(of: ClusterState): string {
  return orderOf(of.desired, projectNewest(of, healthyFacts(of)).steps).hash;
}

const removalOf = (name: string) => [{ kind: 'RemoveMachine', machine: name, reasons: [] }] as const;
const uploading = [{ kind: 'UploadConfig', brings: 'x', reasons: [] }] as const;
const agreedTo = (): ClusterState => {
  const state = upgrading();
  const plan = orderOf(state.desired, projectNewest(state, healthyFacts(state)).steps);
  return withOperation(state, { ...newestOperation(state), plan: { ...plan, checked: true } });
};
const followed = (state: ClusterState, start: Parameters<typeof followNewest>[1]): ClusterState => {
  const result = followNewest(state, start);
  if (result.action !== 'follow') throw new Error(result.reasons.join('; '));
  return result.state;
};
const agreedOf = ({ operations }: ClusterState) => operations.findLast(({ plan }) => plan !== undefined);
const left = (state: ClusterState, lane: string) =>
  agreedOf(state)?.plan?.lanes[lane]?.filter(({ kind }) => kind === 'RemoveMachine').length;

/** An upgrade in progress: the new control plane cp-4 has joined, and an old one has yet to be removed. */
const underWay = (): ClusterState => newcomer(followed(agreedTo(), uploading), 'cp-4');
/** Adds a control-plane Machine made from the current template. */
const newcomer = (state: ClusterState, name: string): ClusterState => {
  const { version, hash: template } = wantedTemplates(state).controlPlane;
  return { ...state, machines: [...state.machines, machine(name, 'Running', { version, template })] };
};
/** Starts a Machine's removal again after it was taken back. */
const removedAgain = (state: ClusterState, name: string) => followed(withMachine(state, name, { takenBack: true }), removalOf(name));

describe('a plan of steps', () => {
  test("an upgrade's plan changes kubeadm's configuration, then control planes one by one, then add-ons and workers", async () => {
    const state = upgrading();
    const { steps, waiting } = projectNewest(state, healthyFacts(state));
    expect(waiting).toEqual([]);
    const lanes = Object.entries(orderOf(state.desired, steps).lanes).map(([lane, agreed]) => [lane, agreed.map(describeAgreed)]);
    await expect(`${JSON.stringify(Object.fromEntries(lanes), undefined, 2)}\n`).toMatchFileSnapshot(
      '../../../golden/domain/rollout/order-3-2.json',
    );
  });

  test("a plan's hash does not depend on the names of Machines", () => {
    const state = upgrading();
    const other = { ...state, machines: state.machines.map((each) => ({ ...each, name: each.name.replace('-', '-x-') })) };
    expect(hash(other)).toBe(hash(state));
    expect(hash({ ...state, machines: state.machines.slice(1) })).not.toBe(hash(state));
  });

  describe('previewed for an upgrade', () => {
    test.for<readonly [name: string, seen: (facts: PlanFacts) => PlanFacts, waits: readonly string[]]>([
      ['is complete and lists no waits if the cluster is healthy', (facts) => facts, []],
      [
        'is complete, keeps its hash and lists a wait if static Pods are starting on one control plane',
        pods('cp-2'),
        ['demo-control-plane: APIServerPodHealthy: cp-2: it starts'],
      ],
      [
        'is complete, keeps its hash and lists a wait if static Pods are starting on all control planes',
        pods('cp-1', 'cp-2', 'cp-3'),
        ['demo-control-plane: APIServerPodHealthy: cp-1: it starts; cp-2: it starts; cp-3: it starts'],
      ],
    ])("an upgrade's plan %s", ([, seen, waits]) => {
      const state = upgrading();
      const projected = projectNewest(state, seen(healthyFacts(state)));
      expect(projected.waiting).toEqual([]);
      expect((projected.waits ?? []).map(({ subject, reasons }) => `${subject}: ${reasons[0]}`)).toEqual(waits);
      expect(orderOf(state.desired, projected.steps).hash).toBe(hash(state));
    });

    test.for<readonly [name: string, seen: (facts: PlanFacts) => PlanFacts, waiting: string]>([
      ['a lost etcd majority', members({ healthy: false }, 'cp-1', 'cp-2'), 'etcd has lost its majority'],
      [
        'an etcd member that does not answer',
        members({ healthy: false }, 'cp-3'),
        'EtcdMemberHealthy: cp-3: its etcd member does not answer',
      ],
      ['an etcd learner', members({ learner: true }, 'cp-3'), 'its etcd member is still a learner'],
      ['an etcd whose state is unknown', silent('etcd'), 'no answer'],
      ['static Pods whose state is unknown', silent('components'), 'no answer'],
      ['a Machine that is off', off('cp-2'), 'cp-2: it starts'],
    ])("an upgrade's plan changes no Machine, and says why, if the cluster has %s", ([, seen, waiting]) => {
      const state = upgrading();
      const projected = projectNewest(state, seen(healthyFacts(state)));
      expect(projected.steps.filter(({ kind }) => kind !== 'TakeBackup' && kind !== 'UploadConfig')).toEqual([]);
      expect(projected.waits).toBeUndefined();
      expect(projected.waiting.flatMap(({ reasons }) => reasons).join('; ')).toContain(waiting);
    });

    test("an upgrade's plan is complete and lists a wait if a pool's first new Machine is not available yet", () => {
      const state = upgrading();
      const machines = state.machines.map((each) => (each.role === 'control-plane' ? { ...each, version: 'v1.34.4' } : each));
      const template = wantedTemplates({ ...state, machines }).workers.get('demo-md-0')?.hash ?? '';
      const canary = machine('w-9', 'Running', { version: 'v1.34.4', template, createdAt: now });
      const rolling = { ...state, published: wantedPublished(state.desired, state.desired.controlPlane), machines: [...machines, canary] };
      const projected = projectNewest(rolling, nodes('w-9')(healthyFacts(rolling)));
      expect(projected).toMatchObject({
        waiting: [],
        waits: [{ subject: 'demo-md-0', reasons: ['w-9, the first Machine with the new template, is not available yet'] }],
      });
      expect(orderOf(rolling.desired, projected.steps).hash).toBe(hash(rolling));
    });

    test("an upgrade's plan has the same order, whichever control-plane Pods or Nodes are not ready yet", async () => {
      const state = upgrading();
      const agreed = hash(state);
      const some = fc.subarray(['cp-1', 'cp-2', 'cp-3']);
      const check = fc.property(some, some, (starting, unready) => {
        const { steps, waiting } = projectNewest(state, nodes(...unready)(pods(...starting)(healthyFacts(state))));
        expect(waiting).toEqual([]);
        expect(orderOf(state.desired, steps).hash).toBe(agreed);
      });
      await fc.assert(check, { numRuns: howMany(10) });
    });
  });

  test("if an upgrade's plan has changed since the user confirmed it, Slipway names the first step that differs", () => {
    const join = { kind: 'JoinWorker', change: 'none → b' } as const;
    const removal = { kind: 'RemoveMachine', change: 'a → none' } as const;
    const other = { kind: 'RemoveMachine', change: 'c → none' } as const;
    expect(compareOrders({ md: [join, removal], cp: [other] }, { md: [join, other], cp: [other] })).toEqual([
      'md, step 2: the approved plan has RemoveMachine a → none; the current plan has RemoveMachine c → none',
    ]);
    expect(compareOrders({ md: [join] }, { md: [join] })).toEqual([]);
    expect(compareOrders({ md: [{ kind: 'UploadConfig', change: '' }] }, {})).toEqual([
      'md, step 1: the approved plan has UploadConfig; the current plan has no further step',
    ]);
  });

  test('a confirmed upgrade plan allows only its own next step and the removal of a Machine that a user has deleted', () => {
    const agreed = agreedTo();
    expect(followNewest(agreed, uploading).action).toBe('follow');
    expect(followNewest(agreed, removalOf('cp-1')).action).toBe('stop');
    expect(followNewest(withMachine(agreed, 'cp-1', { deletion: { actor: 'ada', at: now } }), removalOf('cp-1')).action).toBe('follow');
  });

  describe('that the user has confirmed for an upgrade', () => {
    test("an upgrade must still follow its confirmed plan after a user has requested a Machine's replacement", () => {
      const begun = followed(agreedTo(), uploading);
      const replacing = replaced(begun, 'w-1');
      expect(currentOperation(replacing)?.verb).toBe('replace');
      expect(agreedOf(replacing)).toEqual(agreedOf(begun));
      expect(followNewest(replacing, [{ kind: 'UpgradeAddons', reasons: [] }])).toMatchObject({
        action: 'stop',
        reasons: [expect.stringMatching(/the approved plan has RemoveMachine .*the current plan has UpgradeAddons/)],
      });
    });

    test('a Machine that a user replaces during an upgrade counts towards the confirmed plan only if its replacement gets the new version', () => {
      const lane = 'machinedeployment/demo-md-0';
      const replacing = replaced(followed(agreedTo(), uploading), 'w-1');
      // A worker Machine replaced before the control plane's upgrade gets the old version, so both worker Machines still need upgrading.
      expect(left(followed(replacing, removalOf('w-1')), lane)).toBe(2);
      const behind = {
        ...replacing,
        machines: replacing.machines.map((each) => (each.role === 'control-plane' ? { ...each, version: 'v1.34.4' } : each)),
      };
      expect(left(followed(behind, removalOf('w-1')), lane)).toBe(1);
      const member = replaced(replacing, 'cp-1');
      expect(left(followed(member, removalOf('cp-1')), 'kubeadmcontrolplane/demo-control-plane')).toBe(2);
    });

    test.for(['cp-1', 'cp-2', 'cp-3'])('a confirmed upgrade plan runs to its end if the removal of %s is taken back twice', (postponed) => {
      let state = followed(agreedTo(), uploading);
      for (const name of ['cp-1', 'cp-2', 'cp-3']) {
        state = followed(newcomer(state, `${name}-new`), removalOf(name));
        if (name === postponed) state = removedAgain(removedAgain(state, name), name);
        state = without(state, name);
      }
      expect(followNewest(state, [{ kind: 'UpgradeAddons', reasons: [] }]).action).toBe('follow');
    });

    test("a confirmed upgrade plan allows the last worker's removal after an earlier one was taken back, but no extra one otherwise", () => {
      const upgraded = ['cp-1', 'cp-2', 'cp-3'].reduce((state, name) => without(newcomer(state, `${name}-new`), name), agreedTo());
      const begun = followed(upgraded, removalOf('w-1'));
      expect(followNewest(without(removedAgain(begun, 'w-1'), 'w-1'), removalOf('w-2')).action).toBe('follow');
      expect(followNewest(followed(begun, removalOf('w-1')), removalOf('w-2')).action).toBe('stop');
    });

    describe('after a later command', () => {
      test.each([
        ['a pool is scaled', () => scaled(underWay(), poolOwner, 5)],
        ['the control plane is scaled', () => scaled(underWay(), controlPlaneOwner, 5)],
        ['a pool is restarted', () => restarted(underWay(), poolOwner)],
        [
          'a Blocked scale is repeated',
          () => scaled(blockNewest(scaled(underWay(), poolOwner, 5), { at: 'w-1', error: 'E', message: 'm', attempts: 1 }), poolOwner, 5),
        ],
      ])('a confirmed upgrade plan still enforces its order if %s', (_what, state) => {
        expect(followNewest(state(), [{ kind: 'UpgradeAddons', reasons: [] }])).toMatchObject({
          action: 'stop',
          reasons: [expect.stringMatching(/the approved plan has RemoveMachine .*the current plan has UpgradeAddons/)],
        });
        expect(left(followed(state(), removalOf('cp-1')), 'kubeadmcontrolplane/demo-control-plane')).toBe(2);
      });

      test('after a rollout restart, a confirmed upgrade plan allows the removal of an already upgraded control plane', () => {
        const state = restarted(underWay(), controlPlaneOwner);
        expect(left(followed(state, removalOf('cp-4')), 'kubeadmcontrolplane/demo-control-plane')).toBe(3);
      });

      test("after a control plane's rollout is paused, a confirmed upgrade plan does not enforce its order on that control plane", () => {
        const paused = rolloutPaused(underWay(), controlPlaneOwner);
        const upload = { ...paused, operations: agreedTo().operations };
        expect(followNewest(upload, removalOf('cp-1')).action).toBe('follow');
        expect(followNewest({ ...underWay(), operations: agreedTo().operations }, removalOf('cp-1')).action).toBe('stop');
      });
    });

    test("a started step of a confirmed upgrade plan may be retried even after a user has requested a Machine's replacement", () => {
      const replacing = replaced(followed(agreedTo(), uploading), 'w-1');
      expect(followNewest(replacing, uploading).action).toBe('follow');
    });

    test('a confirmed upgrade plan still applies when the Blocked upgrade is resumed, but not after the upgrade has succeeded', () => {
      const state = agreedTo();
      const done = withOperations(state, { phase: 'Succeeded' });
      expect(currentOperation(replaced(done, 'w-1'))?.plan).toBeUndefined();
      expect(agreedOnResume(currentOperation(blockNewest(state, { at: 'w-1', error: 'E', message: 'm', attempts: 1 })))).toEqual(
        currentOperation(state)?.plan,
      );
      expect(agreedOnResume(currentOperation(blockNewest(state, planChanged('demo', ['x']))))).toBeUndefined();
    });
  });
});
