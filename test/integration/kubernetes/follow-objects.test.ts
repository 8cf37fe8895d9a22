import { createServer, type Server } from 'node:https';
import type { ServerResponse } from 'node:http';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { createApiClients } from '../../../activities/kubernetes/api-client.ts';
import { followObjects } from '../../../activities/kubernetes/follow-objects.ts';
import { createClusterPki } from '../../../activities/pki/cluster-pki.ts';
import { createCredentials } from '../../../activities/pki/cluster-credentials.ts';
import { listen } from '../../listen.ts';

type Pod = { readonly metadata: { readonly uid: string } };

/** A timeout that outlasts the watcher's delay before it lists the objects again. */
const patient = { timeout: 60_000 };

let server: Server;
let connect: () => Promise<Awaited<ReturnType<ReturnType<typeof createApiClients>>>['config']>;
/** Objects of the API server. Events written to `watcher` reach the current watch. */
let listed: readonly string[] = [];
let watcher: ServerResponse | undefined;
const asked: string[] = [];

const event = (type: string, object: object): string => `${JSON.stringify({ type, object })}\n`;
const pod = (uid: string, resourceVersion = '1'): object => ({ metadata: { uid, resourceVersion } });

beforeAll(async () => {
  const pki = await createClusterPki(Date.now());
  const credentials = createCredentials({ secrets: { loadPki: async () => pki }, now: Date.now });
  server = createServer({ cert: pki.ca.certificatePem, key: pki.ca.privateKeyPem }, ({ url = '' }, response) => {
    asked.push(url);
    const query = new URL(url, 'https://a').searchParams;
    if (query.get('watch') === 'true') {
      response.flushHeaders();
      watcher = response;
      return;
    }
    // The fake API server returns the list in two pages.
    const [first, ...others] = listed;
    const isFirst = query.get('continue') === null;
    response.end(
      JSON.stringify({
        items: (isFirst ? [first ?? ''] : others).map((uid) => pod(uid)),
        metadata: { resourceVersion: '7', ...(isFirst && others.length > 0 ? { continue: 'next' } : {}) },
      }),
    );
  });
  const port = await listen(server);
  const clients = createApiClients({
    credentials: { ...credentials, adminKubeconfig: (uid, of) => credentials.adminKubeconfig(uid, { ...of, tlsServerName: 'kubernetes' }) },
    now: Date.now,
  });
  connect = async () => (await clients({ clusterUid: 'one', server: `https://127.0.0.1:${port}` })).config;
});
afterAll(() => {
  server.closeAllConnections();
  server.close();
});

test('watching Kubernetes objects reports all of them, then each change, including deletions while the watch was interrupted', async () => {
  listed = ['a', 'b', 'c'];
  const stopped = new AbortController();
  const pods = new Set<string>();
  const following = followObjects<Pod>(connect, {
    path: '/api/v1/pods',
    signal: stopped.signal,
    keeper: {
      add: ({ metadata }) => pods.add(metadata.uid),
      set: ({ metadata }) => pods.add(metadata.uid),
      delete: (uid) => pods.delete(uid),
      uids: () => pods,
    },
    listed: () => undefined,
    failed: () => undefined,
  });
  await vi.waitFor(() => expect(watcher).toBeDefined(), patient);
  expect([...pods]).toEqual(['a', 'b', 'c']);

  const [half, rest] = [event('ADDED', pod('d', '8')).slice(0, 20), event('ADDED', pod('d', '8')).slice(20)];
  watcher?.write(half);
  watcher?.write(`${rest}${event('DELETED', pod('a', '9'))}${event('BOOKMARK', { metadata: { resourceVersion: '12' } })}`);
  await vi.waitFor(() => expect([...pods]).toEqual(['b', 'c', 'd']), patient);

  // The API server ends a watch from time to time, and the next one continues at the same resourceVersion.
  const before = watcher;
  watcher?.end();
  await vi.waitFor(() => expect(watcher).not.toBe(before), patient);
  expect(asked.at(-1)).toContain('resourceVersion=12');

  // If the API server no longer has the watch's resourceVersion, all objects are listed again.
  listed = ['c', 'd'];
  watcher?.end(event('ERROR', { code: 410, metadata: {} }));
  await vi.waitFor(() => expect([...pods]).toEqual(['c', 'd']), patient);
  stopped.abort();
  await following;
});
