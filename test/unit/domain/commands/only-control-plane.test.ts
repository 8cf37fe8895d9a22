import { describe, expect, test } from 'vitest';
import type { DesiredCluster, DesiredEndpoint } from '../../../../api/desired-cluster.ts';
import { defined } from '../../../../api/defined.ts';
import { remediate } from '../../../../domain/commands/remediate.ts';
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
import { mapOwners } from '../../../../domain/state/owner.ts';
import { withPools, withControlPlane } from '../rollout/support/desired-changes.ts';
import { applying, actor } from '../support/commands.ts';

/** Returns a cluster of one control plane and one worker on SSH hosts. Slipway did not name them, so it cannot upgrade them in place. */
function onHosts(endpoint?: DesiredEndpoint): ClusterState {
  const state = wholeCluster(1, 1);
  const infrastructure = { ssh: {}, extraMounts: [] };
  const desired = mapOwners({ ...state.desired, ...defined({ endpoint }) }, (wanted) => ({ ...wanted, infrastructure }));
  return { ...state, desired, machines: madeFrom(desired, state.machines).map((machine) => ({ ...machine, infrastructure })) };
}

const patched = ({ desired }: ClusterState): DesiredCluster => withControlPlane({ version: 'v1.34.5' })(desired);
const fromPool = ({ desired }: ClusterState, pool: string) => withPools({ infrastructure: { ssh: { pool }, extraMounts: [] } })(desired);

type Decide = (state: ClusterState) => { readonly action: string; readonly reasons: readonly string[] };

const recovering: Decide = (state) => {
  const backup = { id: 'b-1', createdAt: now, kubernetesVersion: 'v1.34.4', desired: state.desired, cluster: state.identity };
  return recover(state, { backup, actor }, now);
};

const replacing: Readonly<Record<string, Decide>> = {
  'an apply of another version to an adopted cluster': (state) => applying(state, patched(state)),
  'an undo to another version': (state) => undo(state, { target: { revision: 1, desired: patched(state) }, actor }, now),
  'a rollout restart of the control plane': (state) => restart(state, { owner: controlPlaneOwner, actor }, now),
  'the replacement of that Machine': (state) => replace(state, { machine: 'cp-1', actor }, now),
  'a remediation that reprovisions that Machine': (state) => remediate(state, { machine: 'cp-1', rung: 'reprovision', actor }, now),
};

describe('a cluster whose API endpoint is the address of its only control-plane Machine', () => {
  test.each(Object.entries(replacing))('an SSH cluster without an endpoint refuses %s, to keep its API address', (_what, decide) => {
    const decision = decide(onHosts());
    expect(decision.action).toBe('refuse');
    expect(decision.reasons.join()).toMatch(
      /its address is the cluster's endpoint, and another Machine has another address\. .*create a new cluster with a controlPlaneEndpoint/,
    );
  });

  test.each(Object.entries(replacing))('an SSH cluster with one control plane allows %s if it has an endpoint', (_what, decide) => {
    expect(decide(onHosts({ host: '192.0.2.10', port: 6443 })).action).not.toBe('refuse');
  });

  test('an SSH cluster without an endpoint refuses a recovery, because workers could not reach the new control plane', () => {
    expect(recovering(onHosts())).toMatchObject({
      action: 'refuse',
      reasons: [expect.stringContaining('slipway recover cluster/NEW --from b-1')],
    });
    expect(recovering(onHosts({ host: '192.0.2.10', port: 6443 })).action).toBe('accept');
  });

  test.each<readonly [string, Decide]>([
    ['a reboot of that Machine', (state) => remediate(state, { machine: 'cp-1', rung: 'restart', actor }, now)],
    ['the replacement of a worker', (state) => replace(state, { machine: 'w-1', actor }, now)],
    ['a new pool of workers', (state) => applying(state, fromPool(state, 'rack-b'))],
    ['more workers', (state) => scale(state, { owner: poolOwner, replicas: 3, actor }, now)],
  ])('an SSH cluster without an endpoint allows %s', (_what, decide) => {
    expect(decide(onHosts()).action).not.toBe('refuse');
  });

  test('in an SSH cluster without an endpoint, a rollout does not replace the control plane, and reports that it cannot', () => {
    const state = onHosts();
    const plan = planSteps(rollTo(state, patched(state)));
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
