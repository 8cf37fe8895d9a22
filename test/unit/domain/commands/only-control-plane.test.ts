import { describe, expect, test } from 'vitest';
import type { DesiredCluster, DesiredEndpoint } from '../../../../api/desired-cluster.ts';
import { defined } from '../../../../api/defined.ts';
import { remediate } from '../../../../domain/commands/remediate.ts';
import { apply } from '../../../../domain/commands/apply.ts';
import { recover } from '../../../../domain/commands/recover.ts';
import { replace } from '../../../../domain/commands/replace.ts';
import { restart } from '../../../../domain/commands/restart.ts';
import { scale } from '../../../../domain/commands/scale.ts';
import { undo } from '../../../../domain/commands/undo.ts';
import { planSteps } from '../../../../domain/plan/plan-steps.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { controlPlaneOwner, madeFrom, poolOwner, rollTo, wholeCluster } from '../rollout/support/rolling.ts';
import { resultOf } from '../../../../domain/commands/command.ts';
import { now } from '../support/clusters.ts';

/** A cluster of one control plane and one worker, both on SSH hosts. Slipway has not named them, so it upgrades neither in place. */
function onHosts(endpoint?: DesiredEndpoint): ClusterState {
  const state = wholeCluster(1, 1);
  const { controlPlane, machineDeployments } = state.desired;
  const infrastructure = { ssh: {}, extraMounts: [] };
  const desired: DesiredCluster = {
    ...state.desired,
    ...defined({ endpoint }),
    controlPlane: { ...controlPlane, infrastructure },
    machineDeployments: machineDeployments.map((deployment) => ({ ...deployment, infrastructure })),
  };
  return { ...state, desired, machines: madeFrom(desired, state.machines).map((machine) => ({ ...machine, infrastructure })) };
}

const withVersion = ({ desired }: ClusterState, version: string): DesiredCluster => ({
  ...desired,
  controlPlane: { ...desired.controlPlane, version },
});
const fromPool = ({ desired }: ClusterState, pool: string): DesiredCluster => ({
  ...desired,
  machineDeployments: desired.machineDeployments.map((each) => ({ ...each, infrastructure: { ssh: { pool }, extraMounts: [] } })),
});

const actor = 'ada@laptop';
const applying = (state: ClusterState, desired: DesiredCluster) =>
  apply(state, { desired, placement: { ...state.identity, host: state.host }, actor, onFailure: 'block' }, now);

type Decide = (state: ClusterState) => { readonly action: string; readonly reasons: readonly string[] };

const recovering: Decide = (state) => {
  const backup = { id: 'b-1', createdAt: now, kubernetesVersion: 'v1.34.4', desired: state.desired, cluster: state.identity };
  return recover(state, { backup, actor }, now);
};

const replacing: Readonly<Record<string, Decide>> = {
  'an apply of another version to an adopted cluster': (state) => applying(state, withVersion(state, 'v1.34.5')),
  'an undo': (state) => undo(state, { target: { revision: 1, desired: withVersion(state, 'v1.34.5') }, actor }, now),
  'a restart': (state) => restart(state, { owner: controlPlaneOwner, actor }, now),
  'a replacement': (state) => replace(state, { machine: 'cp-1', actor }, now),
  'a repair by another Machine': (state) => remediate(state, { machine: 'cp-1', rung: 'reprovision', actor }, now),
};

describe('the only control plane, while its own address is the endpoint', () => {
  test.each(Object.entries(replacing))('refuses %s, because a new Machine would have another address', (_what, decide) => {
    const decision = decide(onHosts());
    expect(decision.action).toBe('refuse');
    expect(decision.reasons.join()).toMatch(
      /its address is the cluster's endpoint, and another Machine has another address\. .*create a new cluster with a controlPlaneEndpoint/,
    );
  });

  test.each(Object.entries(replacing))('allows %s if the cluster has a controlPlaneEndpoint', (_what, decide) => {
    expect(decide(onHosts({ host: '192.0.2.10', port: 6443 })).action).not.toBe('refuse');
  });

  test('refuses a recovery in place, which would stop it for a Machine that no worker can reach', () => {
    expect(recovering(onHosts())).toMatchObject({
      action: 'refuse',
      reasons: [expect.stringContaining('slipway recover cluster/NEW --from b-1')],
    });
    expect(recovering(onHosts({ host: '192.0.2.10', port: 6443 })).action).toBe('accept');
  });

  test.each<readonly [string, Decide]>([
    ['a restart of its machine', (state) => remediate(state, { machine: 'cp-1', rung: 'restart', actor }, now)],
    ['the replacement of a worker', (state) => replace(state, { machine: 'w-1', actor }, now)],
    ['a new pool of workers', (state) => applying(state, fromPool(state, 'rack-b'))],
    ['more workers', (state) => scale(state, { owner: poolOwner, replicas: 3, actor }, now)],
  ])('allows %s', (_what, decide) => {
    expect(decide(onHosts()).action).not.toBe('refuse');
  });

  test('a rollout does not replace an outdated control plane, and reports that it cannot', () => {
    const state = onHosts();
    const plan = planSteps(rollTo(state, withVersion(state, 'v1.34.5')));
    expect(plan).toMatchObject({ action: 'stuck', start: [], reasons: [expect.stringContaining('cannot be replaced')] });
  });
});

const toThree = (state: ClusterState) => scale(state, { owner: controlPlaneOwner, replicas: 3, actor }, now);

describe('several control planes without a controlPlaneEndpoint', () => {
  test('refuses to scale to three control planes without a controlPlaneEndpoint', () => {
    const decision = toThree(onHosts());
    expect(decision).toMatchObject({ action: 'refuse', refusal: 'Invalid' });
    expect(decision.reasons.join()).toMatch(
      /with 3 control planes the endpoint would be one machine's address, and fail with that machine\. .*a new cluster with a controlPlaneEndpoint/,
    );
    expect(resultOf(toThree(onHosts({ host: '192.0.2.10', port: 6443 })))).toBe('started');
  });

  test('refuses a manifest with three control planes and no controlPlaneEndpoint', () => {
    const state = onHosts();
    const manifest = { ...state.desired, controlPlane: { ...state.desired.controlPlane, replicas: 3 } };
    expect(applying(state, manifest)).toMatchObject({ action: 'refuse', refusal: 'ChangeNotSupported' });
  });
});
