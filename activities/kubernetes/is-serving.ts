import { request } from 'node:https';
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

function answersAt(
  url: URL,
  { caCertificate, signal }: { readonly caCertificate: string; readonly signal: AbortSignal },
): Promise<boolean> {
  return new Promise((resolve) => {
    const asked = request(
      url,
      { ca: caCertificate, agent: false, signal: AbortSignal.any([signal, AbortSignal.timeout(timeoutMs)]) },
      (response) => {
        response.destroy();
        resolve(true);
      },
    );
    // A refused connection, a timeout or a certificate of another authority means that no API server of this cluster answers here.
    asked.on('error', () => resolve(false));
    asked.end();
  });
}
