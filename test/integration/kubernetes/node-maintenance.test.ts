import type { IncomingMessage } from 'node:http';
import { json } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { createNodeMaintenance } from '../../../activities/kubernetes/node-maintenance.ts';
import { breakfixTaint } from '../../../domain/node/breakfix-taint.ts';
import { startApiServer } from './api-server.ts';

const { signal } = new AbortController();

async function serve(answer: (request: IncomingMessage) => Promise<readonly [status: number, body: object]>) {
  const { access, clientsOf } = await startApiServer((request, response) => {
    answer(request)
      .then(([status, body]) => response.writeHead(status).end(JSON.stringify(body)))
      .catch(() => response.destroy());
  });
  return { access, maintenance: createNodeMaintenance(clientsOf) };
}

const release = { metadata: { name: 'kube-controller-manager', resourceVersion: '7' }, spec: { holderIdentity: '' } };

test.each([
  ['releases a Lease that it holds', 'cp-a_1f', 200, [release]],
  ["keeps the Lease of another Node whose name has the deleted Node's name as a prefix", 'cp-ab_1f', 200, []],
  ['succeeds if another process takes the Lease meanwhile', 'cp-a_1f', 409, [release]],
])('deleting a Node %s', async (_rule, holderIdentity, patchStatus, expected) => {
  const patches: unknown[] = [];
  const { access, maintenance } = await serve(async (request) => {
    if (request.method === 'PATCH') {
      patches.push(await json(request));
      return [patchStatus, {}];
    }
    if (request.url === '/apis/coordination.k8s.io/v1') return [200, { resources: [{ name: 'leases', kind: 'Lease', namespaced: true }] }];
    return request.url?.endsWith('/leases/kube-controller-manager') === true ? [200, { ...release, spec: { holderIdentity } }] : [404, {}];
  });
  await maintenance.deleteNode(access, 'cp-a', signal);
  expect(patches).toMatchObject(expected);
});

const foreign = { key: 'example.com/foreign', effect: 'NoSchedule' };

/** Serves Node "a". Another writer adds its taint just before each of the first `conflicts` patches arrives. */
async function serveNode(taints: readonly object[], conflicts: number) {
  const node = { version: 0, taints };
  const served = await serve(async (request) => {
    if (request.url === '/api/v1') return [200, { resources: [{ name: 'nodes', kind: 'Node', namespaced: false }] }];
    if (request.method === 'GET') return [200, { metadata: { resourceVersion: String(node.version) }, spec: { taints: node.taints } }];
    if (node.version < conflicts) Object.assign(node, { version: node.version + 1, taints: [...node.taints, foreign] });
    const { metadata, spec } = Object(await json(request));
    if (![undefined, String(node.version)].includes(metadata.resourceVersion)) return [409, {}];
    node.taints = spec.taints;
    return [200, {}];
  });
  return { ...served, node };
}

test.each([
  ['taintBreakfix', [], [foreign, breakfixTaint]],
  ['uncordon', [breakfixTaint], [foreign]],
] as const)(
  "%s(), which sets or removes a Node's breakfix taint, keeps a taint that another client adds at the same time",
  async (call, before, after) => {
    const { access, maintenance, node } = await serveNode(before, 1);
    await maintenance[call](access, 'a', signal);
    expect(node.taints).toEqual(after);
  },
);

test('tainting a Node fails if every patch meets a conflict, instead of leaving the taint out', async () => {
  const { access, maintenance } = await serveNode([], Infinity);
  await expect(maintenance.taintOutOfService(access, 'a', signal)).rejects.toMatchObject({ code: 409 });
});

test('a listed Pod has its labels and all its claims, so that a drain can skip it and does not wait for its volumes', async () => {
  const metadata = { namespace: 'shop', name: 'db-0', labels: { 'cluster.x-k8s.io/drain': 'skip' } };
  const volumes = [
    { name: 'data', persistentVolumeClaim: { claimName: 'data-db-0' } },
    { name: 'scratch', ephemeral: {} },
    { name: 'config', configMap: {} },
  ];
  const { access, maintenance } = await serve(async () => [200, { items: [{ metadata, spec: { volumes } }] }]);
  expect(await maintenance.listPods(access, 'a', signal)).toMatchObject([
    { labels: metadata.labels, claims: ['shop/data-db-0', 'shop/db-0-scratch'] },
  ]);
});

test('a listed PodDisruptionBudget has expected Pods only once its controller has counted them', async () => {
  const spec = { selector: { matchExpressions: [{ key: 'app', operator: 'Exists' }] }, minAvailable: '50%' };
  const items = [
    { metadata: { namespace: 'shop', name: 'old' }, spec, status: { observedGeneration: 1, expectedPods: 3 } },
    { metadata: { namespace: 'shop', name: 'new' }, spec: { maxUnavailable: 1 }, status: { expectedPods: 0 } },
  ];
  const resources = [{ name: 'poddisruptionbudgets', kind: 'PodDisruptionBudget', namespaced: true }];
  const { access, maintenance } = await serve(async ({ url }) => [200, url === '/apis/policy/v1' ? { resources } : { items }]);
  expect(await maintenance.listBudgets(access, signal)).toEqual([
    { namespace: 'shop', name: 'old', ...spec, expectedPods: 3 },
    { namespace: 'shop', name: 'new', maxUnavailable: 1 },
  ]);
});

test('the wait for a Node that is out of service counts from its taint, so that a retry after an outage does not start it again', async () => {
  const { access, maintenance, node } = await serveNode([], 0);
  const first = await maintenance.taintOutOfService(access, 'a', signal);
  expect(node.taints).toMatchObject([{ timeAdded: new Date(first).toISOString() }]);

  node.taints = [{ ...node.taints[0], timeAdded: '2020-01-01T00:00:00Z' }];
  expect(await maintenance.taintOutOfService(access, 'a', signal)).toBe(Date.UTC(2020, 0, 1));
});

test("lists the Nodes' Leases with the microseconds of their renewal, and the witnesses that a host names", async () => {
  const renewTime = '2027-01-01T00:00:00.000001Z';
  const items = [{ metadata: { name: 'a', resourceVersion: '7', annotations: { 'slipway.dev/witnesses': 'b c' } }, spec: { renewTime } }];
  const { access, maintenance } = await serve(async () => [200, { metadata: { resourceVersion: '9' }, items }]);
  expect(await maintenance.listLeases(access, undefined, signal)).toEqual([
    { node: 'a', renewedAt: renewTime, version: '7', readAt: '9', witnesses: ['b', 'c'] },
  ]);
});
