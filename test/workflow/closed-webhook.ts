import { createSimulatedWorkloadCluster } from '../../activities/simulator/workload-cluster.ts';
import type { SimulatorClient } from '../../activities/simulator/client.ts';
import { unlessItHangs } from './simulator-calls.ts';

const head = { apiVersion: 'admissionregistration.k8s.io/v1', kind: 'ValidatingWebhookConfiguration' };
const webhook = (name: string, failurePolicy: string, group: string) => ({
  name,
  failurePolicy,
  clientConfig: { service: { namespace: 'default', name: 'policy' } },
  rules: [{ apiGroups: [group] }],
});

/** Only the first of these webhooks can hold up a recovery. */
export const closedWebhook = {
  ...head,
  metadata: { name: 'policy' },
  webhooks: [webhook('closed', 'Fail', ''), webhook('open', 'Ignore', ''), webhook('custom', 'Fail', 'example.com')],
};

export const applyClosedWebhook = (client: SimulatorClient, clusterUid: string) =>
  createSimulatedWorkloadCluster(client).apply({ clusterUid, server: '' }, [closedWebhook], unlessItHangs());

export const readWebhooks = (client: SimulatorClient, cluster: string) => client.send('listObjects', { cluster, ...head }, unlessItHangs());
