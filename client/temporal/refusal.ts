import { PayloadKeyError } from '../../api/encrypted-payloads.ts';
import { causesOf, NeedsAdministratorError, NotAllowedError, SetupError, type CliError } from '../errors.ts';

// Codes of google.rpc.Code, which gRPC uses.
const PERMISSION_DENIED = 7;
const UNAUTHENTICATED = 16;

/** Returns an error with advice if a Temporal request failed for lack of a token, a permission or a payload key; otherwise undefined. */
export async function explainRefusal(error: unknown): Promise<CliError | undefined> {
  const keyError = causesOf(error).find((cause) => cause instanceof PayloadKeyError);
  if (keyError !== undefined) {
    return new SetupError({
      what: keyError.message,
      next: ['put the key into the file of SLIPWAY_PAYLOAD_KEYS_FILE, then check whether the request was carried out'],
      cause: error,
    });
  }
  // Keeps a NeedsAdministratorError, because it lists exact commands, which help more than general advice about Temporal roles.
  if (!isDenied(error) || error instanceof NeedsAdministratorError) return undefined;
  const reader = await findReader();
  if (reader !== undefined) {
    return new NotAllowedError({
      what: `${reader.user} may only read in namespace ${reader.namespace}, and this command needs the role write`,
      unchanged: 'nothing was changed, and no credential was issued',
      next: [
        `ask for a token with the permission ${reader.namespace}:write`,
        'get, describe, history, logs, watch and plan work with this token',
      ],
      cause: error,
    });
  }
  return new NotAllowedError({
    what: `Temporal refuses the request: ${causesOf(error).at(-1)?.message}`,
    unchanged: 'clusters keep running, and so does work that was accepted before',
    next: [
      'check that the token of SLIPWAY_TEMPORAL_TOKEN_FILE or TEMPORAL_API_KEY has not expired',
      "check the token's role in this namespace: reading needs the role read, and changes need the role write",
    ],
    cause: error,
  });
}

export function isDenied(error: unknown): boolean {
  const code = grpcCode(error);
  return code === PERMISSION_DENIED || code === UNAUTHENTICATED;
}

/** Returns the token's subject if the token is a JWT that has not expired and grants only the read role. Does not check the signature. */
async function findReader(): Promise<{ readonly user: string; readonly namespace: string } | undefined> {
  // Imported lazily, because every command loads this file and Temporal's packages are slow to load.
  const { loadTemporalConfig } = await import('../../config/temporal-config.mjs');
  try {
    const { connectionOptions, namespace = 'default' } = loadTemporalConfig();
    const [, payload = ''] = String(connectionOptions.apiKey).split('.');
    const claims: unknown = JSON.parse(Buffer.from(payload, 'base64url').toString());
    const { sub: user, exp = Infinity, permissions }: Readonly<Record<string, unknown>> = typeof claims === 'object' ? { ...claims } : {};
    if (typeof user !== 'string' || !/^\P{C}{1,200}$/u.test(user) || typeof exp !== 'number' || !Array.isArray(permissions)) {
      return undefined;
    }
    const has = (role: string): boolean => permissions.includes(`${namespace}:${role}`);
    return exp * 1000 > Date.now() && has('read') && !has('write') && !has('admin') ? { user, namespace } : undefined;
  } catch {
    return undefined;
  }
}

export function grpcCode(error: unknown): number | undefined {
  return causesOf(error)
    .map((cause): unknown => ('code' in cause ? cause.code : undefined))
    .find((code) => typeof code === 'number');
}
