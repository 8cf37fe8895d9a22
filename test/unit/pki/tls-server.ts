import { once } from 'node:events';
import { connect, createServer } from 'node:tls';
import { onTestFinished } from 'vitest';
import { z } from 'zod';
import { listen } from '../../listen.ts';

export type TlsIdentity = { readonly cert: string; readonly key: string };

const answerSchema = z.object({
  /** Null if the client's certificate is valid and signed by the trusted authority, else OpenSSL's error code. */
  refusal: z.string().nullable(),
  subject: z.unknown().optional(),
});

/**
 * Starts a TLS server that trusts the clients of one CA, as an API server does, and answers with the result of checking the client's
 * certificate. It uses the CA certificate itself as its serving certificate.
 */
export async function startTlsServer(ca: { readonly certificatePem: string; readonly privateKeyPem: string }) {
  const listener = createServer(
    {
      cert: ca.certificatePem,
      key: ca.privateKeyPem,
      ca: ca.certificatePem,
      requestCert: true,
      rejectUnauthorized: false,
    },
    (socket) => {
      socket.on('error', () => undefined);
      const refusal = socket.authorized ? null : String(socket.authorizationError);
      socket.end(JSON.stringify({ refusal, subject: socket.getPeerCertificate().subject }));
    },
  );
  onTestFinished(() => void listener.close());
  return { port: await listen(listener) };
}

/** Calls the TLS server as kubectl would: verifies the server's certificate and presents the client's. */
export async function callTlsServer(call: {
  readonly port: number;
  readonly ca: string;
  readonly client?: TlsIdentity;
}): Promise<z.infer<typeof answerSchema>> {
  const socket = connect({ host: '127.0.0.1', port: call.port, ca: call.ca, servername: 'kubernetes', ...call.client });
  // Ignores socket errors after the server's answer, because the server may close the connection first.
  socket.on('error', () => undefined);
  socket.setEncoding('utf8');
  socket.setTimeout(5_000, () => socket.destroy(new Error('the server did not answer')));
  let answer = '';
  socket.on('data', (part: string) => (answer += part));
  await once(socket, 'end');
  return answerSchema.parse(JSON.parse(answer));
}
