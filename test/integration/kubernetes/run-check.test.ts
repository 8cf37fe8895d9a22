import type { ServerResponse } from 'node:http';
import { expect, test } from 'vitest';
import { runCheck } from '../../../activities/kubernetes/run-check.ts';
import { createWorkloadCluster } from '../../../activities/kubernetes/workload-cluster.ts';
import type { ObjectQuery } from '../../../api/cluster-check.ts';
import { startApiServer } from './api-server.ts';

const { signal } = new AbortController();
const volumes = { apiVersion: 'longhorn.io/v1beta2', kind: 'Volume' };
const volume = (name: string, robustness: string) => ({ metadata: { namespace: 'storage', name }, status: { robustness } });
const page = (items: readonly object[], next?: string) =>
  JSON.stringify({ ...volumes, kind: 'VolumeList', metadata: { continue: next }, items });

/** Starts an API server that knows the kinds in `resources`, and passes all requests for lists to `list`. */
async function serve(list: (response: ServerResponse, url: URL) => void) {
  const resources = [{ name: 'volumes', kind: 'Volume', namespaced: true }];
  const { access, clientsOf } = await startApiServer((request, response) => {
    const url = new URL(request.url ?? '', 'https://localhost');
    if (url.pathname === '/apis/longhorn.io/v1beta2') response.end(JSON.stringify({ resources }));
    else if (url.pathname.startsWith('/apis/longhorn.io/v1beta2/')) list(response, url);
    else response.writeHead(404).end('{}');
  });
  const workload = createWorkloadCluster(clientsOf);
  const run = async (
    query: Partial<ObjectQuery> = {},
    { expression = 'object.status.robustness == "healthy"', patienceMs = 60_000 } = {},
  ) => {
    const check = { name: 'a', objects: { ...volumes, ...query }, expression, timeoutMs: 1000 };
    return (await runCheck({ workload, access, check, patienceMs, signal })).problems;
  };
  return { run, resources };
}

test('a check reads all pages, names three failing objects and counts the others', async () => {
  const { run } = await serve((response, { searchParams }) =>
    response.end(
      searchParams.get('continue') === 'second'
        ? page(['c', 'd', 'e', 'f'].map((name) => volume(name, 'degraded')))
        : page([volume('a', 'healthy'), { metadata: { name: 'b' } }], 'second'),
    ),
  );
  expect(await run()).toEqual([
    'Volume b: it has no field status',
    'Volume storage/c: the expression is false',
    'Volume storage/d: the expression is false',
    'and 2 more',
  ]);
});

test('the API server selects the objects; an empty list passes unless the check names an object', async () => {
  const asked: string[] = [];
  const { run } = await serve((response, { pathname, searchParams }) => {
    asked.push([pathname, ...searchParams.values()].join(' '));
    response.end(page([]));
  });
  const matchExpressions = [
    { key: 'tier', operator: 'NotIn', values: ['a', 'b'] },
    { key: 'old', operator: 'DoesNotExist' },
  ] as const;
  expect(await run({ selector: { matchLabels: { app: 'db' }, matchExpressions } })).toEqual([]);
  expect(await run({ namespace: 'storage', name: 'a' })).toEqual(['Volume storage/a does not exist']);
  expect(asked).toEqual([
    '/apis/longhorn.io/v1beta2/volumes 500 app=db,tier notin (a,b),!old',
    '/apis/longhorn.io/v1beta2/namespaces/storage/volumes 500 metadata.name=a',
  ]);
});

test('an unknown kind does not pass, and is found once the API server knows it', async () => {
  const { run, resources } = await serve((response) => response.end(page([volume('a', 'healthy')])));
  const unknown = [expect.stringContaining('the API server does not know this kind')];
  expect(await run({ apiVersion: 'example.com/v1' })).toEqual(unknown);
  expect(await run({ kind: 'Disk' })).toEqual(unknown);
  resources.push({ name: 'disks', kind: 'Disk', namespaced: false });
  expect(await run({ kind: 'Disk' })).toEqual([]);
  expect(await run({ kind: 'Disk', namespace: 'storage' })).toEqual([expect.stringContaining('remove spec.objects.namespace')]);
});

test.for<[string, (response: ServerResponse) => void]>([
  ['the API server answered 500', (response) => response.writeHead(500).end('{"message":"cannot convert canary"}')],
  ['the API server answered 403', (response) => response.writeHead(403).end('{"message":"canary"}')],
  ['the read failed (SyntaxError)', (response) => response.end('{"items":[canary')],
  ['the read failed (ZodError)', (response) => response.end('{}')],
  ['the API server does not answer', (response) => response.destroy()],
])('a list that cannot be read does not pass, and the answer is not quoted: %s', async ([reason, answer]) => {
  const { run } = await serve(answer);
  expect(await run()).toEqual([`Volume of longhorn.io/v1beta2 cannot be checked: ${reason}`]);
});

test('a check does not pass if its last page does not arrive in time', async () => {
  const { run } = await serve((response, { searchParams }) => {
    if (!searchParams.has('continue')) response.end(page([volume('a', 'healthy')], 'second'));
  });
  expect(await run({}, { patienceMs: 200 })).toEqual([expect.stringContaining('did not answer in time')]);
});

test('an expression that would block the worker is interrupted', async () => {
  const { run } = await serve((response) => response.end(page([volume('a', `${'a'.repeat(34)}!`)])));
  const expression = `${'object.status.robustness.split("").all(x, '.repeat(7)}true${')'.repeat(7)}`;
  expect(await run({}, { expression })).toEqual([expect.stringContaining('the expression takes more than 1 s')]);
});
