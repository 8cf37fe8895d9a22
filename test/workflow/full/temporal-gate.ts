import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect, createSecureServer, type IncomingHttpHeaders, type ServerHttp2Stream } from 'node:http2';
import { join } from 'node:path';
import { TLSSocket } from 'node:tls';
import { onTestFinished } from 'vitest';

const PERMISSION_DENIED = '7';

/** Writes NAME.crt and NAME.key to the folder. The certificate "ca" signs all others. */
export function issueCertificate(folder: string, name: string): void {
  const leaf = ['-CA', 'ca.crt', '-CAkey', 'ca.key', '-addext', 'basicConstraints=CA:FALSE', '-addext', `subjectAltName=DNS:${name}`];
  const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-keyout', `${name}.key`];
  const args = ['req', '-x509', ...key, '-subj', `/CN=${name}`, '-out', `${name}.crt`, ...(name === 'ca' ? [] : leaf)];
  execFileSync('openssl', args, { cwd: folder, stdio: 'pipe' });
}

/**
 * Starts a proxy that adds mutual TLS and authorization to Temporal's dev server, under the server name "temporal". It refuses a call
 * unless `allowed` contains both the client certificate's name and the bearer token.
 */
export async function startGate(folder: string, temporal: string) {
  for (const name of ['ca', 'temporal']) issueCertificate(folder, name);
  const read = (name: string): Buffer => readFileSync(join(folder, name));
  const allowed = new Set<string>();
  const upstream = connect(`http://${temporal}`);
  const server = createSecureServer({ ca: read('ca.crt'), cert: read('temporal.crt'), key: read('temporal.key'), requestCert: true });
  const sessions = new Set<{ destroy(): void }>([upstream]);
  server.on('session', (session) => sessions.add(session));
  server.on('stream', (stream: ServerHttp2Stream, headers: IncomingHttpHeaders) => {
    stream.on('error', () => undefined);
    const socket = stream.session?.socket;
    const client = socket instanceof TLSSocket ? String(socket.getPeerCertificate().subject.CN) : '';
    if (allowed.has(client) && allowed.has(headers.authorization?.replace('Bearer ', '') ?? '')) {
      forward(stream, upstream.request({ ...headers, ':scheme': 'http' }));
    } else {
      const refusal = { 'content-type': 'application/grpc', 'grpc-status': PERMISSION_DENIED, 'grpc-message': 'Request unauthorized.' };
      stream.respond(refusal, { endStream: true });
    }
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    for (const session of sessions) session.destroy();
    server.close();
  });
  const address = server.address();
  return { address: `127.0.0.1:${typeof address === 'object' ? address?.port : ''}`, allowed };
}

function forward(stream: ServerHttp2Stream, request: ReturnType<ReturnType<typeof connect>['request']>): void {
  let trailers: IncomingHttpHeaders = {};
  stream.pipe(request);
  stream.on('close', () => request.close(8));
  stream.on('wantTrailers', () => stream.sendTrailers(trailers));
  request.on('error', () => stream.destroy());
  request.on('trailers', (received: IncomingHttpHeaders) => (trailers = received));
  request.on('response', (headers) => {
    if (stream.closed || stream.destroyed) return;
    const hasEnded = 'grpc-status' in headers;
    stream.respond(headers, hasEnded ? { endStream: true } : { waitForTrailers: true });
    if (!hasEnded) request.pipe(stream);
  });
}
