import { workflowGeneration, workflowTypes, generationOf } from '../../workflows/contracts/contracts.ts';
import { readersWorkflowId } from '../../workflows/contracts/reads.ts';
import { requestsDivision } from '../../workflows/contracts/search-attributes.ts';
import { ConflictError, messageOf } from '../errors.ts';
import { slipwayVersion } from '../version.ts';
import { type TemporalSession, withDeadline } from './session.ts';

const LIST_TIMEOUT_MS = 3_000;

/** `version` is undefined for a worker that does not record it. */
type Worker = { readonly generation: number; readonly version: string | undefined };

/**
 * Compares this program with the newest worker that has served the installation. Versions with the same workflow generation work together.
 * @throws ConflictError if the generations differ
 */
export async function requireSameVersion(session: TemporalSession): Promise<void> {
  const worker = await findNewestWorker(session);
  if (worker === undefined || worker.generation === workflowGeneration) return;
  const isOlder = workflowGeneration < worker.generation;
  // Temporal's list lags, so it may lack a worker that has just started.
  if (!isOlder && (await hasOwnWorkerStarted(session))) return;
  const ofWorker = worker.version === undefined ? '' : ` (version ${worker.version})`;
  throw new ConflictError({
    what: `this command (version ${slipwayVersion()}) is ${isOlder ? 'older' : 'newer'} than the installation's worker${ofWorker}`,
    where: `Temporal at ${session.target.address}, workflow generation ${worker.generation}; this command has ${workflowGeneration}`,
    unchanged: 'clusters keep running; nothing was sent',
    next: isOlder
      ? ["install the worker's version of Slipway"]
      : ["on the worker's host, with this version: slipway up", "or use the worker's version of Slipway"],
  });
}

/** Each generation of workers leaves one `acceptReaders` open. Returns undefined if there is none, or if Temporal cannot list them. */
async function findNewestWorker(session: TemporalSession): Promise<Worker | undefined> {
  const open = `WorkflowType = '${workflowTypes.acceptReaders}' AND ExecutionStatus = 'Running'`;
  const unlisted = `${open} AND ${requestsDivision.key.name} = '${requestsDivision.value}'`;
  const list = (query: string) => withDeadline(session, () => Array.fromAsync(session.client.list({ query })), LIST_TIMEOUT_MS);
  try {
    // A server that refuses the search attribute has the workflow in its usual list.
    const hidden = await list(unlisted).catch(() => []);
    const runs = hidden.length > 0 ? hidden : await list(open);
    const workers = runs.map(({ taskQueue, memo }) => ({
      generation: generationOf(taskQueue) ?? 0,
      version: typeof memo?.['version'] === 'string' ? memo['version'] : undefined,
    }));
    return workers.toSorted((a, b) => b.generation - a.generation)[0];
  } catch (error) {
    session.reporter.trace(`the worker's version is unknown: ${messageOf(error)}`);
    return undefined;
  }
}

function hasOwnWorkerStarted(session: TemporalSession): Promise<boolean> {
  return withDeadline(session, () => session.client.getHandle(readersWorkflowId).describe()).then(
    () => true,
    () => false,
  );
}
