import { readFile } from 'node:fs/promises';
import { Agent, request as httpRequest } from 'node:http';
import { z } from 'zod';
import type { Operation, RequestOf, AnswerOf, Waited } from '../../simulator/protocol.ts';
import type { SshTarget } from '../seams/command-runner.ts';
import { withinTime } from '../runtime/within-time.ts';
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

export type SimulatorClient = ReturnType<typeof createSimulatorClient>;

/**
 * Creates a client for the simulator whose address and token are in `accessFile`. Reads the file again if nothing
 * answers at the known address.
 */
export function createSimulatorClient(deps: { readonly accessFile: string }) {
  const agent = new Agent({ keepAlive: true, maxSockets: Infinity });
  let access: z.output<typeof accessFile> | undefined;

  async function send<O extends Operation>(operation: O, request: RequestOf<O>, signal: AbortSignal): Promise<AnswerOf<O>> {
    const waitMs = 'waitMs' in request ? request.waitMs : 0;
    const { status, text } = await withinTime(signal, requestMs + waitMs, (limited) => reach(operation, JSON.stringify(request), limited));
    if (status !== 200) throw new SimulatedRefusalError(refusal.parse(JSON.parse(text)).error);
    const { value }: { readonly value: AnswerOf<O> } = JSON.parse(text);
    return value;
  }

  async function reach(operation: Operation, body: string, signal: AbortSignal) {
    const known = access;
    access ??= await readAccess(deps.accessFile);
    let sent = await post({ agent, access, operation, body, signal });
    if ((sent === undefined || sent.status === 401) && known !== undefined) {
      // The simulator has restarted and has a new address or token.
      access = await readAccess(deps.accessFile);
      sent = await post({ agent, access, operation, body, signal });
    }
    if (sent === undefined) throw unreachable(`nothing listens at ${access.address}`);
    return sent;
  }

  return {
    send,

    async call<O extends Operation, T>(
      operation: O,
      request: RequestOf<O>,
      { signal, answer }: { readonly signal: AbortSignal; readonly answer: z.ZodType<T> },
    ): Promise<T> {
      return answer.parse(await send(operation, request, signal));
    },

    close: (): void => agent.destroy(),
  };
}

/** Repeats a long poll until the simulator reports success. Meanwhile passes the reason for waiting to `onProgress`. */
export async function longPoll<Result>(
  poll: (waitMs: number) => Promise<Waited<Result>>,
  onProgress: (waitingFor: string) => void,
): Promise<Result> {
  for (let waitMs = firstPollMs; ; waitMs = longPollMs) {
    const answer = await poll(waitMs);
    if (answer.done) return answer;
    onProgress(answer.waitingFor);
  }
}

/** Returns the cluster UID and Machine name that identify an SSH target in requests to the simulator. */
export function at(target: SshTarget) {
  return { cluster: target.clusterUid, machine: target.machine };
}

async function readAccess(path: string): Promise<z.output<typeof accessFile>> {
  try {
    return accessFile.parse(JSON.parse(await readFile(path, 'utf8')));
  } catch (cause) {
    throw unreachable(`its access file ${path} is missing or invalid`, cause);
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
