import { defined } from '../../api/defined.ts';
import { takeOverWorkflowId } from '../../workflows/contracts/contracts.ts';
import type { InstallationDescription, TakeOverResult } from '../../workflows/contracts/request-contracts.ts';
import { runWorkflow } from './run-workflow.ts';
import { type TemporalSession, withDeadline } from './session.ts';

/** How long the CLI waits for a new worker to take over clusters from an older version. The worker continues after that. */
const TAKE_OVER_TIMEOUT_MS = 600_000;

/**
 * Asks a Temporal worker to describe the Slipway installation. If `host` is given, a worker on that host must answer.
 * @throws NoWorkerError, or the error of the worker's own checks
 */
export async function describeInstallation(session: TemporalSession, timeoutMs: number, host?: string): Promise<InstallationDescription> {
  return runWorkflow(session, {
    type: 'describeInstallation',
    idPrefix: 'installation/describe',
    input: defined({ host }),
    timeoutMs,
    unchanged: 'nothing was changed',
  });
}

/** Returns the public key to which the CLI encrypts secrets, so that only this installation's workers can read them. */
export async function fetchSealingKey(session: TemporalSession): Promise<string> {
  return (await describeInstallation(session, 60_000)).sealingKey;
}

/** Waits until a new worker has taken over the clusters of an older version. */
export async function untilTakenOver(session: TemporalSession): Promise<TakeOverResult> {
  const handle = session.client.getHandle<() => Promise<TakeOverResult>>(takeOverWorkflowId);
  return withDeadline(session, () => handle.result(), TAKE_OVER_TIMEOUT_MS);
}

export async function fetchTemporalVersion(session: TemporalSession): Promise<string> {
  return (await withDeadline(session, () => session.connection.workflowService.getSystemInfo({}), 5_000)).serverVersion;
}
