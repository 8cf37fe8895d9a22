import { once } from 'node:events';
import { request } from 'node:https';
import { setTimeout as delay } from 'node:timers/promises';
import { connect, type TLSSocket } from 'node:tls';
import { expect, test } from 'vitest';
import type { BackendState } from '../../../activities/seams/endpoint.ts';
import { startApiServer } from './api-servers.ts';
import { apiServerPort, createTestCluster, type TestCluster } from './test-cluster.ts';
import { subnetOf } from '../../../domain/network/cluster-network.ts';

/** Error when HAProxy closes a connection because it has no server for it. */
const refused = /ECONNRESET|socket hang up|disconnected/;

/** Creates a cluster with its load balancer, and API servers that are not added to it yet. */
async function withApiServers(...names: readonly string[]) {
  const testCluster = await createTestCluster();
  const { provider, signal, allocation, cluster } = testCluster;
  const scope = { cluster, allocation };
  await provider.endpoint.ensure({ ...scope, apiServerPort }, signal);
  const base = subnetOf(allocation).replace(/0\/21$/, '');
  const servers = await Promise.all(names.map((name, index) => startApiServer(testCluster, name, `${base}${10 + index}`)));
  return { ...testCluster, scope, servers };
}

/** Sends one request over a new connection. */
async function ask({ allocation }: Pick<TestCluster, 'allocation'>, path = '/'): Promise<string> {
  return new Promise((resolve, reject) => {
    const options = {
      host: '127.0.0.1',
      port: allocation.apiServerHostPort,
      path,
      rejectUnauthorized: false,
      agent: false as const,
      timeout: 5_000,
    };
    const asked = request(options, (response) => {
      let text = '';
      response.setEncoding('utf8').on('data', (chunk: string) => (text += chunk));
      response.on('end', () => (response.statusCode === 200 ? resolve(text.trim()) : reject(new Error(`status ${response.statusCode}`))));
    });
    asked
      .on('error', reject)
      .on('timeout', () => asked.destroy(new Error('no answer')))
      .end();
  });
}

/** Opens a connection that stays open like a watch. */
async function openWatch({ allocation }: TestCluster): Promise<TLSSocket> {
  const socket = connect({ host: '127.0.0.1', port: allocation.apiServerHostPort, rejectUnauthorized: false });
  socket.on('error', () => undefined);
  await once(socket, 'secureConnect');
  return socket;
}

/** Polls the load balancer until each backend has its expected state. */
async function untilBackends(at: Awaited<ReturnType<typeof withApiServers>>, states: Readonly<Record<string, BackendState['state']>>) {
  await expect
    .poll(
      async () =>
        Object.fromEntries((await at.provider.endpoint.listBackends(at.scope, at.signal)).map(({ name, state }) => [name, state])),
      { interval: 100 },
    )
    .toEqual(states);
}

test('without API servers, the load balancer exists and refuses connections', async () => {
  const at = await withApiServers();
  await expect(ask(at)).rejects.toThrow(refused);
  expect(await at.provider.endpoint.listBackends(at.scope, at.signal)).toEqual([]);
  await at.provider.endpoint.ensure({ ...at.scope, apiServerPort }, at.signal);
});

test('an API server gets requests only while its /readyz answers', async () => {
  const at = await withApiServers('a');
  const [a] = at.servers;
  if (a === undefined) throw new Error('no server');
  await a.setReady(false);
  await at.provider.endpoint.setBackends(at.scope, [a.backend], at.signal);
  const endOfDoubt = performance.now() + 3_000;
  // The API server already listens, so only the health check can keep requests away from it.
  while (performance.now() < endOfDoubt) await expect(ask(at)).rejects.toThrow(refused);
  await untilBackends(at, { a: 'down' });

  await a.setReady(true);
  await untilBackends(at, { a: 'up' });
  expect(await ask(at)).toBe('a');

  await a.setReady(false);
  await untilBackends(at, { a: 'down' });
  await expect.poll(() => ask(at).catch(String)).toMatch(refused);
});

test('the load balancer keeps the sessions of an API server that does not answer for some seconds', async () => {
  const at = await withApiServers('a');
  const [a] = at.servers;
  if (a === undefined) throw new Error('no server');
  await at.provider.endpoint.setBackends(at.scope, [a.backend], at.signal);
  await untilBackends(at, { a: 'up' });
  const watch = await openWatch(at);

  const server = at.docker.getContainer(`${at.cluster.name}-a`);
  await server.pause();
  await delay(5_000);
  await server.unpause();
  expect(await ask(at)).toBe('a');
  expect(watch.closed).toBe(false);
});

test('API servers without etcd keep their sessions until another one is ready', async () => {
  const at = await withApiServers('a', 'b');
  const [a, b] = at.servers;
  if (a === undefined || b === undefined) throw new Error('no servers');
  await at.provider.endpoint.setBackends(at.scope, [a.backend], at.signal);
  await untilBackends(at, { a: 'up' });
  const watch = (await openWatch(at)).resume();
  await at.provider.endpoint.setBackends(at.scope, [a.backend, b.backend], at.signal);
  await untilBackends(at, { a: 'up', b: 'up' });

  await Promise.all([a.setReady('but for etcd'), b.setReady('but for etcd')]);
  await untilBackends(at, { a: 'down', b: 'down' });
  // HAProxy gives a server up after five checks, one a second.
  await delay(8_000);
  expect(await ask(at)).toMatch(/^[ab]$/);
  expect(watch.closed).toBe(false);

  await b.setReady(true);
  await untilBackends(at, { a: 'down', b: 'up' });
  await expect.poll(() => watch.closed).toBe(true);
  expect(await ask(at)).toBe('b');
});

test('no request fails while API servers are added and removed, and sessions of the others continue', async () => {
  const at = await withApiServers('a', 'b', 'c');
  const [a, b, c] = at.servers;
  if (a === undefined || b === undefined || c === undefined) throw new Error('no servers');
  await at.provider.endpoint.setBackends(at.scope, [a.backend], at.signal);
  await untilBackends(at, { a: 'up' });
  const watch = await openWatch(at);

  const done = new AbortController();
  const answers = new Map<string, number>();
  const failures: unknown[] = [];
  const asking = (async () => {
    while (!done.signal.aborted) {
      await ask(at).then(
        (name) => answers.set(name, (answers.get(name) ?? 0) + 1),
        (error: unknown) => failures.push(error),
      );
    }
  })();
  await at.provider.endpoint.setBackends(at.scope, [a.backend, b.backend], at.signal);
  await untilBackends(at, { a: 'up', b: 'up' });
  await delay(500);
  await at.provider.endpoint.setBackends(at.scope, [a.backend, b.backend, c.backend], at.signal);
  await untilBackends(at, { a: 'up', b: 'up', c: 'up' });
  expect(watch.destroyed).toBe(false);
  await delay(500);
  await at.provider.endpoint.setBackends(at.scope, [b.backend, c.backend], at.signal);
  // The long-lived connection, which simulates a watch, went to the removed API server.
  if (!watch.closed) await once(watch, 'close', { signal: AbortSignal.timeout(2_000) });
  answers.delete('a');
  await delay(500);
  await at.provider.endpoint.setBackends(at.scope, [c.backend, a.backend], at.signal);
  await untilBackends(at, { a: 'up', c: 'up' });
  done.abort();
  await asking;

  expect(failures).toEqual([]);
  expect([...answers.keys()].sort()).toEqual(['a', 'b', 'c']);
});

test('setting unchanged load balancer backends does nothing, and a restarted HAProxy keeps its backends but uses only the healthy ones', async () => {
  const at = await withApiServers('a', 'b');
  const [a, b] = at.servers;
  if (a === undefined || b === undefined) throw new Error('no servers');
  await at.provider.endpoint.setBackends(at.scope, [a.backend, b.backend], at.signal);
  await untilBackends(at, { a: 'up', b: 'up' });
  const loadBalancer = at.docker.getContainer(`${at.cluster.name}-lb`);
  const changes = async () => (await loadBalancer.logs({ stdout: true, stderr: true })).toString('utf8').split('\n').length;
  const before = await changes();
  await at.provider.endpoint.setBackends(at.scope, [b.backend, a.backend], at.signal);
  expect(await changes()).toBe(before);

  await a.setReady(false);
  await loadBalancer.restart({ t: 0 });
  const answers = new Set<string>();
  await expect.poll(() => ask(at), { interval: 5 }).toBe('b');
  for (let round = 0; round < 50; round += 1) answers.add(await ask(at));
  expect([...answers]).toEqual(['b']);
  await untilBackends(at, { a: 'down', b: 'up' });
  const { NetworkSettings } = await loadBalancer.inspect();
  expect(NetworkSettings.Networks[`slipway-${at.cluster.name}`]?.IPAddress).toBe(at.allocation.loadBalancerAddress);
});
