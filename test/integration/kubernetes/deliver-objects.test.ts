import { expect, test } from 'vitest';
import { deliverObjects } from '../../../activities/kubernetes/deliver-objects.ts';
import { ApiBusyError } from '../../../activities/kubernetes/errors.ts';
import { UnknownKindError, type ObjectApi } from '../../../activities/kubernetes/object-api.ts';
import { readObjects } from '../../../api/delivered-objects.ts';
import { describeWarning } from '../../../domain/addons/api-warnings.ts';
import { startApiServer } from './api-server.ts';

const texts = (...kinds: readonly string[]): string =>
  kinds.map((kind) => `apiVersion: v1\nkind: ${kind}\nmetadata: {name: ${kind.toLowerCase()}}\n`).join('---\n');
const objectsOf = (...kinds: readonly string[]) => readObjects(texts(...kinds)) ?? [];
const refusal = (code: number) => Object.assign(new Error('HTTP-Code: the canary stands in here'), { code, body: 'canary' });

/** A fake Kubernetes API that refuses objects of the listed kinds with the given error, and creates all others. */
function apiThat(answers: Readonly<Record<string, Error>>) {
  const calls: string[] = [];
  const send: ObjectApi['send'] = async ({ kind }, how) => {
    calls.push(`${how} ${kind}`);
    const error = answers[kind];
    if (error !== undefined) throw error;
  };
  return { calls, api: { send, takeWarnings: () => [] } };
}

const request = { signal: new AbortController().signal };

test('a ClusterResourceSet with Reconcile applies namespaces and custom resource definitions first, and the other objects in their order', async () => {
  const { api, calls } = apiThat({});
  const objects = objectsOf('Deployment', 'Secret', 'Namespace', 'Service', 'CustomResourceDefinition');
  await deliverObjects({ ...request, api, objects, strategy: 'Reconcile' });
  expect(calls).toEqual(['apply Namespace', 'apply CustomResourceDefinition', 'apply Secret', 'apply Deployment', 'apply Service']);
});

test('a ClusterResourceSet with ApplyOnce does not change existing objects', async () => {
  const { api, calls } = apiThat({ Service: refusal(409) });
  await deliverObjects({ ...request, api, objects: objectsOf('Service', 'Namespace'), strategy: 'ApplyOnce' });
  expect(calls).toEqual(['create Namespace', 'create Service']);
});

test('ApplyOnce updates the objects that the manifest has changed, and no others', async () => {
  const { api, calls } = apiThat({ Secret: refusal(409) });
  const objects = objectsOf('Secret', 'Service');
  await deliverObjects({ ...request, api, objects, strategy: 'ApplyOnce', changed: objects.slice(1) });
  expect(calls).toEqual(['create Secret', 'apply Service']);
});

test('a failed object of a ClusterResourceSet does not prevent the others, and the error names it without its content', async () => {
  const unknown = new UnknownKindError('v1', 'Canary');
  const { api, calls } = apiThat({ Namespace: refusal(422), Installation: unknown });
  const delivered = deliverObjects({ ...request, api, objects: objectsOf('Namespace', 'Installation', 'Service'), strategy: 'ApplyOnce' });
  await expect(delivered).rejects.toThrow(
    /^2 objects could not be applied: Namespace namespace: the API server answered 422 \(a field is not valid\); Installation installation: the API server does not know this kind \(yet\)$/,
  );
  expect(calls).toHaveLength(3);
});

const webhookStarts = new ApiBusyError('https://demo:6443/api/v1', { code: 500, answer: 'failed calling webhook: connection refused' });
test.each([
  ['retryable for an admission webhook that does not answer yet', { Service: webhookStarts }, 'ObjectsNotAcceptedError'],
  [
    'retryable for a kind that an operator has not defined yet',
    { Service: new UnknownKindError('v1', 'Service') },
    'ObjectsNotAcceptedError',
  ],
  ['retryable for a namespace that does not exist yet', { Service: refusal(404) }, 'ObjectsNotAcceptedError'],
  ['permanent for an invalid field', { Service: refusal(422) }, 'DeliveryError'],
  ['permanent if one object fails temporarily and another permanently', { Service: refusal(422), Secret: webhookStarts }, 'DeliveryError'],
])('the error from applying the objects of a ClusterResourceSet is %s', async (_what, answers, name) => {
  const { api } = apiThat(answers);
  const delivered = deliverObjects({ ...request, api, objects: objectsOf('Service', 'Secret'), strategy: 'Reconcile' });
  await expect(delivered).rejects.toMatchObject({ name });
});

test.each([
  ['YAML documents', `# first\n---\n${texts('A', 'B')}---\n`, ['A', 'B']],
  ['a JSON list', JSON.stringify(objectsOf('A', 'B')), ['A', 'B']],
  ['an empty text', '# nothing\n', []],
])('the Kubernetes objects of a ClusterResourceSet are read from %s', (_what, text, kinds) => {
  expect(readObjects(text)?.map(({ kind }) => kind)).toEqual(kinds);
});

test.each(['a: {', 'just text', 'kind: A\nmetadata: {name: a}', 'apiVersion: v1\nkind: A', `a: &a [x]\n${'b: [*a, *a]\n'.repeat(2)}`])(
  "parsing a ClusterResourceSet's text returns undefined for %j, which is not a valid list of Kubernetes objects",
  (text) => {
    expect(readObjects(text)).toBeUndefined();
  },
);

test.each([201, 409])("the API server's Warning headers are returned with their object if it answers %i", async (status) => {
  const resources = ['Service', 'Endpoints'].map((kind) => ({ kind, name: kind.toLowerCase(), namespaced: true }));
  const { access, clientsOf } = await startApiServer(({ method, url = '' }, response) => {
    if (url.includes('/service')) response.setHeader('Warning', ['299 - "unknown field \\"a, b\\""', '299 - "second"']);
    response.writeHead(method === 'GET' ? 200 : status).end(JSON.stringify({ kind: 'APIResourceList', resources }));
  });
  const api = (await clientsOf(access)).objects(request.signal);
  expect(await deliverObjects({ ...request, api, objects: objectsOf('Service', 'Endpoints'), strategy: 'ApplyOnce' })).toEqual([
    { kind: 'Service', name: 'service', text: 'unknown field "a, b"' },
    { kind: 'Service', name: 'service', text: 'second' },
  ]);
});

test.each([
  ['Service', 'ConfigMap', 'a webhook dislikes canary', true],
  ['Secret', 'ConfigMap', 'a webhook dislikes canary', false],
  ['Deployment', 'Secret', 'a webhook dislikes canary', false],
  ['Deployment', 'Secret', 'would violate PodSecurity "baseline:latest": hostPort', true],
  ['Endpoints', 'Secret', 'v1 Endpoints is deprecated in v1.33+', true],
] as const)('the warning for a %s from a %s that says %j is shown: %s', (kind, source, text, isShown) => {
  expect(describeWarning({ kind, name: 'a', text }, source).includes(text)).toBe(isShown);
});
