import type { ServerResponse, RequestListener } from 'node:http';
import { expect, test, vi } from 'vitest';
import { followObjects } from '../../../activities/kubernetes/follow-objects.ts';
import { startApiServer } from './api-server.ts';

type Pod = { readonly metadata: { readonly uid: string } };

/** A timeout longer than the delay before an interrupted Kubernetes watch lists its objects again. */
const patient = { timeout: 60_000 };

/** The Pods that the fake API server lists. Events written to `watcher` reach the current watch. */
let listed: readonly string[] = [];
let watcher: ServerResponse | undefined;
const asked: string[] = [];

const event = (type: string, object: object): string => `${JSON.stringify({ type, object })}\n`;
const pod = (uid: string, resourceVersion = '1'): object => ({ metadata: { uid, resourceVersion } });

const answer: RequestListener = ({ url = '' }, response) => {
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
};

test('watching Kubernetes objects reports all of them, then each change, including deletions while the watch was interrupted', async () => {
  const { access, clientsOf } = await startApiServer(answer);
  const connect = async () => (await clientsOf(access)).config;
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
