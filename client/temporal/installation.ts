import { defined } from '../../api/defined.ts';
import type { InstallationDescription } from '../../workflows/contracts/request-contracts.ts';
import { readers, runWorkflow, type ResultOf } from './run-workflow.ts';
import { type TemporalSession, withDeadline } from './session.ts';

/** How long the CLI waits for a worker to continue all clusters. The worker goes on after that. */
const CONTINUE_TIMEOUT_MS = 600_000;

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

export async function mayOnlyRead(session: TemporalSession): Promise<boolean> {
  await describeInstallation(session, 60_000);
  return readers.has(session);
}

/** Returns the public key to which the CLI encrypts secrets, so that only this installation's workers can read them. */
export async function fetchSealingKey(session: TemporalSession): Promise<string> {
  return (await describeInstallation(session, 60_000)).sealingKey;
}

/** Has a worker continue every stored cluster and fleet that needs it, and returns what it has continued since it was last asked. */
export function continueAll(session: TemporalSession): Promise<ResultOf<'continueAll'>> {
  return runWorkflow(session, { type: 'continueAll', idPrefix: 'installation/continue', timeoutMs: CONTINUE_TIMEOUT_MS });
}

/** Returns the stored clusters and fleets that have no workflow, and the clusters that have moved on from their stored state. */
export function listUnmanaged(session: TemporalSession, timeoutMs: number): Promise<ResultOf<'listUnmanaged'>> {
  return runWorkflow(session, { type: 'listUnmanaged', idPrefix: 'installation/unmanaged', timeoutMs });
}

export async function fetchTemporalVersion(session: TemporalSession): Promise<string> {
  return (await withDeadline(session, () => session.connection.workflowService.getSystemInfo({}), 5_000)).serverVersion;
}
