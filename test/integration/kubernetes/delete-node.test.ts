import { createServer, type IncomingMessage } from 'node:http';
import { json } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { createApiClients } from '../../../activities/kubernetes/api-client.ts';
import { createNodeMaintenance } from '../../../activities/kubernetes/node-maintenance.ts';
import { listen } from '../../listen.ts';

const release = { metadata: { name: 'kube-controller-manager', resourceVersion: '7' }, spec: { holderIdentity: '' } };

test.each([
  ['releases a Lease that it holds', 'cp-a_1f', 200, [release]],
  ['keeps the Lease of a Node whose name begins the same', 'cp-ab_1f', 200, []],
  ['succeeds if another process takes the Lease meanwhile', 'cp-a_1f', 409, [release]],
])('deleting a Node %s', async (_rule, holderIdentity, patchStatus, expected) => {
  const patches: unknown[] = [];
  const answer = async (request: IncomingMessage): Promise<readonly [number, object]> => {
    if (request.method === 'PATCH') {
      patches.push(await json(request));
      return [patchStatus, {}];
    }
    if (request.url === '/apis/coordination.k8s.io/v1') return [200, { resources: [{ name: 'leases', kind: 'Lease', namespaced: true }] }];
    return request.url?.endsWith('/leases/kube-controller-manager') === true ? [200, { ...release, spec: { holderIdentity } }] : [404, {}];
  };
  const api = createServer((request, response) => {
    answer(request)
      .then(([status, body]) => response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body)))
      .catch(() => response.destroy());
  });
  onTestFinished(() => void api.close());
  const server = `http://127.0.0.1:${await listen(api)}`;
  const kubeconfig = JSON.stringify({
    clusters: [{ name: 'a', cluster: { server, 'insecure-skip-tls-verify': true } }],
    contexts: [{ name: 'a', context: { cluster: 'a' } }],
    'current-context': 'a',
  });
  const clientsOf = createApiClients({ credentials: { adminKubeconfig: async () => kubeconfig }, now: Date.now });

  await createNodeMaintenance(clientsOf).deleteNode({ clusterUid: 'one', server }, 'cp-a', new AbortController().signal);

  expect(patches).toMatchObject(expected);
});
