import { expect, test } from 'vitest';
import { resume } from '../../../../domain/commands/resume.ts';
import { endpointOf, atEndpoint, endpointsToClose } from '../../../../domain/rollout/endpoint-move.ts';
import { accepted } from '../support/clusters.ts';
import { actor, applying } from '../support/commands.ts';
import { end, from, later, onHosts, pass, planOf, untilStep } from './support/on-hosts.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import type { DesiredEndpoint } from '../../../../api/desired-cluster.ts';
import type { NamedEndpoint } from '../../../../domain/network/cluster-network.ts';
import { defined } from '../../../../api/defined.ts';
import { restoredSpecification } from '../../../../domain/recovery/restorable.ts';

const virtual = { host: '192.0.2.100', port: 6443, onControlPlanes: { virtualRouterID: 100 } };
const balanced = { host: '192.0.2.100', port: 6443, loadBalancer: { hosts: ['lb-1'], virtualRouterID: 100 } };

function clusterAt(endpoint?: NamedEndpoint, controlPlanes = 1): ClusterState {
  const state = onHosts({ lone: true, controlPlanes });
  const place = endpoint ?? { host: state.machines[0]?.address ?? '', port: 6443 };
  const allocation = atEndpoint({ host: 'local', loadBalancerAddress: '', apiServerHostPort: 0 }, place);
  return { ...state, allocation, desired: { ...state.desired, ...defined({ endpoint }) } };
}

function move(state: ClusterState, endpoint: DesiredEndpoint | undefined, replicas = 1) {
  const { endpoint: _before, ...desired } = state.desired;
  return applying(state, { ...desired, ...defined({ endpoint }), controlPlane: { ...desired.controlPlane, replicas } }, {}, later);
}

const kinds = (state: ClusterState) => planOf(state, 2).map(({ kind }) => kind);
const all = ['OpenEndpoint', 'MoveClients', 'CloseEndpoints'];

test('clients move alone, and before further control planes come', () => {
  const steps = planOf(accepted(move(clusterAt(), virtual, 3)), 2);
  expect(steps.filter(({ round }) => round <= 2).map(({ kind }) => kind)).toEqual(['OpenEndpoint', 'MoveClients']);
  expect(steps.filter(({ kind }) => kind === 'JoinControlPlane')).toHaveLength(2);
});

test('an endpoint goes only once one control plane is left', () => {
  expect(kinds(accepted(move(clusterAt(virtual, 3), undefined)))).toEqual(['RemoveMachine', 'RemoveMachine', ...all]);
});

test.for([
  ['OpenEndpoint', ['CloseEndpoints']],
  ['MoveClients', all],
] as const)('an abort in %s returns to the former endpoint, and closes the new one', ([kind, expected]) => {
  const before = clusterAt();
  const running = untilStep(accepted(move(before, virtual)), kind);
  const blocked = pass(end(running, { kind: 'blocked', evidence: { at: 'there', error: 'EndpointError', message: 'no', attempts: 1 } }));
  const aborted = accepted(resume(blocked, { how: 'abort', actor }, later));
  expect(kinds(aborted)).toEqual(expected);
  const closing = untilStep(aborted, 'CloseEndpoints');
  expect(closing.allocation).toMatchObject({ ...before.allocation, move: { others: [virtual] } });
  expect(end(closing, { kind: 'done' }).allocation).not.toHaveProperty('move');
});

test('while the move waits for a window, no control plane joins', () => {
  const state = clusterAt();
  const maintenanceSchedule = { blackouts: [{ from: '1970-01-01', to: '2999-01-01' }] };
  let waiting = accepted(move({ ...state, desired: { ...state.desired, maintenanceSchedule } }, virtual, 3));
  for (let passes = 0; passes < 5; passes += 1) waiting = end(pass(waiting), { kind: 'done' });
  expect(waiting.steps.map(({ kind }) => kind).filter((kind) => kind !== 'ProvisionMachine')).toEqual([]);
});

test.for<readonly [NamedEndpoint, DesiredEndpoint, string]>([
  [balanced, virtual, 'cannot have the address 192.0.2.100'],
  [virtual, { host: virtual.host, port: 6443 }, 'cannot have the address 192.0.2.100'],
  [balanced, { ...balanced, host: '192.0.2.101' }, 'cannot use host lb-1'],
  [virtual, { port: 6443, ordered: { pool: 'cloud', replicas: 2 } }, 'cannot be'],
])('an endpoint that cannot run beside the former one is refused: %#', ([before, after, words]) => {
  expect(move(clusterAt(before), after)).toMatchObject({ action: 'refuse', reasons: [expect.stringContaining(words)] });
});

test('another virtualRouterID closes nothing', () => {
  const wanted = { ...virtual, onControlPlanes: { virtualRouterID: 7 } };
  const { allocation } = untilStep(accepted(move(clusterAt(virtual), wanted)), 'CloseEndpoints');
  expect(allocation && [endpointOf(allocation), endpointsToClose(allocation.move?.others ?? [], wanted)]).toEqual([wanted, []]);
});

test('a recovery keeps the endpoint, and has one control plane without one', () => {
  const [without, held] = [clusterAt().desired, clusterAt(virtual, 3).desired];
  const backup = { id: 'older', createdAt: 0, kubernetesVersion: from };
  expect(restoredSpecification(held, { ...backup, desired: without }).endpoint).toEqual(virtual);
  expect(restoredSpecification(without, { ...backup, desired: held })).toEqual(without);
});
