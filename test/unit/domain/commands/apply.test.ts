import { describe, expect, test } from 'vitest';
import { newCluster, startOperation } from '../../../../domain/state/accept-command.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { isOpen, type OperationPhase, type OperationVerb } from '../../../../domain/state/operation.ts';
import { resultOf } from '../../../../domain/commands/command.ts';
import { placement, withOperations, accepted, acceptedCluster, desired, now } from '../support/clusters.ts';
import { actor, applying } from '../support/commands.ts';
import { withPools, withControlPlane } from '../rollout/support/desired-changes.ts';

function cluster(phase: OperationPhase, verb: OperationVerb = 'create'): ClusterState {
  const state = withOperations(acceptedCluster(), { phase, verb });
  return verb === 'delete' || phase === 'Undoing' ? { ...state, phase: 'Deleting' } : state;
}

type Row = readonly [OperationPhase, OperationVerb, ReturnType<typeof resultOf>];

const rows: readonly Row[] = [
  ['Running', 'create', 'attached'],
  ['Running', 'adopt', 'attached'],
  ['Blocked', 'create', 'resumed'],
  ['Blocked', 'adopt', 'resumed'],
  ['Cancelling', 'create', 'refused'],
  ['Cancelled', 'create', 'resumed'],
  ['Undoing', 'create', 'refused'],
  ['Undone', 'create', 'refused'],
  ['Failed', 'create', 'resumed'],
  ['Succeeded', 'create', 'unchanged'],
  ['Succeeded', 'adopt', 'unchanged'],
  ['Running', 'delete', 'refused'],
  ['Blocked', 'delete', 'refused'],
  ['Succeeded', 'delete', 'refused'],
];

describe('applying a manifest', () => {
  test('applying a manifest with a new cluster name starts a create', () => {
    expect(applying(undefined, desired())).toMatchObject({
      answer: { operationId: 'demo-create-1', result: 'started' },
      reasons: ['no such cluster exists'],
    });
  });

  test.each(rows)('applying the same manifest while the operation is %s (%s) gives the answer "%s"', (phase, verb, outcome) => {
    const decision = applying(cluster(phase, verb), desired());
    expect(resultOf(decision)).toBe(outcome);
    expect(decision.reasons.join('')).not.toBe('');
    expect(decision).toMatchObject(outcome === 'refused' ? { refusal: 'Conflict' } : {});
  });

  test('refuses changes that no existing cluster can take, and lists each field with old and new value', () => {
    const other = desired(3, 2);
    const changed = { ...other, network: { ...other.network, podCIDR: '10.99.0.0/16', serviceDomain: 'other.local' } };
    const decision = applying(cluster('Succeeded'), changed);
    expect(decision).toMatchObject({ action: 'refuse', refusal: 'ChangeNotSupported' });
    expect(decision.reasons.join('\n')).toMatch(/serviceDomain cannot be changed once the cluster exists/);
    expect(decision.reasons.join('\n')).toMatch(/cannot be changed once the cluster exists \(from "[0-9./]+" to "10\.99\.0\.0\/16"\)/);
    expect(decision.reasons.join('\n')).not.toContain('replicas');
  });

  test('a new Kubernetes version starts an operation that replaces Machines', () => {
    const manifest = withControlPlane({ version: 'v1.34.5' })(desired(3, 2));
    expect(resultOf(applying(cluster('Succeeded'), manifest))).toBe('started');
  });

  test.each<Row>([
    ['Succeeded', 'create', 'started'],
    ['Succeeded', 'adopt', 'started'],
    ['Running', 'create', 'refused'],
    ['Running', 'adopt', 'refused'],
    ['Cancelling', 'scale', 'refused'],
    ['Undoing', 'create', 'refused'],
    ['Running', 'scale', 'started'],
    ['Running', 'apply', 'started'],
    ['Blocked', 'scale', 'started'],
    ['Blocked', 'create', 'started'],
    ['Cancelled', 'create', 'started'],
    ['Running', 'delete', 'refused'],
  ])('applying other replicas while the operation is %s (%s) gives the answer "%s"', (phase, verb, outcome) => {
    expect(resultOf(applying(cluster(phase, verb), desired(3, 2)))).toBe(outcome);
  });

  test('refuses to apply another manifest to a cluster that is being deleted', () => {
    expect(applying(cluster('Running', 'delete'), desired(3, 2))).toMatchObject({ refusal: 'Conflict' });
  });
});

describe('fields that a command has changed since the last apply', () => {
  const override = { field: 'MachineDeployment/demo-md-0.spec.replicas', actor: 'bob@desk', operation: 'demo-scale-2', at: now };
  const scaled: ClusterState = { ...cluster('Succeeded', 'scale'), desired: desired(1, 5), overrides: [override] };

  test('an apply refuses to overwrite a value that a command has set, unless --force is given', () => {
    const decision = applying(scaled, desired(1, 2));
    expect(decision).toMatchObject({ action: 'refuse', refusal: 'Conflict' });
    expect(decision.reasons).toEqual([
      'MachineDeployment/demo-md-0.spec.replicas: 5 → 2: bob@desk set 5 since the last apply (demo-scale-2); --force overrides that',
    ]);
    expect(accepted(applying(scaled, desired(1, 2), { force: true }))).not.toHaveProperty('overrides');
  });

  test('an apply keeps replicas that a command has set if the manifest leaves replicas out', () => {
    const silent = withPools({ replicasLeftOut: true })(desired(3, 1));
    expect(applying(scaled, silent)).toMatchObject({
      state: { desired: { machineDeployments: [{ replicas: 5 }] }, overrides: [override] },
      reasons: ['KubeadmControlPlane/demo-control-plane.spec.replicas: 1 → 3'],
    });
  });

  test('a manifest with the same value as the command takes over ownership of the field', () => {
    const same = applying(scaled, desired(1, 5));
    expect(resultOf(same)).toBe('unchanged');
    expect(accepted(same)).not.toHaveProperty('overrides');
    expect(accepted(applying(scaled, desired(3, 5)))).not.toHaveProperty('overrides');
  });
});

function start(state: ClusterState): ClusterState {
  return startOperation(state, { verb: 'create', actor: 'ada@laptop', onFailure: 'block', now });
}

describe('starting an operation', () => {
  test('a new operation supersedes the open one, and leaves an ended one as it is', () => {
    const [first, second] = start(cluster('Blocked')).operations;
    expect(first).toMatchObject({ phase: 'Superseded', endedAt: now });
    expect(second).toMatchObject({ id: 'demo-create-2', phase: 'Running' });
    expect(start(cluster('Failed')).operations[0]?.phase).toBe('Failed');
  });

  test('the cluster keeps its last twenty operations, and no operation ID is used twice', () => {
    let state = newCluster({ placement, desired: desired(), now });
    const ids = new Set<string>();
    for (let count = 1; count <= 30; count += 1) {
      state = start(state);
      ids.add(state.operations.at(-1)?.id ?? '');
    }
    expect(ids.size).toBe(30);
    expect(state.operations).toHaveLength(20);
    expect(state.operations.at(-1)?.id).toBe('demo-create-30');
    expect(state.operations.filter(isOpen)).toHaveLength(1);
  });

  test('an operation stores the reason that its command gave', () => {
    const state = startOperation(cluster('Succeeded'), { verb: 'delete', actor, reason: 'no longer needed', onFailure: 'block', now });
    expect(state.operations.at(-1)).toMatchObject({ verb: 'delete', reason: 'no longer needed', actor: 'ada@laptop' });
    expect(state.phase).toBe('Deleting');
  });
});

test('newCluster returns a cluster that is Provisioning on its host, without Machines, steps or operations', () => {
  expect(newCluster({ placement: { ...placement, host: 'rack-2' }, desired: desired(), now })).toMatchObject({
    identity: { installation: 'inst-1', name: 'demo', uid: 'uid-demo' },
    host: 'rack-2',
    phase: 'Provisioning',
    revision: 1,
    version: 1,
    machines: [],
    steps: [],
    operations: [],
  });
});
