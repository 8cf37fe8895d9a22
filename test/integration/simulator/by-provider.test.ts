import { expect, test } from 'vitest';
import { byProvider } from '../../../activities/providers/by-provider.ts';
import type { Provider } from '../../../activities/seams/provider.ts';
import { createSimulatorProvider } from '../../../activities/simulator/provider.ts';
import { allocation } from '../../unit/domain/support/clusters.ts';

/** Returns a fake provider whose calls fail with an error that names the provider, so that tests see which one was called. */
function named(name: string): Provider {
  const none = createSimulatorProvider({ accessFile: '/nonexistent', host: 'local' });
  const answer = async (): Promise<never> => Promise.reject(new Error(`asked ${name}`));
  return {
    ...none,
    machines: { ...none.machines, list: answer },
    endpoint: { ...none.endpoint, setBackends: answer },
    images: { ...none.images, check: answer },
    members: { ...none.members, list: answer },
    workload: { ...none.workload, isReady: answer, isServing: answer },
  };
}

const providers = byProvider(
  { docker: named('docker'), simulator: named('simulator'), paper: named('paper') },
  {
    ofCluster: async (uid) => {
      if (uid === 'docker' || uid === 'simulator' || uid === 'paper') return uid;
      throw new Error(`no record of ${uid}`);
    },
    ofSpec: ({ inMemory }) => (inMemory === undefined ? 'paper' : 'simulator'),
  },
);
const { signal } = new AbortController();

test.each(['docker', 'simulator', 'paper'])(
  'each call for a cluster of the provider "%s" is routed to that provider, however the call identifies the cluster',
  async (uid) => {
    const cluster = { installation: 'i', name: 'demo', uid };
    const target = { clusterUid: uid, machine: 'm', machineUid: 'm-1', host: '127.0.0.1', port: 1, user: 'root' };
    const asked = [
      providers.machines.list(cluster, signal),
      providers.endpoint.setBackends({ cluster, allocation }, [], signal),
      providers.members.list(target, signal),
      providers.workload.isReady({ clusterUid: uid, server: 'https://127.0.0.1:1' }, signal),
    ];
    for (const answer of asked) await expect(answer).rejects.toThrow(`asked ${uid}`);
  },
);

test('for a cluster without a record, the specification of its Machines decides which provider is called', async () => {
  await expect(providers.images.check({ version: 'v1.34.4', infrastructure: { extraMounts: [] } })).rejects.toThrow('asked paper');
  await expect(
    providers.workload.isServing(
      { uid: 'elsewhere', servers: [], caCertificate: '', infrastructure: { inMemory: {}, extraMounts: [] } },
      signal,
    ),
  ).rejects.toThrow('asked simulator');
});

test('a call for a cluster without a record and without a specification fails, and no provider is called', async () => {
  await expect(providers.machines.list({ installation: 'i', name: 'demo', uid: 'lost' }, signal)).rejects.toThrow('no record of lost');
});
