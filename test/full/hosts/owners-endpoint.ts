import { request } from 'node:https';
import { connect, createServer, type Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { docker } from '../../e2e/harness/docker.ts';
import type { TestHosts } from './test-hosts.ts';

export type OwnersEndpoint = { readonly host: string; readonly port: number; readonly close: () => Promise<void> };

const apiServerPort = 6443;

/** Starts a load balancer that Slipway does not manage. It forwards to every host with a ready API server. */
export async function startOwnersEndpoint({ hosts, network }: TestHosts): Promise<OwnersEndpoint> {
  const { IPAM } = await docker.getNetwork(network).inspect();
  const host = IPAM?.Config?.[0]?.['Gateway'] ?? '';
  const ready = new Set<string>();
  const sockets = new Set<Socket>();
  const server = createServer((client) => {
    const [address] = ready;
    if (address === undefined) return void client.destroy();
    const upstream = connect(apiServerPort, address);
    for (const [from, to] of [
      [client, upstream],
      [upstream, client],
    ] as const) {
      sockets.add(from);
      from.on('error', () => to.destroy());
      from.on('close', () => {
        sockets.delete(from);
        to.destroy();
      });
      from.pipe(to);
    }
  });
  await new Promise<void>((resolve, reject) => server.once('error', reject).listen(0, host, resolve));
  const abort = new AbortController();
  const watching = (async () => {
    while (!abort.signal.aborted) {
      const answers = await Promise.all(hosts.map(async ({ address }) => ({ address, isReady: await isReady(address) })));
      for (const { address, isReady: answers200 } of answers) ready[answers200 ? 'add' : 'delete'](address);
      await delay(500);
    }
  })();
  const address = server.address();
  if (address === null || typeof address === 'string') throw new Error('the endpoint has no port');
  return {
    host,
    port: address.port,
    async close() {
      abort.abort();
      await watching;
      for (const socket of sockets) socket.destroy();
      await new Promise((resolve) => void server.close(resolve));
    },
  };
}

function isReady(host: string): Promise<boolean> {
  return new Promise((resolve) => {
    const asked = request(
      { host, port: apiServerPort, path: '/readyz', rejectUnauthorized: false, agent: false, timeout: 2000 },
      (response) => {
        response.resume();
        resolve(response.statusCode === 200);
      },
    );
    asked.on('timeout', () => asked.destroy());
    asked.on('error', () => resolve(false));
    asked.end();
  });
}
