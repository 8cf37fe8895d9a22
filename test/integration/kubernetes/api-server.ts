import type { RequestListener } from 'node:http';
import { createServer } from 'node:https';
import { onTestFinished } from 'vitest';
import { createApiClients } from '../../../activities/kubernetes/api-client.ts';
import { createCertificateAuthority } from '../../../activities/pki/certificate-authority.ts';
import { listen } from '../../listen.ts';

// The fake API server uses the CA certificate itself as its serving certificate, so the CA is named "kubernetes".
const { certificatePem: cert, privateKeyPem: key } = await createCertificateAuthority({ commonName: 'kubernetes', now: Date.now() });

/** Starts an HTTPS server that answers in place of an API server until the test ends, and returns the worker's clients for it. */
export async function startApiServer(answer: RequestListener) {
  const listener = createServer({ cert, key }, (request, response) =>
    answer(request, response.setHeader('content-type', 'application/json')),
  );
  onTestFinished(() => {
    listener.closeAllConnections();
    listener.close();
  });
  const server = `https://127.0.0.1:${await listen(listener)}`;
  const kubeconfig = JSON.stringify({
    clusters: [{ name: 'a', cluster: { server, 'certificate-authority-data': btoa(cert), 'tls-server-name': 'kubernetes' } }],
    users: [{ name: 'a', user: {} }],
    contexts: [{ name: 'a', context: { cluster: 'a', user: 'a' } }],
    'current-context': 'a',
  });
  const clientsOf = createApiClients({ credentials: { adminKubeconfig: async () => kubeconfig }, now: Date.now });
  return { access: { clusterUid: 'one', server }, clientsOf };
}
