import { expect, test } from 'vitest';
import { untilKubeletsServe } from '../../../activities/kubernetes/until-kubelets-serve.ts';
import { createWorkloadCluster } from '../../../activities/kubernetes/workload-cluster.ts';
import { startApiServer } from './api-server.ts';

const signed = (name: string) => ({
  spec: { username: `system:node:${name}` },
  status: { certificate: 'b2xk', conditions: [{ type: 'Approved', status: 'True' }] },
});

/**
 * Runs `untilKubeletsServe` against a fake API server that lists a signed CSR for each Node. `servesFrom` gives the number of the first
 * /healthz request that succeeds for a Node. Returns the Node of each such request, sorted by name.
 */
async function waitFor(servesFrom: Readonly<Record<string, number>>, withinMs: number): Promise<readonly string[]> {
  const asked: string[] = [];
  const { access, clientsOf } = await startApiServer(({ url = '' }, response) => {
    const [, node] = /^\/api\/v1\/nodes\/(.*)\/proxy\/healthz$/.exec(url) ?? [];
    if (node === undefined) return void response.end(JSON.stringify({ items: Object.keys(servesFrom).map(signed) }));
    asked.push(node);
    const serves = asked.filter((each) => each === node).length >= (servesFrom[node] ?? 0);
    if (serves) response.setHeader('content-type', 'text/plain; charset=utf-8').end('ok');
    else response.writeHead(503).end(JSON.stringify({ message: 'error trying to reach service: remote error: tls: internal error' }));
  });
  const machines = Object.keys(servesFrom).map((name) => ({ name, address: '10.0.0.7' }));
  await untilKubeletsServe(createWorkloadCluster(clientsOf), access, { machines, withinMs, signal: new AbortController().signal });
  return asked.toSorted();
}

test('the signed CSR of a former certificate does not end the wait for a kubelet', async () => {
  expect(await waitFor({ kept: 1, reset: 3 }, 60_000)).toEqual(['kept', 'reset', 'reset', 'reset']);
});

test('a kubelet that the API server never reaches does not fail its step', async () => {
  expect(await waitFor({ away: Infinity }, 0)).toEqual(['away']);
});
