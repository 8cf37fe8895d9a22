import { ApplicationFailure, TimeoutFailure, WorkflowNotFoundError } from '@temporalio/common';
import { isLostUpdate } from '../../api/lost-update.ts';
import {
  BackupDestinationError,
  BackupUnusableError,
  causesOf,
  CliError,
  ConflictError,
  DeletedClusterError,
  GeneralError,
  InstallationOpenError,
  messageOf,
  NotAllowedError,
  NotFoundError,
  NotSupportedError,
  NoWorkerError,
  SetupError,
  VersionNotAvailableError,
  type ErrorFacts,
  InvalidManifestError,
} from '../errors.ts';
import { noWorker, tooMany, tooSlow, type Attempt, unreachable } from './no-answer.ts';
import { grpcCode } from './refusal.ts';

type ErrorClass = new (facts: ErrorFacts) => CliError;

/** Maps the type of an ApplicationFailure, from a refused update or a failed activity, to the CLI error that decides the exit code. */
const byType: Readonly<Record<string, ErrorClass>> = {
  Conflict: ConflictError,
  ChangeNotSupported: NotSupportedError,
  Invalid: InvalidManifestError,
  NotAllowed: NotAllowedError,
  NotFound: NotFoundError,
  AdmissionRefused: ConflictError,
  ClusterDeleted: DeletedClusterError,
  InstallationOpen: InstallationOpenError,
  OwnedByAnother: ConflictError,
  RecordConflict: ConflictError,
  ClusterNotFound: NotFoundError,
  BackupNotFound: NotFoundError,
  MomentNotCovered: NotFoundError,
  OnlyFormerBackup: NotFoundError,
  BackupDamaged: BackupUnusableError,
  BackupTruncated: BackupUnusableError,
  BackupVersion: BackupUnusableError,
  BackupKey: BackupUnusableError,
  BackupKeyFile: BackupUnusableError,
  ForeignBackup: BackupUnusableError,
  BackupCredentials: BackupDestinationError,
  BackupDestinationFull: BackupDestinationError,
  BackupDestinationMissing: BackupDestinationError,
  BackupDestinationUnreachable: BackupDestinationError,
  EtcdToolsMissing: SetupError,
  RestoreNotTried: SetupError,
  BackupNotOpened: SetupError,
  KindNotFound: NotFoundError,
  TooManyObjects: NotSupportedError,
  RehearsalFailed: NotSupportedError,
  NotSimulated: NotSupportedError,
  NotScaled: NotSupportedError,
  DecisionNotFound: NotFoundError,
  RevisionNotFound: NotFoundError,
  KubeconfigNotFound: NotFoundError,
  NotRevocable: NotSupportedError,
  HostNotFound: NotFoundError,
  HostInUse: ConflictError,
  PoolInUse: ConflictError,
  PoolRefused: ConflictError,
  HostAway: NoWorkerError,
  PkiUnreadable: ConflictError,
  VersionNotAvailable: VersionNotAvailableError,
  DockerUnreachable: SetupError,
  DockerPermission: SetupError,
  EngineNotSuitable: SetupError,
};

// Codes of google.rpc.Code, which gRPC uses.
const CANCELLED = 1;
const DEADLINE_EXCEEDED = 4;
const NOT_FOUND = 5;
const RESOURCE_EXHAUSTED = 8;
const FAILED_PRECONDITION = 9;
const ABORTED = 10;
const UNAVAILABLE = 14;

/** Converts an error of Temporal's client to one that tells the user what to do. Returns other errors unchanged. */
export function translateFailure(error: unknown, attempt: Attempt): unknown {
  if (error instanceof CliError) return error;
  if (error instanceof WorkflowNotFoundError || isNamed(error, 'QueryRejectedError')) {
    return new NotFoundError(attempt.notFound ?? { what: messageOf(error), cause: error });
  }
  if (isNamed(error, 'WorkflowUpdateFailedError') || isNamed(error, 'WorkflowFailedError')) return translateCause(error, attempt);
  if (isNamed(error, 'WorkflowUpdateRPCTimeoutOrCancelledError')) return noWorker(attempt, error);
  const code = grpcCode(error);
  if (code === UNAVAILABLE) return unreachable(attempt.session.target, error);
  if (code === RESOURCE_EXHAUSTED) return tooMany(attempt, error);
  // gRPC's CANCELLED counts as a timeout too, because the Temporal server may end the call just before the client's deadline does.
  if (code === DEADLINE_EXCEEDED || code === CANCELLED || code === FAILED_PRECONDITION) return noWorker(attempt, error);
  if (code === NOT_FOUND) return new NotFoundError(attempt.notFound ?? { what: messageOf(error), cause: error });
  return error;
}

/**
 * Returns why an update failed.
 * - answer: it was refused or cannot be delivered, so sending it again would not help
 * - closingRun: it reached a run that was ending or did not process it; if the workflow is open, it can be sent again
 * - silence: no answer arrived in time, or too many updates are waiting; it may still be carried out
 */
export function whyUpdateFailed(error: unknown): 'answer' | 'closingRun' | 'silence' {
  if (isNamed(error, 'WorkflowUpdateRPCTimeoutOrCancelledError')) return 'silence';
  if (isNamed(error, 'WorkflowUpdateFailedError')) return isLostUpdate(error.cause) ? 'closingRun' : 'answer';
  if (error instanceof WorkflowNotFoundError) return 'closingRun';
  const code = grpcCode(error);
  if (code === RESOURCE_EXHAUSTED) return 'silence';
  return code === NOT_FOUND || code === FAILED_PRECONDITION || code === ABORTED ? 'closingRun' : 'answer';
}

/**
 * Returns whether an error has a class of Temporal's client. Compares names, because importing the classes would load
 * the whole client.
 */
export function isNamed(error: unknown, name: string): error is Error {
  return error instanceof Error && error.name === name;
}

function translateCause(error: Error, attempt: Attempt): CliError {
  // Searches the chain of causes, because Temporal wraps the original error in child workflow and activity failures.
  const causes = causesOf(error);
  const root = causes.find((cause) => cause instanceof ApplicationFailure) ?? causes.at(-1);
  if (root instanceof TimeoutFailure) return tooSlow(attempt, error);
  const type = root instanceof ApplicationFailure ? (root.type ?? '').replace(/Error$/, '') : '';
  const { where, unchanged, next = adviceOf(root) } = attempt;
  return new (byType[type] ?? GeneralError)({ what: messageOf(root), cause: error, where, unchanged, next });
}

/** Returns the commands that a refusal suggests. */
function adviceOf(error: unknown): readonly string[] | undefined {
  const [detail]: readonly unknown[] = (error instanceof ApplicationFailure && error.details) || [];
  return typeof detail === 'object' && detail !== null && 'next' in detail && Array.isArray(detail.next) ? detail.next : undefined;
}
