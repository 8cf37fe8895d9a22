import { MockActivityEnvironment } from '@temporalio/testing';
import { expect, test } from 'vitest';
import { createHostEndpoint } from '../../../activities/hosts/endpoint.ts';
import { createObserveActivities } from '../../../activities/entry/observe-activities.ts';
import { clusterConditions } from '../../../domain/status/cluster-conditions.ts';
import type { ClusterObservation } from '../../../domain/state/observation.ts';
import { at, goodObservation, runningState } from '../cli/support/sample-cluster.ts';

const state = runningState();
const { nodes } = goodObservation(state);
const [controlPlane = ''] = state.machines.filter(({ role }) => role === 'control-plane').map(({ name }) => name);

const fail = async () => Promise.reject(new Error('a load balancer was asked that does not exist'));

/** Observes a cluster on SSH hosts whose load balancer Slipway does not manage. */
async function observe(apiServer: { readonly healthy: boolean }): Promise<ClusterObservation> {
  const activities = createObserveActivities({
    provider: {
      endpoint: createHostEndpoint(
        { ensure: fail, setBackends: fail, listBackends: fail },
        { ensure: fail, setBackends: fail, listBackends: fail },
      ),
      machines: {
        list: async () =>
          state.machines.map((machine) => ({ ...machine, machine: machine.name, machineUid: machine.uid, state: 'running' as const })),
      },
    },
    workload: {
      isReady: async () => true,
      readObjects: fail,
      readNodes: fail,
      listNodes: async () => (nodes.known ? nodes.value : []),
      listComponents: async () => [
        { machine: controlPlane, type: 'EtcdPodHealthy', healthy: true, message: '' },
        { machine: controlPlane, type: 'APIServerPodHealthy', message: '', ...apiServer },
      ],
    },
    secrets: { resolveSecret: fail },
    now: () => at(3600),
  });
  const { identity, allocation } = state;
  if (allocation === undefined) throw new Error('the sample has no addresses');
  return new MockActivityEnvironment().run(async () => activities.observeCluster({ cluster: { identity, allocation } }));
}

test('a cluster with an external endpoint is Available if its kubelets report healthy API servers', async () => {
  const { conditions } = clusterConditions(state, await observe({ healthy: true }));
  expect(conditions[0]).toMatchObject({ type: 'Available', status: 'True' });
});

test('an unhealthy API server behind an external endpoint appears in the conditions', async () => {
  const { controlPlane: owner } = clusterConditions(state, await observe({ healthy: false }));
  expect(owner.machines[0]?.conditions).toContainEqual(expect.objectContaining({ type: 'APIServerReady', status: 'False' }));
});
