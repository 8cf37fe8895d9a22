import { PayloadKeyError } from '../../api/encrypted-payloads.ts';
import { NotAllowedError, SetupError, type CliError } from '../errors.ts';

// Codes of google.rpc.Code, which gRPC uses.
const PERMISSION_DENIED = 7;
const UNAUTHENTICATED = 16;

/** Returns the error for the user if a token, a permission or a key of payloads is missing; otherwise undefined. */
export function explainRefusal(error: unknown): CliError | undefined {
  const keyError = causesOf(error).find((cause) => cause instanceof PayloadKeyError);
  if (keyError !== undefined) {
    return new SetupError({ what: keyError.message, next: ['with the key, check whether the request was carried out'], cause: error });
  }
  const code = grpcCode(error);
  if (code !== PERMISSION_DENIED && code !== UNAUTHENTICATED) return undefined;
  return new NotAllowedError({
    what: `Temporal refuses the request: ${causesOf(error).at(-1)?.message}`,
    unchanged: 'clusters go on running, and so does work that was accepted before',
    next: ['check that the token of SLIPWAY_TEMPORAL_TOKEN_FILE or TEMPORAL_API_KEY has not expired, and may write in this namespace'],
    cause: error,
  });
}

export function grpcCode(error: unknown): number | undefined {
  return causesOf(error)
    .map((cause): unknown => ('code' in cause ? cause.code : undefined))
    .find((code) => typeof code === 'number');
}

/** Returns the error and its first causes. */
function causesOf(error: unknown): readonly Error[] {
  const causes: Error[] = [];
  for (let current = error; current instanceof Error && causes.length < 5; current = current.cause) causes.push(current);
  return causes;
}
