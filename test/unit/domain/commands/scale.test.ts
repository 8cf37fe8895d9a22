import { describe, expect, test } from 'vitest';
import { currentOperation, type ClusterState } from '../../../../domain/state/cluster-state.ts';
import { fixedAddresses } from '../../../../domain/network/allocation.ts';
import { resultOf } from '../../../../domain/commands/command.ts';
import { firstPool, acceptedCluster, clusterWith, desired, machine } from '../support/clusters.ts';
import { inPhase } from '../support/newest-operation.ts';
import { applying, scaled, scaling } from '../support/commands.ts';
import { controlPlaneOwner, poolOwner } from '../rollout/support/rolling.ts';
import { withControlPlane } from '../rollout/support/desired-changes.ts';

/** A cluster at rest with one control plane and one worker; `change` edits its specification first. */
function atRest(change: (wanted: ClusterState['desired']) => ClusterState['desired'] = (wanted) => wanted): ClusterState {
  const state = clusterWith([machine('cp-1', 'Running'), machine('w-1', 'Running')]);
  return inPhase({ ...state, desired: change(desired(1, 1)) }, 'Succeeded');
}

describe('the scale command', () => {
  test('a scale-up is refused beyond the capacity of the Pod CIDR or 1,000 Machines, and a scale-down is always allowed', () => {
    const narrow = atRest((wanted) => ({ ...wanted, network: { ...wanted.network, podCIDR: '10.0.0.0/22' } }));
    expect(resultOf(scaling(narrow, poolOwner, 2))).toBe('started');
    expect(scaling(narrow, poolOwner, 3)).toMatchObject({
      refusal: 'Invalid',
      reasons: [expect.stringContaining('holds 4 Node networks of /24, but 4 machines and one replacement need 5')],
    });
    expect(scaling(narrow, controlPlaneOwner, 3)).toMatchObject({ refusal: 'Invalid' });
    const full = { ...narrow, desired: { ...narrow.desired, network: { ...narrow.desired.network, podCIDR: '10.0.0.0/24' } } };
    expect(resultOf(scaling(full, poolOwner, 0))).toBe('started');
    expect(scaling(atRest(), poolOwner, 1000)).toMatchObject({
      refusal: 'Invalid',
      reasons: [expect.stringContaining('1001 Machines; at most 1000 are allowed')],
    });
  });

  test('a scale refuses more Machines than the machine network has addresses for, including those that maxSurge adds', () => {
    const allocation = { host: 'local', subnet: '172.30.4.0/24', ...fixedAddresses('172.30.4.0/24'), apiServerHostPort: 22_000 };
    const old = { ...atRest(), allocation };
    expect(resultOf(scaling(old, poolOwner, 242))).toBe('started');
    expect(scaling(old, poolOwner, 243)).toMatchObject({
      refusal: 'Invalid',
      reasons: [
        expect.stringContaining(
          'up to 246 Machines at a time, including those that maxSurge adds during a rollout; its machine network 172.30.4.0/24 has addresses for 245',
        ),
      ],
    });
    expect(resultOf(scaling({ ...old, allocation: { ...allocation, subnet: '172.30.8.0/21' } }, poolOwner, 254))).toBe('started');
  });

  test('a control plane with maxSurge 0 cannot be scaled below three', () => {
    const tight = atRest(withControlPlane({ replicas: 3, rollout: { maxSurge: 0 } }));
    expect(scaling(tight, controlPlaneOwner, 1)).toMatchObject({
      refusal: 'Invalid',
      reasons: [expect.stringContaining('with maxSurge 0')],
    });
    expect(resultOf(scaling(tight, controlPlaneOwner, 5))).toBe('started');
  });

  test.each(['Blocked', 'Cancelled', 'Failed'] as const)('repeating a scale command resumes its operation if that is %s', (phase) => {
    const stopped = inPhase(scaled(atRest(), poolOwner, 3), phase);
    expect(scaling(stopped, poolOwner, 3)).toMatchObject({
      answer: { result: 'resumed' },
      reasons: [`operation demo-scale-2 is ${phase}`],
    });
    const resumed = scaled(stopped, poolOwner, 3);
    expect(currentOperation(resumed)).toMatchObject({ id: 'demo-scale-3', verb: 'scale', phase: 'Running' });
    expect(resumed).toMatchObject({ desired: stopped.desired, previous: stopped.previous, revision: stopped.revision });
    expect(resultOf(scaling(inPhase(resumed, phase), poolOwner, 3))).toBe('resumed');
  });

  test('scaling a pool to its current replicas resumes the unfinished removal of one of its Machines', () => {
    const stopped = inPhase(scaled(atRest(), controlPlaneOwner, 3), 'Cancelled');
    const halfRemoved = { ...stopped, machines: [...stopped.machines, machine('w-2', 'Deleting')] };
    expect(scaling(halfRemoved, poolOwner, 1)).toMatchObject({
      answer: { result: 'resumed' },
      reasons: ['operation demo-scale-2 is Cancelled', 'the removal of Machine w-2 had begun'],
    });
  });

  test('scaling to the current replicas does not resume a cancelled operation on another control plane or MachineDeployment', () => {
    expect(resultOf(scaling(inPhase(scaled(atRest(), poolOwner, 3), 'Cancelled'), controlPlaneOwner, 1))).toBe('unchanged');
    expect(resultOf(scaling(inPhase(acceptedCluster(), 'Cancelled'), poolOwner, 1))).toBe('unchanged');
    expect(resultOf(scaling(scaled(atRest(), poolOwner, 3), poolOwner, 3))).toBe('unchanged');
  });
});

test('refuses an apply if its replicas, plus the current ones of pools for which it states none, exceed 1,000 Machines', () => {
  const roomy = atRest((wanted) => ({ ...wanted, network: { ...wanted.network, podCIDR: '10.0.0.0/13' } }));
  const state = scaled(roomy, poolOwner, 600);
  const pool = firstPool(roomy.desired);
  const machineDeployments = [
    { ...pool, replicasLeftOut: true as const },
    { ...pool, name: 'demo-md-1', replicas: 500 },
  ];
  expect(applying(state, { ...roomy.desired, machineDeployments })).toMatchObject({
    action: 'refuse',
    refusal: 'ChangeNotSupported',
    reasons: [expect.stringContaining('1101 Machines; at most 1000 are allowed')],
  });
});
