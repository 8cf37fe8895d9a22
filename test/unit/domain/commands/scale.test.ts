import { describe, expect, test } from 'vitest';
import { currentOperation, type ClusterState } from '../../../../domain/state/cluster-state.ts';
import { apply } from '../../../../domain/commands/apply.ts';
import { replace } from '../../../../domain/commands/replace.ts';
import { scale } from '../../../../domain/commands/scale.ts';
import type { OperationPhase } from '../../../../domain/state/operation.ts';
import { fixedAddresses } from '../../../../domain/network/allocation.ts';
import { resultOf } from '../../../../domain/commands/command.ts';
import { accepted, acceptedCluster, clusterWith, desired, machine, now } from '../support/clusters.ts';

const controlPlane = { role: 'control-plane', name: 'demo-control-plane' } as const;
const workers = { role: 'worker', name: 'demo-md-0' } as const;

/** A cluster at rest with one control plane and one worker; `change` edits its specification first. */
function atRest(change: (wanted: ClusterState['desired']) => ClusterState['desired'] = (wanted) => wanted): ClusterState {
  const state = clusterWith([machine('cp-1', 'Running'), machine('w-1', 'Running')]);
  return ended({ ...state, desired: change(desired(1, 1)) }, 'Succeeded');
}

function ended(state: ClusterState, phase: OperationPhase): ClusterState {
  return {
    ...state,
    operations: state.operations.map((operation, index) => (index === state.operations.length - 1 ? { ...operation, phase } : operation)),
  };
}

const scaling = (state: ClusterState, owner: typeof workers | typeof controlPlane, replicas: number) =>
  scale(state, { owner, replicas, actor: 'ada@laptop' }, now);
const scaled = (...of: Parameters<typeof scaling>): ClusterState => accepted(scaling(...of));
const replacing = (state: ClusterState, name: string) => replace(state, { machine: name, actor: 'ada@laptop' }, now);

describe('the scale command', () => {
  test('refuses more replicas than a manifest could ask for, and always allows fewer', () => {
    const narrow = atRest((wanted) => ({ ...wanted, network: { ...wanted.network, podCIDR: '10.0.0.0/22' } }));
    expect(resultOf(scaling(narrow, workers, 2))).toBe('started');
    expect(scaling(narrow, workers, 3)).toMatchObject({
      refusal: 'Invalid',
      reasons: [expect.stringContaining('holds 4 Node networks of /24, but 4 machines and one replacement need 5')],
    });
    expect(scaling(narrow, controlPlane, 3)).toMatchObject({ refusal: 'Invalid' });
    const full = { ...narrow, desired: { ...narrow.desired, network: { ...narrow.desired.network, podCIDR: '10.0.0.0/24' } } };
    expect(resultOf(scaling(full, workers, 0))).toBe('started');
    expect(scaling(atRest(), workers, 1000)).toMatchObject({
      refusal: 'Invalid',
      reasons: [expect.stringContaining('1001 Machines; 1000 are the most')],
    });
  });

  test('refuses more Machines than the machine network has addresses for, counting a successor for each', () => {
    const allocation = { host: 'local', subnet: '172.30.4.0/24', ...fixedAddresses('172.30.4.0/24'), apiServerHostPort: 22_000 };
    const old = { ...atRest(), allocation };
    expect(resultOf(scaling(old, workers, 242))).toBe('started');
    expect(scaling(old, workers, 243)).toMatchObject({
      refusal: 'Invalid',
      reasons: [
        expect.stringContaining(
          'up to 246 Machines at a time, with those that maxSurge adds while others are replaced; its machine network 172.30.4.0/24 has addresses for 245',
        ),
      ],
    });
    expect(resultOf(scaling({ ...old, allocation: { ...allocation, subnet: '172.30.8.0/21' } }, workers, 254))).toBe('started');
  });

  test('a control plane with maxSurge 0 cannot be scaled below three', () => {
    const tight = atRest((wanted) => ({ ...wanted, controlPlane: { ...wanted.controlPlane, replicas: 3, rollout: { maxSurge: 0 } } }));
    expect(scaling(tight, controlPlane, 1)).toMatchObject({
      refusal: 'Invalid',
      reasons: [expect.stringContaining('with maxSurge 0')],
    });
    expect(resultOf(scaling(tight, controlPlane, 5))).toBe('started');
  });

  test.each(['Blocked', 'Cancelled', 'Failed'] as const)('scaling to the same replicas resumes an operation that was %s', (phase) => {
    const stopped = ended(scaled(atRest(), workers, 3), phase);
    expect(scaling(stopped, workers, 3)).toMatchObject({
      answer: { result: 'resumed' },
      reasons: [`operation demo-scale-2 is ${phase}`],
    });
    const resumed = scaled(stopped, workers, 3);
    expect(currentOperation(resumed)).toMatchObject({ id: 'demo-scale-3', verb: 'scale', phase: 'Running' });
    expect(resumed).toMatchObject({ desired: stopped.desired, previous: stopped.previous, revision: stopped.revision });
    expect(resultOf(scaling(ended(resumed, phase), workers, 3))).toBe('resumed');
  });

  test('scaling to the same replicas resumes a removal that an older operation had begun', () => {
    const stopped = ended(scaled(atRest(), controlPlane, 3), 'Cancelled');
    const halfRemoved = { ...stopped, machines: [...stopped.machines, machine('w-2', 'Deleting')] };
    expect(scaling(halfRemoved, workers, 1)).toMatchObject({
      answer: { result: 'resumed' },
      reasons: ['operation demo-scale-2 is Cancelled', 'the removal of Machine w-2 had begun'],
    });
  });

  test('scaling to the same replicas resumes no stopped operation of another control plane or MachineDeployment', () => {
    expect(resultOf(scaling(ended(scaled(atRest(), workers, 3), 'Cancelled'), controlPlane, 1))).toBe('unchanged');
    expect(resultOf(scaling(ended(acceptedCluster(), 'Cancelled'), workers, 1))).toBe('unchanged');
    expect(resultOf(scaling(scaled(atRest(), workers, 3), workers, 3))).toBe('unchanged');
  });
});

test('refuses an apply if its replicas, plus the current ones of pools for which it states none, exceed 1,000 Machines', () => {
  const roomy = atRest((wanted) => ({ ...wanted, network: { ...wanted.network, podCIDR: '10.0.0.0/13' } }));
  const state = scaled(roomy, workers, 600);
  const manifest = { ...desired(1, 1), network: roomy.desired.network };
  const [first] = manifest.machineDeployments;
  if (first === undefined) throw new Error('no workers');
  const { replicas: _replicas, ...template } = first;
  const more = {
    ...manifest,
    machineDeployments: [
      { ...template, replicas: 1, replicasLeftOut: true as const },
      { ...template, name: 'demo-md-1', replicas: 500 },
    ],
  };
  const placement = { ...state.identity, host: state.host };
  expect(apply(state, { desired: more, placement, actor: 'ada@laptop', onFailure: 'block' }, now)).toMatchObject({
    action: 'refuse',
    refusal: 'ChangeNotSupported',
    reasons: [expect.stringContaining('1101 Machines; 1000 are the most')],
  });
});

test('aborting a replacement restores the specification from before an earlier change that is still Blocked', () => {
  const changed = ended(scaled(atRest(), workers, 3), 'Blocked');
  expect(accepted(replacing(changed, 'w-1')).previous).toEqual(atRest().desired);
  expect(accepted(replacing(ended(changed, 'Succeeded'), 'w-1')).previous).toEqual(changed.desired);
});

test('a Machine can be replaced again after its replacement was cancelled', () => {
  const leaving = accepted(replacing(atRest(), 'w-1'));
  expect(resultOf(replacing(leaving, 'w-1'))).toBe('attached');
  expect(resultOf(replacing(ended(leaving, 'Blocked'), 'w-1'))).toBe('attached');
  expect(resultOf(replacing(ended(leaving, 'Cancelled'), 'w-1'))).toBe('started');
});
