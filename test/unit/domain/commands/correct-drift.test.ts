import { describe, expect, test } from 'vitest';
import { correctDrift } from '../../../../domain/commands/correct-drift.ts';
import { beginRemediations } from '../../../../domain/commands/remediate.ts';
import { planSteps } from '../../../../domain/plan/plan-steps.ts';
import { publishedBefore } from '../../../../domain/rollout/published.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import type { ControlPlaneHealth, Drift } from '../../../../domain/state/control-plane-health.ts';
import { now, withMachine, withOperations, without } from '../support/clusters.ts';
import { poolOwner, wholeCluster } from '../rollout/support/rolling.ts';
import { starts } from '../support/steps.ts';
import { scaled } from '../support/commands.ts';

const atRest = wholeCluster(3, 2);
const gone = (name: string, state: 'absent' | 'stopped' = 'absent'): ControlPlaneHealth => ({ lost: [{ name, state, since: now }] });
const drifted = (part: Drift['part']): ControlPlaneHealth => ({ lost: [], drift: [{ part, reason: `${part}: by hand` }] });
const react = (state: ClusterState, at: number) => correctDrift(beginRemediations(state, at), at);
const begun = (state: ClusterState) => react(state, now + 1).operations.slice(state.operations.length);
const steps = (state: ClusterState) => starts(react(state, now + 1));

describe('repairs of what was removed or changed outside of Slipway', () => {
  test.each<readonly [string, ControlPlaneHealth, string, readonly string[]]>([
    ['a removed worker is replaced', gone('w-1'), 'replace', ['RemoveMachine w-1']],
    [
      'a worker whose Node was deleted is replaced, because its kubelet does not register again',
      { lost: [], nodes: [{ machine: 'w-2', signal: 'NodeGone', message: 'the Node of Machine w-2', since: now }] },
      'replace',
      ['RemoveMachine w-2'],
    ],
    ['the load balancer or one of its backends is restored', drifted('endpoint'), 'repair', ['EnsureInfrastructure']],
    ['the Pod network add-on is restored', drifted('network add-on'), 'repair', ['InstallAddons']],
    ["a tenant's quota is restored", drifted('kept objects'), 'repair', ['InstallAddons']],
    ["kubeadm's configuration for joins is restored", drifted('kubeadm configuration'), 'repair', ['UploadConfig']],
    ['a Machine that was switched off is started', gone('w-1', 'stopped'), 'repair', ['RestartMachine w-1']],
    ['labels or taints of Nodes are restored', drifted('nodes'), 'repair', ['UpdateNodes']],
  ])('after a change outside of Slipway, %s', (_what, health, verb, expected) => {
    const state = { ...atRest, health };
    expect(begun(state)).toMatchObject([{ verb, actor: 'slipway', phase: 'Running' }]);
    expect(steps(state)).toEqual(expected);
    expect(react(react(state, now + 1), now + 2).operations).toHaveLength(state.operations.length + 1);
  });

  test("Slipway begins a repair if node-problem-detector's setup differs from the manifest and no operation has changed it", () => {
    const desired = { ...atRest.desired, remediation: { problemDetector: { monitors: [] } } };
    const state = { ...atRest, published: publishedBefore(atRest), desired };
    expect(begun(state)).toMatchObject([{ verb: 'repair', changes: ["node-problem-detector's setup differs from the manifest"] }]);
    expect(steps(state)).toEqual(['ConfigureDetector']);
    expect(begun({ ...state, desired: atRest.desired })).toEqual([]);
  });

  test('a control-plane Machine that is gone is replaced', () => {
    const state = { ...atRest, health: gone('cp-1') };
    expect(begun(state)).toMatchObject([{ verb: 'replace', scope: [{ role: 'control-plane', machine: 'cp-1' }] }]);
  });

  test.each<readonly [string, Partial<ClusterState>]>([
    ['a cluster that is paused', { health: gone('w-1'), paused: { actor: 'ada', at: now } }],
    [
      'a cluster that has lost its etcd majority',
      { health: { ...gone('cp-1'), quorumLost: { message: 'two of three are gone', since: now } } },
    ],
    ['a cluster that is still being created', { health: gone('w-1'), phase: 'Provisioning' }],
  ])('Slipway begins no drift repair for %s', (_what, facts) => {
    expect(begun({ ...atRest, ...facts })).toEqual([]);
  });

  test('a drift repair waits for an operation on the control plane, but not for one on a worker pool', () => {
    const endpointGone = { ...atRest, health: drifted('endpoint') };
    const growing = scaled(endpointGone, poolOwner, 3);
    expect(begun(growing)).toMatchObject([{ verb: 'repair' }]);
    const plan = planSteps(react(growing, now + 1));
    expect([...plan.operations.values()].map(({ action }) => action)).toEqual(['wait', 'start']);
    const upgrading = { ...growing, operations: growing.operations.map(({ scope: _scope, ...operation }) => operation) };
    expect(begun(upgrading)).toEqual([]);
  });
});

test.for([
  ['is half made', withMachine(atRest, 'w-1', { phase: 'Bootstrapping', deletion: { actor: 'slipway', at: now } })],
  ['is missing', without(atRest, 'w-1')],
] as const)('a Machine that %s after an adoption gets an operation once the cluster is resumed', ([, found]) => {
  const state = withOperations(found, { verb: 'adopt' });
  expect(begun({ ...state, paused: { actor: 'ada', at: now } })).toEqual([]);
  expect(begun(state)).toMatchObject([{ verb: 'scale', actor: 'slipway', scope: [poolOwner] }]);
  expect(begun(react(state, now + 1))).toEqual([]);
});
