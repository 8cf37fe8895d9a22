import { text } from 'node:stream/consumers';
import type { z } from 'zod';
import { PROVISIONER_API_VERSION, provisionerRequestSchema } from '../api/provisioner-protocol.ts';
import type { ProvisionerRefusal, ProvisionerRequest } from '../api/provisioner-protocol.ts';

/** The cloud cannot serve a request now, for example because of a quota. The provisioner reports this as a refusal, not a failure. */
export class Refused extends Error {
  readonly reason: ProvisionerRefusal['reason'];

  constructor(reason: ProvisionerRefusal['reason'], message: string) {
    super(message);
    this.reason = reason;
  }
}

/** Reads one request from standard input, and prints the answer of `serve`, its refusal or its error. */
export async function serveRequest(usage: string, serve: (request: ProvisionerRequest) => Promise<object>): Promise<void> {
  try {
    answer(await serve(await readRequest(usage)));
  } catch (error) {
    if (error instanceof Refused) {
      answer({ kind: 'Refusal', reason: error.reason, message: error.message });
    } else {
      process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`);
      process.exitCode = 1;
    }
  }
}

/** Returns an environment variable's trimmed value. @throws Error if it is unset or empty */
export function requireVariable(name: string): string {
  const value = process.env[name]?.trim();
  if (value) return value;
  throw new Error(`the variable ${name} is not set. Nothing was changed. Give it in the env of the pool's provisioner.`);
}

export function check<T>(schema: z.ZodType<T>, value: unknown, problem: string): T {
  const parsed = schema.safeParse(value);
  if (parsed.success) return parsed.data;
  const issues = parsed.error.issues.map(({ path, message }) => (path.length === 0 ? message : `${path.join('.')}: ${message}`));
  throw new Error(`${problem}: ${issues.join('; ')}. Nothing was changed.`);
}

async function readRequest(usage: string): Promise<ProvisionerRequest> {
  if (process.argv.length > 2 || process.stdin.isTTY) throw new Error(usage);
  let value: unknown;
  try {
    value = JSON.parse(await text(process.stdin));
  } catch {
    // Drops the JSON parser's message, because it would quote the request, which holds a private key.
    throw new Error(`standard input is not JSON. ${usage}`);
  }
  const request = check(provisionerRequestSchema, value, 'the request is not valid');
  // Requires Slipway's tags, because without them a request would also match the machines of other installations, pools or clusters.
  const needed = ['installation', 'pool', ...('order' in request ? ['order'] : []), ...('cluster' in request ? ['cluster'] : [])];
  const missing = needed.find((name) => !request.tags[`slipway-${name}`]);
  if (missing !== undefined) throw new Error(`the request lacks the tag slipway-${missing}. Nothing was changed.`);
  return request;
}

function answer(fields: object): void {
  process.stdout.write(`${JSON.stringify({ apiVersion: PROVISIONER_API_VERSION, ...fields })}\n`);
}
