import { createHash, timingSafeEqual } from 'node:crypto';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { readUpTo } from '../../api/read/read-up-to.ts';
import { scrub } from '../../domain/secrets/scrub.ts';
import { readToken } from '../runtime/read-token.ts';
import { readAlertMessage } from './alert-message.ts';
import type { AlertTaker } from './take-alerts.ts';

export type ListenAddress = { readonly host: string; readonly port: number };

const path = '/alerts';
const longestMessage = 1024 * 1024;
/** Timeout for receiving a whole HTTP request. Short, because Alertmanager sends a finished message at once. */
const patienceMs = 10_000;

type Answer = { readonly status: number; readonly text: string; readonly headers?: Readonly<Record<string, string>> };

/**
 * Starts the HTTP server for Alertmanager's webhook. Alertmanager repeats messages that were answered with 5xx, so only
 * temporary failures get such a status.
 * @throws Error if the address cannot be used or the token cannot be read
 */
export async function receiveAlerts(
  { address: { host, port }, tokenFile }: { readonly address: ListenAddress; readonly tokenFile: string },
  { take, failed }: { readonly take: AlertTaker; readonly failed: (reason: string) => void },
): Promise<Server> {
  // Reads the token file for each message, so that users can replace the token.
  const token = async (): Promise<string> => {
    const text = await readToken(tokenFile, 'SLIPWAY_ALERTS_TOKEN_FILE');
    if (text === '') throw new Error(`${tokenFile} (SLIPWAY_ALERTS_TOKEN_FILE) is empty`);
    return text;
  };
  await token();

  const answer = async (request: IncomingMessage): Promise<Answer> => {
    if (!isSame(/^bearer +(.*)$/i.exec(request.headers.authorization ?? '')?.[1] ?? '', await token())) {
      return {
        status: 401,
        text: 'the request has no bearer token, or not the one in SLIPWAY_ALERTS_TOKEN_FILE',
        headers: { 'www-authenticate': 'Bearer' },
      };
    }
    if (request.url !== path) return { status: 404, text: `send alerts to the path ${path}` };
    if (request.method !== 'POST') return { status: 405, text: 'send alerts with the method POST', headers: { allow: 'POST' } };
    const isTooLong = Number(request.headers['content-length'] ?? 0) > longestMessage;
    // Keeps the connection open, because a client that is still sending would otherwise miss the answer.
    const body = isTooLong ? undefined : await readUpTo(request.iterator({ destroyOnReturn: false }), longestMessage);
    if (body === undefined) {
      return { status: 413, text: `the message is larger than ${longestMessage} bytes; add labels to group_by in Alertmanager` };
    }
    const message = readAlertMessage(body);
    if ('wrong' in message) return { status: 400, text: `the request is not a valid Alertmanager webhook message: ${message.wrong}` };
    await take(message.alerts, message.group);
    return { status: 200, text: 'taken' };
  };

  const respond = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const { status, text, headers } = await answer(request).catch((error: unknown): Answer => {
      // Logs nothing if the client that sent the alerts has disconnected.
      if (!request.destroyed || request.complete) failed(scrub(error instanceof Error ? error.message : String(error)));
      return { status: 503, text: "the alert could not be forwarded to its cluster; the worker's log has the reason" };
    });
    response.writeHead(status, { 'content-type': 'text/plain; charset=utf-8', ...headers }).end(`${text}\n`);
    request.resume();
  };

  const server = createServer(
    { requestTimeout: patienceMs, headersTimeout: patienceMs, connectionsCheckingInterval: patienceMs },
    (request, response) => void respond(request, response),
  );
  await new Promise<void>((resolve, reject) => {
    server.once('error', (error) =>
      reject(new Error(`the worker cannot listen at ${host}:${port} (SLIPWAY_ALERTS_ADDRESS): ${error.message}`)),
    );
    server.listen(port, host, resolve);
  });
  return server;
}

/** Compares two tokens in constant time, so that response times reveal nothing about the right one. */
function isSame(given: string, wanted: string): boolean {
  const [a, b] = [given, wanted].map((text) => createHash('sha256').update(text).digest());
  return a !== undefined && b !== undefined && timingSafeEqual(a, b);
}
