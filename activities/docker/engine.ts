import { setTimeout as delay } from 'node:timers/promises';
import { raceAbort } from '../runtime/race-abort.ts';
import { DockerPermissionError, DockerRequestError, DockerUnreachableError } from './errors.ts';

/** Timeout of one Docker API request: longer than any takes on a busy laptop, shorter than an activity's attempt. */
const requestTimeoutMs = 45_000;

export type RequestOptions = { readonly abortSignal: AbortSignal };

/**
 * Sends a request to the engine. `what` completes the message "cannot ‹create container demo-cp-1›". Times out, by default
 * after 45 s, because an engine that hangs keeps its socket open.
 * @throws DockerUnreachableError | DockerPermissionError | DockerRequestError, or the signal's own reason
 */
export async function callEngine<T>(
  what: string,
  signal: AbortSignal | undefined,
  request: (options: RequestOptions) => Promise<T>,
  timeoutMs = requestTimeoutMs,
): Promise<T> {
  const timeout = AbortSignal.timeout(timeoutMs);
  const abortSignal = signal === undefined ? timeout : AbortSignal.any([signal, timeout]);
  signal?.throwIfAborted();
  try {
    // Uses raceAbort because some of dockerode's methods ignore the signal.
    return await raceAbort(abortSignal, request({ abortSignal }));
  } catch (error) {
    signal?.throwIfAborted();
    if (timeout.aborted) {
      throw new DockerUnreachableError(
        `cannot ${what}: the Docker engine has not answered for ${timeoutMs / 1000} s. Look at its log; ` +
          'the step can be retried once `docker ps` answers.',
        { cause: error },
      );
    }
    throw error instanceof DockerRequestError ? error : translateEngineError(what, error);
  }
}

/** Like callEngine, but returns undefined if the engine says that the object does not exist. */
export async function findInEngine<T>(
  what: string,
  signal: AbortSignal | undefined,
  request: (options: RequestOptions) => Promise<T>,
): Promise<T | undefined> {
  return unlessStatus([404], callEngine(what, signal, request));
}

/** Returns the result of a request, or undefined if the engine has answered with one of these HTTP statuses. */
export async function unlessStatus<T>(statusCodes: readonly number[], request: Promise<T>): Promise<T | undefined> {
  try {
    return await request;
  } catch (error) {
    if (hasStatus(error, ...statusCodes)) return undefined;
    throw error;
  }
}

export function hasStatus(error: unknown, ...statusCodes: readonly number[]): boolean {
  return error instanceof DockerRequestError && statusCodes.includes(error.statusCode ?? 0);
}

/** Calls `attempt` every 100 ms until it returns true. Polling is needed because Docker has no events for some state changes. */
export async function repeatUntil(
  request: { readonly what: string; readonly timeoutMs: number; readonly signal: AbortSignal },
  attempt: () => Promise<boolean>,
): Promise<void> {
  const end = performance.now() + request.timeoutMs;
  while (!(await attempt())) {
    if (performance.now() > end) {
      throw new DockerRequestError(`${request.what}: not done after ${request.timeoutMs / 1000} s; the step can be retried`);
    }
    await delay(100, undefined, { signal: request.signal });
  }
}

/** Turns an error of the Docker client into one that says what the user can do. */
function translateEngineError(what: string, error: unknown): Error {
  const code = property(error, 'code');
  const message = error instanceof Error ? error.message.trim() : String(error);
  if (code === 'ECONNREFUSED' || code === 'ENOENT' || code === 'ENOTFOUND' || code === 'EHOSTUNREACH') {
    return new DockerUnreachableError(
      `cannot ${what}: no Docker engine answers (${message}). Nothing was changed. Start Docker, or point DOCKER_HOST at the engine; as root, \`slipway setup\` can install one.`,
      { cause: error },
    );
  }
  if (code === 'EACCES' || code === 'EPERM') {
    return new DockerPermissionError(
      `cannot ${what}: this user may not use the Docker engine (${message}). Nothing was changed. ` +
        'Add the user to the group "docker" and log in again, or run as root.',
      { cause: error },
    );
  }
  const statusCode = property(error, 'statusCode');
  return new DockerRequestError(`cannot ${what}: ${message}`, {
    statusCode: typeof statusCode === 'number' ? statusCode : undefined,
    cause: error,
  });
}

function property(error: unknown, key: string): unknown {
  return typeof error === 'object' && error !== null ? Reflect.get(error, key) : undefined;
}
