import type { IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { readObjects } from '../../../api/delivered-objects.ts';
import { UnknownKindError, type Sending } from '../../../activities/kubernetes/object-api.ts';
import { startApiServer } from './api-server.ts';

/** Sample objects that the Kubernetes client library could alter: kinds that it renames, an unknown field, and a name with capitals. */
const policy = `
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: database, namespace: shop}
spec:
  podSelector: {matchLabels: {app: database}}
  ingress: [{from: [{podSelector: {matchLabels: {app: web}}}], ports: [{port: 5432}]}]
`;
const definition = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {plural: widgets, singular: widget, kind: Widget}
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          x-kubernetes-preserve-unknown-fields: true
          properties:
            size: {type: string, default: small, enum: [small, large]}
            port: {x-kubernetes-int-or-string: true}
            not: {type: string, not: {enum: [none]}}
`;
const role =
  'apiVersion: rbac.authorization.k8s.io/v1\nkind: ClusterRole\nmetadata: {name: "acme:Reader"}\nrules: []\nfieldOfNextYear: {$ref: 1}\n';

const known: Readonly<Record<string, readonly object[]>> = {
  '/apis/networking.k8s.io/v1': [{ name: 'networkpolicies', kind: 'NetworkPolicy', namespaced: true }],
  '/apis/apiextensions.k8s.io/v1': [{ name: 'customresourcedefinitions', kind: 'CustomResourceDefinition', namespaced: false }],
  '/apis/rbac.authorization.k8s.io/v1': [{ name: 'clusterroles', kind: 'ClusterRole', namespaced: false }],
};
const types: Readonly<Record<Sending, string>> = {
  create: 'application/json',
  apply: 'application/apply-patch+yaml',
  merge: 'application/merge-patch+json',
  strategicMerge: 'application/strategic-merge-patch+json',
};
type Received = { readonly request: string; readonly type: string | undefined; readonly body: unknown };

async function serve() {
  const received: Received[] = [];
  const remember = async (request: IncomingMessage): Promise<string> => {
    if (request.method === 'GET') return JSON.stringify({ kind: 'APIResourceList', resources: known[request.url ?? ''] ?? [] });
    const body = await text(request);
    received.push({ request: `${request.method} ${request.url}`, type: request.headers['content-type'], body: JSON.parse(body) });
    return body;
  };
  const { access, clientsOf } = await startApiServer((request, response) => {
    remember(request)
      .then((body) => response.end(body))
      .catch(() => response.destroy());
  });
  return { received, api: (await clientsOf(access)).objects(new AbortController().signal) };
}

test.each([
  ['NetworkPolicy', policy, 'create', 'POST /apis/networking.k8s.io/v1/namespaces/shop/networkpolicies?fieldManager=slipway'],
  [
    'NetworkPolicy',
    policy,
    'apply',
    'PATCH /apis/networking.k8s.io/v1/namespaces/shop/networkpolicies/database?fieldManager=slipway&force=true',
  ],
  ['CustomResourceDefinition', definition, 'create', 'POST /apis/apiextensions.k8s.io/v1/customresourcedefinitions?fieldManager=slipway'],
  [
    'CustomResourceDefinition',
    definition,
    'apply',
    'PATCH /apis/apiextensions.k8s.io/v1/customresourcedefinitions/widgets.example.com?fieldManager=slipway&force=true',
  ],
  ['ClusterRole', role, 'merge', 'PATCH /apis/rbac.authorization.k8s.io/v1/clusterroles/acme%3AReader?fieldManager=slipway'],
] satisfies readonly (readonly [string, string, Sending, string])[])(
  'a %s is sent to the API server exactly as it was read',
  async (_kind, manifest, how, request) => {
    const [object] = readObjects(manifest) ?? [];
    if (object === undefined) throw new Error('not read');
    const { api, received } = await serve();
    await api.send(object, how);
    expect(received).toEqual([{ request, type: types[how], body: object }]);
  },
);

test('applying an object of a kind that the API server does not know yet names the kind, and sends nothing', async () => {
  const { api, received } = await serve();
  await expect(api.send({ apiVersion: 'networking.k8s.io/v1', kind: 'Gateway', metadata: { name: 'a' } }, 'create')).rejects.toThrow(
    UnknownKindError,
  );
  expect(received).toEqual([]);
});
