import { request } from 'node:https';
import type { Duplex } from 'node:stream';
import { connect } from 'node:tls';
import { urlAddress } from '../../domain/network/reach.ts';
import type { ApiServerLocation } from '../seams/workload-cluster.ts';

/** Timeout for probing one API server: long enough for a busy server, short enough for a user who is waiting. */
export const timeoutMs = 3_000;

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

export function answersAt(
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
