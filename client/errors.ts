/** Kinds of failure. Programs compare them, and the CLI has an exit code for each. */
export type ErrorKind =
  | 'general'
  | 'usage'
  | 'invalidManifest'
  | 'notFound'
  | 'conflict'
  | 'notSupported'
  | 'versionNotAvailable'
  | 'temporalUnreachable'
  | 'noWorker'
  | 'setup'
  | 'notAllowed'
  | 'operationBlocked'
  | 'operationFailed'
  | 'operationCancelled'
  | 'timeout'
  | 'partial'
  | 'backupUnusable'
  | 'backupDestination'
  | 'hostUnfit'
  | 'detached';

export type ErrorFacts = {
  /** The error's headline: what failed, as a sentence without a full stop. */
  readonly what: string;
  /** Where the error occurred: host, file, workflow or Machine. */
  readonly where?: string | undefined;
  /** What the failed command has left unchanged, as a sentence for the user. */
  readonly unchanged?: string | undefined;
  /** What the user can do about the error: commands or sentences, in the order in which to try them. */
  readonly next?: readonly string[] | undefined;
  /** Last lines of output of the failed program, without secrets. */
  readonly evidence?: string | undefined;
  readonly cause?: unknown;
};

/** An error that tells the user what to do. Its kind decides the exit code (cli/exit-codes.ts). */
export abstract class CliError extends Error {
  abstract readonly kind: ErrorKind;
  readonly facts: ErrorFacts;

  constructor(facts: ErrorFacts) {
    super(facts.what, facts.cause === undefined ? {} : { cause: facts.cause });
    this.name = new.target.name;
    this.facts = facts;
  }
}

export class GeneralError extends CliError {
  readonly kind = 'general';
}

/** Thrown if the workflow of one cluster does not answer. Other clusters may still work. */
export class ClusterUnreadableError extends GeneralError {}

export class UsageError extends CliError {
  readonly kind = 'usage';
}

export class InvalidManifestError extends CliError {
  readonly kind = 'invalidManifest';
}

export class NotFoundError extends CliError {
  readonly kind = 'notFound';
}

export class ConflictError extends CliError {
  readonly kind = 'conflict';
}

/** Thrown if the cluster was deleted while the CLI sent it a request. A retry does not help. */
export class DeletedClusterError extends ConflictError {}

/** Thrown if the worker refuses hosts, because the installation is open without its owner's choice. */
export class InstallationOpenError extends ConflictError {}

export class NotSupportedError extends CliError {
  readonly kind = 'notSupported';
}

export class VersionNotAvailableError extends CliError {
  readonly kind = 'versionNotAvailable';
}

export class TemporalUnreachableError extends CliError {
  readonly kind = 'temporalUnreachable';
}

export class NoWorkerError extends CliError {
  readonly kind = 'noWorker';
}

/** Thrown if a worker polls, but has not answered in time. Other requests may still work. */
export class WorkerTooSlowError extends NoWorkerError {}

export class SetupError extends CliError {
  readonly kind = 'setup';
}

/** An error that only Temporal's administrator can fix, by running the commands that it lists. */
export class NeedsAdministratorError extends SetupError {}

export class NotAllowedError extends CliError {
  readonly kind = 'notAllowed';
}

export class OperationBlockedError extends CliError {
  readonly kind = 'operationBlocked';
}

export class OperationFailedError extends CliError {
  readonly kind = 'operationFailed';
}

export class OperationCancelledError extends CliError {
  readonly kind = 'operationCancelled';
}

export class TimeoutError extends CliError {
  readonly kind = 'timeout';
}

/** Thrown if a request was carried out only in part. The message names what is missing. */
export class PartialError extends CliError {
  readonly kind = 'partial';
}

export class BackupUnusableError extends CliError {
  readonly kind = 'backupUnusable';
}

export class BackupDestinationError extends CliError {
  readonly kind = 'backupDestination';
}

/** Thrown if Slipway refuses an SSH host, for example because its host key is not the expected one or the login fails. */
export class HostUnfitError extends CliError {
  readonly kind = 'hostUnfit';
}

/** Thrown when the user stops following with Ctrl-C. The work continues. */
export class DetachedError extends CliError {
  readonly kind = 'detached';
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Returns an error and the chain of its causes, at most ten errors in all. */
export function causesOf(error: unknown): readonly Error[] {
  const causes: Error[] = [];
  for (let current = error; current instanceof Error && causes.length < 10; current = current.cause) causes.push(current);
  return causes;
}

/** Returns a function for a promise's `catch` that handles errors of one class, and throws all others again. */
export function onlyFor<Handled, T>(
  errorClass: abstract new (facts: ErrorFacts) => Handled,
  handle: (error: Handled) => T,
): (error: unknown) => T {
  return (error) => {
    if (error instanceof errorClass) return handle(error);
    throw error;
  };
}

/** Returns a `catch` handler that rethrows a ConflictError with `next` as its advice. Other errors are rethrown unchanged. */
export function adviseOnConflict(...next: readonly string[]): (error: unknown) => never {
  return onlyFor(ConflictError, ({ facts: { what, cause } }) => {
    throw new ConflictError({ what, unchanged: 'nothing was changed', next, cause });
  });
}

/** Returns the code of an operating system error, for example "ENOENT" or "EEXIST". */
export function errnoOf(error: unknown): string | undefined {
  return error instanceof Error && 'code' in error && typeof error.code === 'string' ? error.code : undefined;
}
