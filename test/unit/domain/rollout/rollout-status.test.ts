import { describe, expect, test } from 'vitest';
import { clusterConditions } from '../../../../domain/status/cluster-conditions.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { unknownObservation, type ClusterObservation } from '../../../../domain/state/observation.ts';
import { rolloutStatus, type OwnerRollout } from '../../../../domain/status/rollout-status.ts';
import { recordHoldUps } from '../../../../domain/plan/hold-ups.ts';
import { planSteps } from '../../../../domain/plan/plan-steps.ts';
import { healthyFacts } from '../../../healthy-facts.ts';
import { withOperations, withMachine, machine, now } from '../support/clusters.ts';
import { asking, controlPlaneOwner, madeFrom, poolOwner, rollTo, wholeCluster, withVersion } from './support/rolling.ts';
import { withNode } from '../support/steps.ts';
import { image, withPools } from './support/desired-changes.ts';
import { rolloutPaused } from '../support/commands.ts';

const older = wholeCluster(3, 2, 'v1.33.13');
const newer = withVersion(older.desired, 'v1.34.4');
const nodesOf = (state: ClusterState, notReady: readonly string[] = []) => {
  const { nodes } = notReady.reduce((facts, name) => withNode(facts, name, { ready: 'False' }), healthyFacts(state.machines));
  return { ...nodes, at: now };
};
const ownerOf = (state: ClusterState, name: string, notReady: readonly string[] = []): OwnerRollout => {
  const found = rolloutStatus(state, nodesOf(state, notReady)).owners.find((owner) => owner.name === name);
  if (found === undefined) throw new Error(`no owner ${name}`);
  return found;
};

describe('the status of a rollout', () => {
  test('a rollout is complete when every Machine has the current template and is available', () => {
    const whole = { version: 'v1.33.13', outdated: 0, complete: true, waitsFor: [] };
    expect(rolloutStatus(older, nodesOf(older))).toEqual({
      complete: true,
      waitsFor: [],
      owners: [
        { ...whole, kind: 'KubeadmControlPlane', name: 'demo-control-plane', replicas: 3, updated: 3, ready: 3, available: 3 },
        { ...whole, kind: 'MachineDeployment', name: 'demo-md-0', replicas: 2, updated: 2, ready: 2, available: 2 },
      ],
    });
  });

  test.each([
    ['a Node is not Ready', older, ['w-2'], ['w-2: its Node is not available']],
    ['a Machine is being removed', withMachine(older, 'w-2', { phase: 'Deleting' }), [], ['w-2 is Deleting']],
    [
      'a surplus Machine is still joining',
      { ...older, machines: [...older.machines, ...madeFrom(older.desired, [machine('w-3', 'Bootstrapping')])] },
      [],
      ['w-3 is Bootstrapping'],
    ],
  ])('a rollout is not complete while %s', (_what, state, notReady, waitsFor) => {
    expect(ownerOf(state, 'demo-md-0', notReady)).toMatchObject({ complete: false, waitsFor });
    expect(rolloutStatus(state, nodesOf(state, notReady)).complete).toBe(false);
  });

  test('Nodes that could not be observed do not count as Ready', () => {
    const { owners, complete } = rolloutStatus(older, { known: false, reason: 'no answer', at: now });
    expect(complete).toBe(false);
    expect(owners[0]).not.toHaveProperty('ready');
    expect(owners[0]).toMatchObject({ complete: false, waitsFor: ['could not check which Nodes are Ready: no answer'] });
  });

  test("a pool's rollout status says what it waits for: first the control plane, then its own first new Machine", () => {
    const rolling = rollTo(older, newer);
    expect(ownerOf(rolling, 'demo-md-0')).toMatchObject({
      updated: 0,
      outdated: 2,
      waitsFor: ['control plane demo-control-plane is rolled out first'],
    });
    const desired = withPools({ minReadySeconds: 60, ...image('other:1') })(older.desired);
    const state = rollTo(older, desired);
    const canary = { ...state, machines: [...state.machines, ...madeFrom(desired, [machine('w-3', 'Running')])] };
    expect(ownerOf(canary, 'demo-md-0', ['w-3'])).toMatchObject({ canary: 'w-3', updated: 1, outdated: 2, ready: 2, available: 2 });
    expect(ownerOf(canary, 'demo-md-0')).not.toHaveProperty('canary');
  });

  test("a rollout's status lists what it waits for: a configuration upload, a Blocked operation, or a pause of the cluster", () => {
    const published = { ...older, published: { config: 'before', addons: 'before', nodes: 'before' } };
    expect(rolloutStatus(published, nodesOf(published))).toMatchObject({
      complete: false,
      waitsFor: [
        expect.stringContaining("kubeadm's configuration"),
        expect.stringContaining('CoreDNS'),
        expect.stringContaining('labels and taints'),
      ],
    });
    const blocked = withOperations(older, { phase: 'Blocked' });
    expect(rolloutStatus(blocked, nodesOf(blocked)).waitsFor).toEqual(['operation demo-create-1 is Blocked']);
    const paused = { ...older, paused: { actor: 'ada', at: now, reason: 'maintenance' } };
    expect(rolloutStatus(paused, nodesOf(paused)).waitsFor).toEqual(['cluster demo is paused by ada: maintenance']);
  });
});

const held = (state: ClusterState): ClusterState => recordHoldUps(state, planSteps(state, healthyFacts(state.machines)), now);
const observe = (state: ClusterState): ClusterObservation => ({ ...unknownObservation('not asked', now), nodes: nodesOf(state) });
const conditionsOf = (state: ClusterState, owner: 'controlPlane' | 'pool') => {
  const { controlPlane, machineDeployments } = clusterConditions(state, observe(state));
  const found = owner === 'controlPlane' ? controlPlane : machineDeployments[0];
  return found?.conditions.filter(({ type }) => type.startsWith('Roll')).map(({ type, status, reason }) => `${type} ${status} ${reason}`);
};

describe('the conditions of a rollout', () => {
  const rolling = rollTo(older, newer);

  test.each([
    ['are absent if no Machine is outdated', older, 'controlPlane', []],
    ['are RollingOut=True while Machines are being replaced', rolling, 'controlPlane', ['RollingOut True RollingOut']],
    [
      'are RollingOut=True and RolloutPaused=True if a user has paused it',
      rolloutPaused(rolling, controlPlaneOwner),
      'controlPlane',
      ['RollingOut True RolloutPaused', 'RolloutPaused True Paused'],
    ],
    [
      'are only RolloutPaused=True if it is paused while no Machine is outdated',
      rolloutPaused(older, poolOwner),
      'pool',
      ['RolloutPaused True Paused'],
    ],
    [
      'are RollingOut=True with the reason WaitingForApproval at an approval gate',
      held(rollTo(asking(older, 'control-plane'), asking(rolling, 'control-plane').desired)),
      'controlPlane',
      ['RollingOut True WaitingForApproval'],
    ],
    [
      'are RollingOut=True with the reason HeldUp while a preflight check fails',
      { ...rolling, holdUps: [{ subject: 'demo-control-plane', reasons: ['EtcdMemberHealthy: cp-1'], since: now }] },
      'controlPlane',
      ['RollingOut True HeldUp'],
    ],
  ] as const)("a rollout's conditions %s", (_what, state, owner, expected) => {
    expect(conditionsOf(state, owner)).toEqual(expected);
  });

  test('a paused rollout does not change whether its control plane or pool is Available', () => {
    const paused = rolloutPaused(rolling, controlPlaneOwner);
    expect(clusterConditions(paused, observe(paused)).controlPlane.conditions[0]).toEqual(
      clusterConditions(older, observe(older)).controlPlane.conditions[0],
    );
  });
});
