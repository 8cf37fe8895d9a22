import { once } from 'node:events';
import type { IncomingMessage, ServerResponse, RequestListener } from 'node:http';
import { Readable } from 'node:stream';
import { beforeEach, expect, test } from 'vitest';
import { ANSWER_BYTES, AnswerTooLargeError } from '../../../activities/kubernetes/bounded-answers.ts';
import { createClusterTables } from '../../../activities/kubernetes/cluster-tables.ts';
import { PAGE_ITEMS } from '../../../activities/kubernetes/list-all.ts';
import { createNodeMaintenance } from '../../../activities/kubernetes/node-maintenance.ts';
import { createWorkloadCluster } from '../../../activities/kubernetes/workload-cluster.ts';
import { startApiServer } from './api-server.ts';

const { signal } = new AbortController();
/** Number of bytes that the fake API server has sent in an endless response. */
let sent = 0;

beforeEach(() => void (sent = 0));

async function serve(answer: RequestListener) {
  const { access, clientsOf } = await startApiServer(answer);
  return {
    access,
    workload: createWorkloadCluster(clientsOf),
    maintenance: createNodeMaintenance(clientsOf),
    tables: createClusterTables(clientsOf),
  };
}

function* pieces(beginning: string): Generator<Buffer> {
  yield Buffer.from(beginning);
  for (const piece = Buffer.alloc(64 * 1024, ' '); ; sent += piece.length) yield piece;
}

/** Returns an HTTP response that continues as long as the client reads. */
const endless =
  (beginning: string) =>
  (_request: IncomingMessage, response: ServerResponse): void => {
    const source = Readable.from(pieces(beginning));
    response.on('close', () => source.destroy());
    source.pipe(response);
  };

const service = { apiVersion: 'v1', kind: 'Service', metadata: { name: 'a' } };

test.each<[string, (served: Awaited<ReturnType<typeof serve>>) => Promise<unknown>, string]>([
  ['a list', ({ workload, access }) => workload.listNodes(access, signal), '/api/v1/nodes'],
  ['a readiness check', ({ workload, access }) => workload.isReady(access, signal), '/api/v1/namespaces/kube-system'],
  ['a table', ({ tables, access }) => tables.list(access, '/api/v1/events', signal), '/api/v1/events'],
  ['a watch', ({ workload, access }) => workload.waitForNodeReady(access, 'a', { signal, onProgress: () => undefined }), '/api/v1/nodes'],
  ['a write of an object', ({ workload, access }) => workload.apply(access, [service], signal), '/api/v1'],
])('an endless API server response to %s is refused, and the error names server, limit and remedy', async (_what, ask, path) => {
  const served = await serve(endless('{"kind":'));
  const refused = await ask(served).catch((error: unknown) => error);
  expect(refused).toBeInstanceOf(AnswerTooLargeError);
  expect(String(refused)).toMatch(
    new RegExp(String.raw`API server at ${served.access.server} answered ${path} with more than \d+ MiB.*kubectl get --raw ${path}\b`),
  );
  expect(sent).toBeLessThan(2 * ANSWER_BYTES);
});

test('an endless error message of the API server is refused', async () => {
  const { access, maintenance } = await serve((request, response) => {
    response.statusCode = 500;
    endless('no')(request, response);
  });
  await expect(maintenance.cordon(access, 'a', signal)).rejects.toThrow(AnswerTooLargeError);
});

test.each([
  [503, true],
  [429, true],
  [403, false],
])('an API server response with status %i is treated as a temporary overload: %s', async (code, isBusy) => {
  const { access, maintenance } = await serve((_request, response) => {
    response.statusCode = code;
    response.end(JSON.stringify({ kind: 'Status', message: 'etcdserver: leader changed' }));
  });
  const asked = maintenance.taintBreakfix(access, 'a', signal);
  const busy = { name: 'ApiBusyError', message: expect.stringMatching(/answered \S+ with \d+: etcdserver: leader changed$/) };
  await expect(asked).rejects.toMatchObject(isBusy ? busy : { name: 'Error', code });
});

test('the Kubernetes client reads long lists in pages', async () => {
  const pods = Array.from({ length: 3 }, (_, index) => ({ metadata: { name: `pod-${index}` } }));
  const asked: string[] = [];
  const { access, maintenance } = await serve((request, response) => {
    const { searchParams } = new URL(request.url ?? '', 'https://localhost');
    asked.push(`${searchParams.get('limit')} ${searchParams.get('fieldSelector')}`);
    const from = Number(searchParams.get('continue') ?? 0);
    const more = from + 1 < pods.length ? { continue: String(from + 1) } : {};
    response.end(JSON.stringify({ apiVersion: 'v1', kind: 'PodList', metadata: more, items: pods.slice(from, from + 1) }));
  });
  const found = await maintenance.listPods(access, 'a', signal);
  expect(found.map(({ name }) => name)).toEqual(['pod-0', 'pod-1', 'pod-2']);
  expect(asked).toEqual(Array.from({ length: 3 }, () => `${PAGE_ITEMS} spec.nodeName=a`));
});

test('a table that the API server returns in several pages has the columns once and the rows of all pages', async () => {
  const { access, tables } = await serve((request, response) => {
    const next = new URL(request.url ?? '', 'https://localhost').searchParams.get('continue') === '' ? { continue: 'b' } : {};
    const name = 'continue' in next ? 'first' : 'second';
    response.end(
      JSON.stringify({
        kind: 'Table',
        metadata: next,
        columnDefinitions: [{ name: 'Name' }],
        rows: [{ cells: [name], object: { metadata: { namespace: 'shop' } } }],
      }),
    );
  });
  await expect(tables.list(access, '/api/v1/pods', signal)).resolves.toEqual({
    columns: ['Namespace', 'Name'],
    rows: [
      ['shop', 'first'],
      ['shop', 'second'],
    ],
  });
});

const node = (status: string) => ({
  metadata: { name: 'ä' },
  status: { conditions: [{ type: 'Ready', status, reason: 'Kubelet', message: 'says so' }] },
});

test('the wait for a Node to be Ready works even if the watch events arrive in pieces', async () => {
  const events = [
    { type: 'ADDED', object: node('False') },
    { type: 'DELETED', object: node('True') },
    { type: 'MODIFIED', object: node('True') },
  ];
  const { access, workload } = await serve((request, response) => {
    expect(request.url).toBe('/api/v1/nodes?watch=true&fieldSelector=metadata.name%3Da&timeoutSeconds=60');
    const bytes = Buffer.from(events.map((event) => `${JSON.stringify(event)}\n`).join(''));
    Readable.from(Array.from(bytes, (_, at) => bytes.subarray(at, at + 1))).pipe(response);
  });
  const said: string[] = [];
  const ready = await workload.waitForNodeReady(access, 'a', { signal, onProgress: (text) => said.push(text) });
  expect(ready).toMatchObject({ name: 'ä', ready: 'True' });
  expect(said).toEqual(['Node a to register', 'Node a: Kubelet: says so']);
});

test('the Kubernetes client closes its connection after the answer', async () => {
  const closedByClient: Promise<boolean>[] = [];
  const { access, workload } = await serve(({ socket }, response) => {
    closedByClient.push(once(socket, 'close').then(() => socket.readableEnded));
    response.writeHead(200, { 'Content-Type': 'application/json', 'Keep-Alive': 'timeout=600' }).end('{"items":[]}');
  });
  await workload.listNodes(access, signal);
  expect(await Promise.all(closedByClient)).toEqual([true]);
});
