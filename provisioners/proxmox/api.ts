import { once } from 'node:events';
import type { ClientRequest, IncomingMessage } from 'node:http';
import { Agent, request } from 'node:https';
import { json } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import type { TLSSocket } from 'node:tls';
import { z } from 'zod';
import { proxyEnvFor } from '../../config/http.mjs';
import { check, Refused } from '../serve-request.ts';
import type { serverSchema } from './parameters.ts';

type Server = z.output<typeof serverSchema>;
type Fields = Readonly<Record<string, string | number>>;

export const POLL_MS = 1_000;
const CONNECT_TIMEOUT_MS = 20_000;

const answerSchema = z.object({ data: z.unknown().optional(), errors: z.record(z.string(), z.string()).optional() });
const taskSchema = z.object({ status: z.string(), exitstatus: z.string().default('') });

/** Waits until a request is connected, and checks the certificate. Node sends nothing before the request's `end`. */
async function checkServer(sent: ClientRequest, { url, fingerprint }: Server): Promise<void> {
  const where = new URL(url).host;
  const socket = await untilSecure(sent).catch((error: unknown) => {
    throw new Error(`${where} does not answer: ${String(error)}`);
  });
  const shown = socket.getPeerCertificate().fingerprint256;
  if (fingerprint === undefined ? socket.authorized : shown.replaceAll(':', '') === fingerprint) return;
  const why = fingerprint === undefined ? `is not trusted (${String(socket.authorizationError)})` : 'is not the pinned one';
  throw new Error(
    `the certificate of ${where} ${why}, so the token was not sent. Its fingerprint is ${shown}. If "pvenode cert info" on the server prints the same, set it as the parameter fingerprint.`,
  );
}

async function untilSecure(sent: ClientRequest): Promise<TLSSocket> {
  const signal = AbortSignal.timeout(CONNECT_TIMEOUT_MS);
  const [socket]: TLSSocket[] = await once(sent, 'socket', { signal });
  if (socket === undefined) throw new Error('there is no connection');
  // A socket through a proxy has finished its handshake already.
  if (socket.getFinished() === undefined) await once(socket, 'secureConnect', { signal });
  return socket;
}

/** Returns an error, or a refusal if Proxmox's words say that a storage or node is full. It has no codes for that. */
function toError(text: string): Error {
  return /no space left|out of space|insufficient free space|cannot allocate memory/i.test(text)
    ? new Refused('NoCapacity', text)
    : new Error(text);
}

export type Api = ReturnType<typeof connect>;

export function connect(server: Server, token: string) {
  async function send(method: string, path: string, fields: Fields | FormData): Promise<unknown> {
    const form =
      fields instanceof FormData
        ? fields
        : new URLSearchParams(Object.entries(fields).map(([name, value]): [string, string] => [name, String(value)]));
    const hasBody = method === 'POST' || method === 'PUT';
    const encoded = new Response(hasBody ? form : '');
    // Proxmox takes no body in chunks.
    const body = Buffer.from(await encoded.arrayBuffer());
    const headers = {
      authorization: `PVEAPIToken=${token}`,
      ...(hasBody && { ...Object.fromEntries(encoded.headers), 'content-length': body.length }),
    };
    const url = new URL(`/api2/json${path}${hasBody || !(form instanceof URLSearchParams) ? '' : `?${form.toString()}`}`, server.url);
    // A new agent resumes no TLS session, in which the server would show no certificate.
    const agent = new Agent({ proxyEnv: proxyEnvFor(url), rejectUnauthorized: false, timeout: CONNECT_TIMEOUT_MS });
    const sent = request(url, { method, headers, agent });
    // The waits below report errors. Without a listener, one after the last wait would end the process.
    sent.on('error', () => undefined);
    using cleanUp = new DisposableStack();
    cleanUp.defer(() => void sent.destroy());
    await checkServer(sent, server);
    const response = await new Promise<IncomingMessage>((resolve, reject) => sent.on('response', resolve).on('error', reject).end(body));
    const { data, errors = {} } = answerSchema.safeParse(await json(response).catch(() => ({}))).data ?? {};
    if (response.statusCode === 200) return data;
    const details = Object.entries(errors).map(([name, message]) => `; ${name}: ${message.trim()}`);
    throw toError(`${method} ${path}: ${response.statusCode} ${response.statusMessage}${details.join('')}`);
  }

  const get = async <T>(path: string, schema: z.ZodType<T>, query: Fields = {}): Promise<T> =>
    check(schema, await send('GET', path, query), `the answer to GET ${path} is not valid`);

  return {
    get,
    /** Sends a request, and waits for the task that it starts. */
    async change(method: 'POST' | 'PUT' | 'DELETE', path: string, fields: Fields | FormData = {}): Promise<void> {
      const task = await send(method, path, fields);
      if (typeof task !== 'string') return;
      // A task may run on another node than the path names, as an upload does.
      const status = `/nodes/${task.split(':')[1]}/tasks/${encodeURIComponent(task)}/status`;
      for (; ; await delay(POLL_MS)) {
        const { status: state, exitstatus } = await get(status, taskSchema);
        if (state === 'running') continue;
        if (/^(OK|WARNINGS)/.test(exitstatus)) return;
        throw toError(`${method} ${path}: ${exitstatus}`);
      }
    },
  };
}
