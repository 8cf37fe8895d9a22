/** Error name for an activity whose worker was killed, stopped, asleep, or cut off from Temporal. */
export const workerLostError = 'WorkerLostError';

/** Error name for a file that an activity could not write on the worker's own computer. */
export const workerDiskFullError = 'WorkerDiskFullError';

/** Names of errors by which Slipway itself interrupts an activity. "WorkerShutdown" is the name that Temporal's SDK uses. */
export const interruptions: readonly string[] = [workerLostError, 'WorkerShutdown', workerDiskFullError, 'StoreUnavailableError'];

/** Names of errors of a step whose workflow was terminated or could not start. */
const lostSteps: readonly string[] = ['StepTerminatedError', 'StepUnderWayError'];

/** Error name for a secret that is missing from the store, usually because an older copy of the store was put back. */
const lostSecret = 'SecretNotFoundError';

/** True if an error is Slipway's own. It says nothing about the cluster, so it leads neither to an undo nor to a harder remediation. */
export function isOwnFailure(error: string | undefined): boolean {
  return error !== undefined && [...interruptions, ...lostSteps, lostSecret].includes(error);
}
