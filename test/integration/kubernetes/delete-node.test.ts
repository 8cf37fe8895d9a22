import type { IncomingMessage } from 'node:http';
import { json } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { createNodeMaintenance } from '../../../activities/kubernetes/node-maintenance.ts';
import { startApiServer } from './api-server.ts';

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
  const { access, clientsOf } = await startApiServer((request, response) => {
    answer(request)
      .then(([status, body]) => response.writeHead(status).end(JSON.stringify(body)))
      .catch(() => response.destroy());
  });

  await createNodeMaintenance(clientsOf).deleteNode(access, 'cp-a', new AbortController().signal);

  expect(patches).toMatchObject(expected);
});
