import { expect, test } from 'vitest';
import type { DesiredEndpoint } from '../../../../api/desired-cluster.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { atEndpoint } from '../../../../domain/rollout/endpoint-move.ts';
import { defined } from '../../../../api/defined.ts';
import type { RecoverySurvey } from '../../../../domain/recovery/decide-recovery.ts';
import { from, onHosts } from '../rollout/support/on-hosts.ts';
import { recovering, surveyOf } from './recoveries.ts';

const [first, second] = ['192.0.2.10', '198.51.100.10'];

function atHome(endpoint?: DesiredEndpoint): ClusterState {
  const state = onHosts(endpoint === undefined ? { lone: true } : { controlPlanes: 3 });
  const { endpoint: _usual, ...desired } = state.desired;
  const allocation = atEndpoint(
    { host: 'local', loadBalancerAddress: '', apiServerHostPort: 0 },
    { port: 6443, ...endpoint, host: endpoint?.host ?? state.machines[0]?.address ?? '' },
  );
  return { ...state, allocation, desired: { ...desired, ...defined({ endpoint }) } };
}
const held = atHome({ host: first, port: 6443, onControlPlanes: { virtualRouterID: 10 } });

function move(state: ClusterState, more: Partial<RecoverySurvey> = {}) {
  const survey = surveyOf(state.machines, { addresses: { [state.machines[0]?.name ?? '']: '198.51.100.2' }, ...more });
  return recovering(state, { desired: state.desired, kubernetesVersion: from }, survey);
}
const listReused = ({ recovery, machines }: ClusterState) =>
  machines.filter(({ name }) => recovery?.reused?.[name]).map(({ role }) => role);

test('a control plane gets its new address, and workers stay as they are', () => {
  const moved = move(held);
  expect([moved.machines[0]?.address, moved.allocation, listReused(moved)]).toEqual([
    '198.51.100.2',
    held.allocation,
    Array(3).fill('control-plane'),
  ]);
});

test('with a new endpoint the workers join again, and the former address is closed afterwards', () => {
  const moved = move(held, { endpoint: { host: second } });
  expect([moved.desired.endpoint?.host, listReused(moved).at(-1)]).toEqual([second, 'worker']);
  expect(moved.allocation).toMatchObject({
    apiServerHost: second,
    formerEndpoints: [{ host: first }],
    move: { others: [{ host: first }] },
  });
});

test('a cluster without an endpoint follows its control plane', () => {
  const { allocation, desired } = move(atHome());
  expect([allocation?.apiServerHost, desired.endpoint]).toEqual(['198.51.100.2', undefined]);
});

test.for([
  [held, { host: 'api.example.com' }, 'hosts cannot hold a name'],
  [held, { host: second, port: 443 }, 'the port stays 6443'],
  [atHome(), { host: second }, 'follows that by itself'],
] as const)('an endpoint that cannot work is refused: %$', ([state, endpoint, why]) => {
  expect(() => move(state, { endpoint })).toThrow(why);
});

test("all Machines start anew if they have other keys than the backup's", () => {
  const { recovery, machines } = move(held, { addresses: {}, hasOtherKeys: true });
  expect(Object.values(recovery?.reused ?? {})).toEqual(machines.map(() => ({ isNewNode: true })));
});
