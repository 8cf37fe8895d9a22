import { hash, timingSafeEqual } from 'node:crypto';
import { createServer, type IncomingMessage, type Server } from 'node:http';
import { z } from 'zod';
import type { Payload } from '../../api/compact-payloads.ts';
import { payloadConverter, PayloadKeyError, type PayloadKeys } from '../../api/encrypted-payloads.ts';
import { readUpTo } from '../../api/read/read-up-to.ts';

/** Temporal's limit for a message is 4 MiB, and the Web UI may send the payloads of several events at once. */
const LARGEST_BODY = 32 * 1024 * 1024;

const bytes = z.base64().transform((text): Uint8Array => Buffer.from(text, 'base64'));
const bodySchema = z.object({
  payloads: z.array(z.object({ metadata: z.record(z.string(), bytes).nullable().default(null), data: bytes.nullable().default(null) })),
});

/** `secretPath` is the path with which each request's must begin, such as "/slipway-0a1b". */
type Settings = { readonly keys: PayloadKeys | undefined; readonly origins: readonly string[]; readonly secretPath?: string };
type Answer = { readonly status: number; readonly body?: object };

/**
 * Creates a Temporal codec server (POST /decode and /encode). It has no TLS, so it must listen only on loopback. Browser
 * requests are accepted only from `origins`, so that other websites cannot use it to decrypt payloads.
 */
export function createCodecServer(settings: Settings): Server {
  return createServer((request, response) => {
    const { origin } = request.headers;
    if (origin !== undefined && settings.origins.includes(origin)) {
      response.setHeader('Access-Control-Allow-Origin', origin);
      response.setHeader('Access-Control-Allow-Headers', 'Content-Type, X-Namespace, Authorization, Authorization-Extras');
      response.setHeader('Access-Control-Allow-Methods', 'POST');
      response.setHeader('Access-Control-Allow-Credentials', 'true');
      response.setHeader('Access-Control-Allow-Private-Network', 'true');
    }
    void answer(request, settings)
      .catch((error: unknown) =>
        refusal(400, error instanceof PayloadKeyError ? error.message : "the request's body is not a list of payloads"),
      )
      .then(({ status, body }) => response.writeHead(status, { 'Content-Type': 'application/json' }).end(JSON.stringify(body)));
  });
}

async function answer(request: IncomingMessage, { keys, origins, secretPath = '' }: Settings): Promise<Answer> {
  const { origin } = request.headers;
  if (origin !== undefined && !origins.includes(origin)) return refusal(403, 'this origin is not allowed: name it with --origin');
  const [wanted, given] = [secretPath, request.url?.slice(0, secretPath.length) ?? ''];
  if (!timingSafeEqual(hash('sha256', wanted, 'buffer'), hash('sha256', given, 'buffer'))) {
    return refusal(403, 'use the whole address that "slipway codec-server" has printed');
  }
  const action = /\/(decode|encode)$/.exec(request.url?.split('?')[0] ?? '')?.[1];
  if (action === undefined) return refusal(404, 'use POST /decode or /encode');
  if (request.method === 'OPTIONS') return { status: 204 };
  if (request.method !== 'POST') return refusal(405, 'use POST /decode or /encode');
  const body = await readUpTo(request, LARGEST_BODY);
  if (body === undefined) return refusal(413, 'the body is larger than 32 MiB');

  let payloads: Payload[] = bodySchema.parse(JSON.parse(new TextDecoder().decode(body))).payloads;
  const { payloadCodecs } = payloadConverter(keys);
  if (action === 'encode') for (const codec of payloadCodecs) payloads = await codec.encode(payloads);
  else for (const codec of payloadCodecs.toReversed()) payloads = await codec.decode(payloads);
  return { status: 200, body: { payloads: payloads.map(toJson) } };
}

function toJson({ metadata, data }: Payload): object {
  const entries = Object.entries(metadata ?? {}).map(([name, value]) => [name, Buffer.from(value).toString('base64')]);
  return { metadata: Object.fromEntries(entries), ...(data == null ? {} : { data: Buffer.from(data).toString('base64') }) };
}

function refusal(status: number, message: string): Answer {
  return { status, body: { message } };
}
