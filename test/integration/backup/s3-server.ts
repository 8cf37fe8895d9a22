import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import { onTestFinished } from 'vitest';
import type { CertificateAndKey } from '../../../activities/pki/certificate-authority.ts';
import { listen } from '../../listen.ts';

export type S3Request = {
  readonly method: string;
  readonly host: string;
  readonly path: string;
  readonly query: URLSearchParams;
  /** Region in the signature of the request. */ readonly region: string;
};
export type S3Answer = { readonly status: number; readonly body?: string; readonly headers?: Readonly<Record<string, string>> } | 'silence';

/** Starts a local server that answers S3 requests with `answer` and records them. `certificate` must be for "localhost". */
export async function startS3Server(answer: (request: S3Request) => S3Answer, certificate?: CertificateAndKey) {
  const requests: S3Request[] = [];
  const respond = async (message: IncomingMessage, response: ServerResponse): Promise<void> => {
    await message.resume().toArray();
    const { pathname, searchParams } = new URL(message.url ?? '/', 'http://127.0.0.1');
    const region = /Credential=[^/]+\/\d+\/([^/]+)\//.exec(message.headers.authorization ?? '')?.[1] ?? '';
    const request = { method: message.method ?? '', host: message.headers.host ?? '', path: pathname, query: searchParams, region };
    requests.push(request);
    const said = answer(request);
    if (said === 'silence') return;
    response.writeHead(said.status, said.headers).end(message.method === 'HEAD' ? undefined : said.body);
  };
  const handle = (message: IncomingMessage, response: ServerResponse): void => {
    // A client may stop while it is still sending; the request is then closed.
    respond(message, response).catch(() => response.destroy());
  };
  const server =
    certificate === undefined
      ? createServer(handle)
      : createSecureServer({ cert: certificate.certificatePem, key: certificate.privateKeyPem }, handle);
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  const port = await listen(server);
  return { endpoint: certificate === undefined ? `http://127.0.0.1:${port}` : `https://localhost:${port}`, requests };
}

export function s3Error(status: number, code: string, headers: Readonly<Record<string, string>> = {}): S3Answer {
  return { status, body: `<Error><Code>${code}</Code><Message>${code}, as the server says</Message></Error>`, headers };
}
