import { readFile } from 'node:fs/promises';
import { Agent, request as httpRequest } from 'node:http';
import { z } from 'zod';
import type { Operation, RequestOf } from '../../simulator/protocol.ts';
import { withinTime } from '../within-time.ts';
import { SimulatedRefusalError, SimulatorUnreachableError } from './errors.ts';

/** Content of the file that tells clients how to reach the simulator. simulator/main.ts writes it. */
const accessFile = z.object({ address: z.url(), token: z.string().min(32) });
const refusal = z.object({ error: z.object({ name: z.string(), message: z.string() }) });

/** Request timeout in milliseconds, as for a real API server. Long polls get their waiting time in addition. */
const requestMs = 15_000;
/** Milliseconds that one long poll waits for a condition before the client repeats it. */
const longPollMs = 20_000;
/** Milliseconds of the first long poll to the simulator. It is shorter, so that the user soon sees what is being waited for. */
const firstPollMs = 2000;

// These schemas are created once and not per request, because zod compiles each schema at its first use.
const answered = z.object({ value: z.unknown() });
const progress = z.union([z.object({ done: z.literal(false), waitingFor: z.string() }), z.looseObject({ done: z.literal(true) })]);

export type SimulatorClient = ReturnType<typeof createSimulatorClient>;

/**
 * Creates a client for the simulator whose address and token are in `accessFile`. Reads the file again if nothing
 * answers at the known address.
 */
export function createSimulatorClient(deps: { readonly accessFile: string }) {
  const agent = new Agent({ keepAlive: true, maxSockets: Infinity });
  let access: z.output<typeof accessFile> | undefined;

  async function call<O extends Operation, T>(
    operation: O,
    request: RequestOf<O>,
    options: { readonly signal: AbortSignal; readonly answer: z.ZodType<T>; readonly waitMs?: number },
  ): Promise<T> {
    const parsed = await withinTime(options.signal, requestMs + (options.waitMs ?? 0), (signal) => ask(operation, request, signal));
    return options.answer.parse(answered.parse(parsed).value);
  }

  async function ask<O extends Operation>(operation: O, request: RequestOf<O>, signal: AbortSignal): Promise<unknown> {
    const known = access;
    access ??= await readAccess(deps.accessFile);
    const body = JSON.stringify(request);
    let sent = await post({ agent, access, operation, body, signal });
    if ((sent === undefined || sent.status === 401) && known !== undefined) {
      // The simulator has restarted and has a new address or token.
      access = await readAccess(deps.accessFile);
      sent = await post({ agent, access, operation, body, signal });
    }
    if (sent === undefined) throw unreachable(`nothing listens at ${access.address}`);
    const parsed: unknown = JSON.parse(sent.text);
    if (sent.status !== 200) throw new SimulatedRefusalError(refusal.parse(parsed).error);
    return parsed;
  }

  return {
    call,

    /** Repeats a long poll until the simulator reports that it is done. Passes what it waits for to `onProgress`. */
    async waitFor<O extends Operation, T>(
      operation: O,
      request: (waitMs: number) => RequestOf<O>,
      options: { readonly signal: AbortSignal; readonly done: z.ZodType<T>; readonly onProgress: (waitingFor: string) => void },
    ): Promise<T> {
      const { signal, done, onProgress } = options;
      for (let waitMs = firstPollMs; ; waitMs = longPollMs) {
        const answer = await call(operation, request(waitMs), { signal, answer: progress, waitMs });
        if (answer.done) return done.parse(answer);
        onProgress(answer.waitingFor);
      }
    },

    close: (): void => agent.destroy(),
  };
}

async function readAccess(path: string): Promise<z.output<typeof accessFile>> {
  try {
    return accessFile.parse(JSON.parse(await readFile(path, 'utf8')));
  } catch (cause) {
    throw unreachable(`it has not written ${path}`, cause);
  }
}

function unreachable(why: string, cause?: unknown): SimulatorUnreachableError {
  return new SimulatorUnreachableError(`the simulator does not run: ${why}. Nothing was changed. Run: slipway up --simulator`, { cause });
}

/** Sends a request. Returns undefined if nothing listens at the address. */
async function post(sent: {
  readonly agent: Agent;
  readonly access: z.output<typeof accessFile>;
  readonly operation: string;
  readonly body: string;
  readonly signal: AbortSignal;
}): Promise<{ readonly status: number; readonly text: string } | undefined> {
  const { agent, access, operation, body, signal } = sent;
  const headers = {
    authorization: `Bearer ${access.token}`,
    'content-type': 'application/json',
    'content-length': Buffer.byteLength(body),
  };
  return new Promise((resolve, reject) => {
    const request = httpRequest(`${access.address}/v1/${operation}`, { method: 'POST', agent, headers, signal }, (response) => {
      let text = '';
      response.setEncoding('utf8').on('data', (chunk: string) => (text += chunk));
      response.once('end', () => resolve({ status: response.statusCode ?? 0, text }));
      response.once('error', reject);
    });
    request.once('error', (error: NodeJS.ErrnoException) => {
      // The simulator may close an idle connection just when it is used again. A retry is safe, because every operation
      // is idempotent.
      if (error.code === 'ECONNREFUSED' || (error.code === 'ECONNRESET' && request.reusedSocket)) resolve(undefined);
      else reject(signal.aborted && signal.reason instanceof Error ? signal.reason : error);
    });
    request.end(body);
  });
}
