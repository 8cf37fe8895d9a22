import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { findApiHosts, onePerJumpHost } from '../../domain/hosts/jump-host.ts';
import type { Host } from '../../domain/hosts/host.ts';
import { describeAddress, urlAddress, type HostAndPort } from '../../domain/network/reach.ts';
import { ClusterCache } from '../runtime/cluster-cache.ts';
import type { Inventory } from '../hosts/inventory.ts';
import type { ApiAccess } from '../seams/workload-cluster.ts';
import type { Jump } from '../ssh/connection.ts';

const timeoutMs = 10_000;
/** Milliseconds for which the proxy keeps a cluster's jump hosts, because finding them reads the whole inventory. */
const keepMs = 5_000;

type Route = {
  /** Password of the proxy. It keeps other users of the worker's host out of the network behind the jump host. */
  readonly password: string;
  readonly to: HostAndPort;
  readonly hosts: readonly Host[];
  readonly readAt: number;
  /** The jump host that answered last. */
  readonly jump?: Jump;
};

/**
 * An HTTP proxy on the loopback that leads to API servers through their jump hosts. The Kubernetes client and helm both take it as the
 * `proxy-url` of a kubeconfig, and verify the API server's certificate as they do without it.
 */
export function createApiProxy(inventory: Pick<Inventory, 'list' | 'findJump'>) {
  const routes = new ClusterCache<Route>();
  const clients = new Set<Duplex>();
  const server = createServer().unref();
  let listening: Promise<unknown> | undefined;

  server.on('connect', ({ url, headers }, client) => {
    clients.add(client.on('error', () => undefined).on('close', () => clients.delete(client)));
    const [uid, password] = Buffer.from(headers['proxy-authorization']?.replace(/^Basic /, '') ?? '', 'base64')
      .toString()
      .split(':');
    const route = routes.get(`${uid} ${url}`);
    if (route?.jump === undefined || route.password !== password) return void client.end('HTTP/1.1 403 Forbidden\r\n\r\n');
    route.jump.forward(route.to, timeoutMs).then(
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
    /** Returns the proxy's URL for a cluster, or undefined if it has no jump host. @throws JumpHostError if no jump host answers */
    async urlFor({ clusterUid: uid, server: asked }: ApiAccess): Promise<string | undefined> {
      const to = urlAddress(asked);
      const key = `${uid} ${describeAddress(to)}`;
      const known = routes.get(key);
      const { hosts, readAt } =
        known !== undefined && Date.now() - known.readAt < keepMs
          ? known
          : { hosts: onePerJumpHost(findApiHosts(await inventory.list(), { uid })), readAt: Date.now() };
      const jump = hosts.length === 0 ? undefined : await chooseJump(hosts);
      const password = routes.get(key)?.password ?? randomUUID();
      routes.set(key, { password, to, hosts, readAt, ...(jump && { jump }) });
      if (jump === undefined) return undefined;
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
