import { expect, test } from 'vitest';
import { createDriftLook } from '../../../../activities/watch/look-for-drift.ts';
import { createObserver } from '../../../../activities/watch/observer.ts';
import { acceptedCluster } from '../../domain/support/clusters.ts';

const nothing = async () => [];
const done = async () => undefined;

test('the load balancer is read in two successive checks before it is left alone, and flannel is confined once', async () => {
  let now = 0;
  const applied: string[] = [];
  const { identity: cluster, desired } = acceptedCluster({ controlPlanes: 1, workers: 0 });
  const allocation = {
    host: 'local',
    subnet: '192.0.2.0/24',
    gateway: '192.0.2.1',
    loadBalancerAddress: '192.0.2.2',
    apiServerHostPort: 1,
  };
  const look = createDriftLook({
    now: () => now,
    provider: { endpoint: { listBackends: nothing } },
    secrets: { resolveSecret: async () => '' },
    kubeconfigs: { list: nothing, add: done, listClusters: nothing, markWithdrawn: done, forget: done },
    marks: { list: async () => new Set(), add: done },
    grantHistory: nothing,
    backUpRevocation: done,
    workload: {
      hasNetworkAddon: async () => true,
      hasKubeadmConfig: async () => true,
      approveServingRequests: nothing,
      findChanged: nothing,
      readObjects: done,
      deliver: nothing,
      deleteObject: done,
      apply: async (_access, objects) => void applied.push(...objects.map(({ kind }) => kind)),
    },
  });
  const observe = createObserver({ now: () => now, patienceMs: 60_000, cancelled: () => new AbortController().signal });
  const read: boolean[] = [];
  for (; now < 100_000; now += 20_000) {
    const { backends } = await look({ cluster, allocation, desired, machines: [] }, observe, { nodes: undefined, listed: [] });
    read.push(backends !== undefined);
  }
  expect(read).toEqual([true, true, false, true, false]);
  expect(applied).toEqual(['ValidatingAdmissionPolicy', 'ValidatingAdmissionPolicyBinding']);
});
