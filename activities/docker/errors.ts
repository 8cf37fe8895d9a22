import { FinalError } from '../runtime/final-error.ts';

/** No Docker engine answers. Nothing was changed. */
export class DockerUnreachableError extends Error {
  override readonly name = 'DockerUnreachableError';
}

/** The Docker engine answers, but this user has no permission to use it. Nothing was changed. */
export class DockerPermissionError extends Error {
  override readonly name = 'DockerPermissionError';
}

/** True if there is no engine that this user can use. */
export function isEngineUnusable(error: unknown): error is DockerUnreachableError | DockerPermissionError {
  return error instanceof DockerUnreachableError || error instanceof DockerPermissionError;
}

/** The Docker engine answered with an error that has no class of its own. */
export class DockerRequestError extends Error {
  override readonly name = 'DockerRequestError';
  /** HTTP status of the engine's answer. Undefined if the connection broke. */
  readonly statusCode: number | undefined;

  constructor(message: string, options: { readonly statusCode?: number | undefined; readonly cause?: unknown } = {}) {
    super(message, { cause: options.cause });
    this.statusCode = options.statusCode;
  }
}

/** A Docker object with the wanted name belongs to another installation or cluster, or was created by hand. It was not changed. */
export class OwnedByAnotherError extends FinalError {
  override readonly name = 'OwnedByAnotherError';
}

/** The engine has no image for this Kubernetes version. Nothing was changed. */
export class VersionNotAvailableError extends FinalError {
  override readonly name = 'VersionNotAvailableError';
}

/** No subnet or port is free, or another program is using a subnet or port that Slipway has reserved. */
export class AllocationError extends Error {
  override readonly name = 'AllocationError';
}

/** The engine's host cannot run a Machine. */
export class EngineNotSuitableError extends FinalError {
  override readonly name = 'EngineNotSuitableError';
}
