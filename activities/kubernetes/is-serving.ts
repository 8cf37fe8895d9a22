import { request } from 'node:https';
import type { Duplex } from 'node:stream';
import { connect } from 'node:tls';
import { onePerJumpHost } from '../../domain/hosts/jump-host.ts';
import { hasSecondNetwork } from '../../domain/hosts/node-address.ts';
import { urlAddress } from '../../domain/network/reach.ts';
import type { Inventory } from '../hosts/inventory.ts';
import type { ApiServerLocation } from '../seams/workload-cluster.ts';

/** Timeout for probing one API server: long enough for a busy server, short enough for a user who is waiting. */
const timeoutMs = 3_000;

/**
 * True if one of these API servers presents a certificate signed by the cluster's CA. Any HTTP status counts, because a server that is not
 * ready or requires a login is running too.
 */
export async function isServing(
  { servers, caCertificate }: Pick<ApiServerLocation, 'servers' | 'caCertificate'>,
  signal: AbortSignal,
): Promise<boolean> {
  const answers = await Promise.all(servers.map((server) => answersAt(new URL('/readyz', server), { caCertificate, signal })));
  signal.throwIfAborted();
  return answers.includes(true);
}

/**
 * Returns `isServing` for clusters on hosts. It also asks through each jump host, and through each host with two networks that may be a
 * control plane, because the inventory may not know the cluster.
 */
export function isServingOnHosts(inventory: Pick<Inventory, 'list' | 'findJump' | 'findTunnel'>): typeof isServing {
  return async (where, signal) => {
    const entries = await inventory.list();
    const jumps = await Promise.all([
      ...onePerJumpHost(entries.map(({ host }) => host)).map((host) => inventory.findJump(host)),
      ...entries
        .filter(({ host, claim }) => hasSecondNetwork(host) && claim?.made?.role !== 'worker')
        .map(({ host }) => inventory.findTunnel(host)),
    ]);
    const answers = jumps.flatMap((jump) =>
      where.servers.map(async (server) => {
        const socket = await jump?.forward(urlAddress(server), timeoutMs).catch(() => undefined);
        return socket !== undefined && answersAt(new URL('/readyz', server), { ...where, signal, socket }).finally(() => socket.destroy());
      }),
    );
    return (await Promise.all([isServing(where, signal), ...answers])).includes(true);
  };
}

function answersAt(
  url: URL,
  { caCertificate: ca, signal, socket }: { readonly caCertificate: string; readonly signal: AbortSignal; readonly socket?: Duplex },
): Promise<boolean> {
  const way =
    socket === undefined ? { ca, agent: false } : { createConnection: () => connect({ socket, ca, host: urlAddress(url.href).host }) };
  return new Promise((resolve) => {
    const asked = request(url, { ...way, signal: AbortSignal.any([signal, AbortSignal.timeout(timeoutMs)]) }, (response) => {
      response.destroy();
      resolve(true);
    });
    // A refused connection, a timeout or a certificate of another authority means that no API server of this cluster answers here.
    asked.on('error', () => resolve(false));
    asked.end();
  });
}
