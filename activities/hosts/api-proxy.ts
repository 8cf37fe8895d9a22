import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect, Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { findApiHosts, onePerJumpHost } from '../../domain/hosts/jump-host.ts';
import type { Host } from '../../domain/hosts/host.ts';
import { hasSecondNetwork } from '../../domain/hosts/node-address.ts';
import { describeAddress, urlAddress, type HostAndPort } from '../../domain/network/reach.ts';
import { ClusterCache } from '../runtime/cluster-cache.ts';
import type { Inventory } from './inventory.ts';
import { forwardThroughAny } from './tunnel.ts';
import type { ApiAccess } from '../seams/workload-cluster.ts';
import type { Jump } from '../ssh/connection.ts';
import { JumpHostError } from '../ssh/errors.ts';

const timeoutMs = 10_000;
/** Milliseconds for which the proxy keeps a cluster's hosts, because finding them reads the whole inventory. */
const keepMs = 5_000;

type Route = {
  /** Password of the proxy. It keeps other users of the worker's host out of the network behind the jump host. */
  readonly password: string;
  readonly to: HostAndPort;
  /** The hosts of the cluster's control planes and endpoint. */
  readonly hosts: readonly Host[];
  readonly readAt: number;
  /** The jump host that answered last. */
  readonly jump?: Jump;
};

/**
 * An HTTP proxy on the loopback that leads to API servers through their jump hosts, or through their own hosts if those have two networks.
 * The Kubernetes client and helm both take it as the `proxy-url` of a kubeconfig, and still verify the API server's certificate.
 */
export function createApiProxy(inventory: Pick<Inventory, 'list' | 'findJump' | 'findTunnel'>) {
  const routes = new ClusterCache<Route>();
  const clients = new Set<Duplex>();
  const server = createServer().unref();
  let listening: Promise<unknown> | undefined;

  /** For each cluster, the name of the host that forwarded its latest connection. */
  const lastHosts = new ClusterCache<string>();

  /** Prefers the cluster's own hosts, because in the worker's network a private address may belong to another machine. */
  const open = async (uid: string, { hosts, jump, to }: Route): Promise<Duplex> => {
    const last = lastHosts.get(uid);
    const own = hosts.filter(hasSecondNetwork).toSorted((a, b) => Number(b.name === last) - Number(a.name === last));
    try {
      const { host, socket } = await forwardThroughAny(inventory, own, to, timeoutMs);
      lastHosts.set(uid, host.name);
      return socket;
    } catch (error) {
      // Tries another way only if no host forwards. Otherwise the endpoint itself is down.
      if (!(error instanceof AggregateError && error.errors.every((each) => each instanceof JumpHostError))) throw error;
      return jump === undefined ? connectDirectly(to) : jump.forward(to, timeoutMs);
    }
  };

  server.on('connect', ({ url, headers }, client) => {
    clients.add(client.on('error', () => undefined).on('close', () => clients.delete(client)));
    const [uid = '', password] = Buffer.from(headers['proxy-authorization']?.replace(/^Basic /, '') ?? '', 'base64')
      .toString()
      .split(':');
    const route = routes.get(`${uid} ${url}`);
    if (route === undefined || route.password !== password) return void client.end('HTTP/1.1 403 Forbidden\r\n\r\n');
    open(uid, route).then(
      (socket) => {
        if (client.destroyed) return void socket.destroy();
        client.write('HTTP/1.1 200 OK\r\n\r\n');
        client.once('close', () => socket.destroy());
        socket.once('close', () => client.end(() => client.destroy()));
        return void client.pipe(socket).pipe(client);
      },
      // Resets the connection, because the Kubernetes client reports a proxy's error status as a cancelled request.
      () => client instanceof Socket && client.resetAndDestroy(),
    );
  });

  /** Returns the first jump host that answers. @throws JumpHostError */
  const chooseJump = async (hosts: readonly Host[]): Promise<Jump> => {
    const answering = hosts.map(async (host) => {
      const jump = await inventory.findJump(host);
      await jump?.check(timeoutMs);
      return jump ?? Promise.reject(new TypeError(`host ${host.name} has no jump host`));
    });
    return Promise.any(answering).catch(({ errors }: AggregateError) => Promise.reject(errors[0]));
  };

  return {
    /** Returns the proxy's URL for a cluster, or undefined if it needs none. @throws JumpHostError if no jump host answers */
    async urlFor({ clusterUid: uid, server: asked }: ApiAccess): Promise<string | undefined> {
      const to = urlAddress(asked);
      const key = `${uid} ${describeAddress(to)}`;
      const known = routes.get(key);
      const { hosts, readAt } =
        known !== undefined && Date.now() - known.readAt < keepMs
          ? known
          : { hosts: findApiHosts(await inventory.list(), { uid }), readAt: Date.now() };
      const behind = onePerJumpHost(hosts);
      const jump = behind.length === 0 ? undefined : await chooseJump(behind);
      const password = routes.get(key)?.password ?? randomUUID();
      routes.set(key, { password, to, hosts, readAt, ...(jump && { jump }) });
      if (jump === undefined && !hosts.some(hasSecondNetwork)) return undefined;
      await (listening ??= once(server.listen(0, '127.0.0.1'), 'listening'));
      const address = server.address();
      return `http://${uid}:${password}@127.0.0.1:${typeof address === 'object' ? address?.port : address}`;
    },
    close(): void {
      server.close();
      for (const client of clients) client.destroy();
    },
  };
}

async function connectDirectly(to: HostAndPort): Promise<Duplex> {
  const socket = connect({ ...to, noDelay: true }).on('error', () => undefined);
  try {
    await once(socket, 'connect', { signal: AbortSignal.timeout(timeoutMs) });
    return socket;
  } catch (error) {
    socket.destroy();
    throw error;
  }
}
