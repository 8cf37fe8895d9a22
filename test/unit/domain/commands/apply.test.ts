import { describe, expect, test } from 'vitest';
import { startOperation } from '../../../../domain/state/accept-command.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { newCluster } from '../../../../domain/state/new-cluster.ts';
import type { OperationVerb } from '../../../../domain/state/operation-kinds.ts';
import { isOpen, type OperationPhase } from '../../../../domain/state/operation.ts';
import { resultOf } from '../../../../domain/commands/command.ts';
import { placement, withOperations, accepted, acceptedCluster, desired, machine, now } from '../support/clusters.ts';
import { actor, applying } from '../support/commands.ts';
import { withPools, withControlPlane } from '../rollout/support/desired-changes.ts';
import { rollTo, wholeCluster, withVersion } from '../rollout/support/rolling.ts';

function cluster(phase: OperationPhase, verb: OperationVerb = 'create'): ClusterState {
  const state = withOperations(acceptedCluster(), { phase, verb });
  return verb === 'delete' || phase === 'Undoing' ? { ...state, phase: 'Deleting' } : state;
}

type Row = readonly [verb: OperationVerb, phase: OperationPhase, effect: string, outcome: ReturnType<typeof resultOf>];

const rows: readonly Row[] = [
  ['create', 'Running', 'follows that operation and starts no new one', 'attached'],
  ['adopt', 'Running', 'follows that operation and starts no new one', 'attached'],
  ['create', 'Blocked', 'resumes that operation', 'resumed'],
  ['adopt', 'Blocked', 'resumes that operation', 'resumed'],
  ['create', 'Cancelling', 'is refused', 'refused'],
  ['create', 'Cancelled', 'resumes that operation', 'resumed'],
  ['create', 'Undoing', 'is refused', 'refused'],
  ['create', 'Undone', 'is refused', 'refused'],
  ['create', 'Failed', 'resumes that operation', 'resumed'],
  ['create', 'Succeeded', 'changes nothing', 'unchanged'],
  ['adopt', 'Succeeded', 'changes nothing', 'unchanged'],
  ['delete', 'Running', 'is refused', 'refused'],
  ['delete', 'Blocked', 'is refused', 'refused'],
  ['delete', 'Succeeded', 'is refused', 'refused'],
];

describe('applying a manifest', () => {
  test('applying a manifest with a new cluster name starts a create', () => {
    expect(applying(undefined, desired())).toMatchObject({
      answer: { operationId: 'demo-create-1', result: 'started' },
      reasons: ['no such cluster exists'],
    });
  });

  test.each(rows)('while the last operation (%s) is %s, applying the same manifest again %s', (verb, phase, _effect, outcome) => {
    const decision = applying(cluster(phase, verb), desired());
    expect(resultOf(decision)).toBe(outcome);
    expect(decision.reasons.join('')).not.toBe('');
    expect(decision).toMatchObject(outcome === 'refused' ? { refusal: 'Conflict' } : {});
  });

  test('refuses a change of immutable fields, such as the Pod CIDR, and lists each with its old and new value', () => {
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
    ['create', 'Succeeded', 'starts a new operation', 'started'],
    ['adopt', 'Succeeded', 'starts a new operation', 'started'],
    ['create', 'Running', 'is refused', 'refused'],
    ['adopt', 'Running', 'is refused', 'refused'],
    ['scale', 'Cancelling', 'is refused', 'refused'],
    ['create', 'Undoing', 'is refused', 'refused'],
    ['scale', 'Running', 'starts a new operation', 'started'],
    ['apply', 'Running', 'starts a new operation', 'started'],
    ['scale', 'Blocked', 'starts a new operation', 'started'],
    ['create', 'Blocked', 'starts a new operation', 'started'],
    ['create', 'Cancelled', 'starts a new operation', 'started'],
    ['delete', 'Running', 'is refused', 'refused'],
  ])('while the last operation (%s) is %s, applying a manifest with changed replicas %s', (verb, phase, _effect, outcome) => {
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
      'MachineDeployment/demo-md-0.spec.replicas: 5 → 2: bob@desk set 5 since the last apply (demo-scale-2). Write that into the manifest to keep it; --force overrides it',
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

  test("applying a manifest with the same replicas that a scale command has set clears the command's override", () => {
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
  test('a new operation supersedes a Blocked operation, and leaves a Failed one as it is', () => {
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

test.for([
  ['Provisioning', 'accept'],
  ['Running', 'refuse'],
] as const)('the old version is applied again while the first new control plane is %s: %s', ([phase, action]) => {
  const before = wholeCluster();
  const upgrading = rollTo(before, withVersion(before.desired, 'v1.35.0'));
  const machines = [...upgrading.machines, machine('cp-4', phase, { version: 'v1.35.0' })];
  expect(applying(withOperations({ ...upgrading, machines }, { verb: 'apply', phase: 'Blocked' }), before.desired).action).toBe(action);
});
