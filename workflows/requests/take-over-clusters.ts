import { ActivityFailure, isCancellation, log, proxyActivities } from '@temporalio/workflow';
import type { createTakeOverActivities } from '../../activities/temporal/take-over-activities.ts';
import { chore } from '../contracts/activity-options.ts';
import { workflowTypes } from '../contracts/contracts.ts';
import type { TakeOverResult } from '../contracts/request-contracts.ts';

const { findOlderWorkflows, takeOverCluster, repeatWorkflow, endWorkflow } =
  proxyActivities<ReturnType<typeof createTakeOverActivities>>(chore);

type OlderWorkflow = Awaited<ReturnType<typeof findOlderWorkflows>>[number];

/** Number of an older Slipway version's workflows that are taken over in parallel. Each needs a few reads and writes in Temporal. */
const sideBySide = 20;

/**
 * Workflow types that are restarted when a new Slipway version takes over, because nothing else would restart them. Each skips work that is
 * already done.
 */
const repeated: readonly string[] = [
  workflowTypes.fleet,
  workflowTypes.pool,
  workflowTypes.backup,
  workflowTypes.recoverLost,
  workflowTypes.recoverOnto,
  'tellPeople',
  'reinstallHost',
];

/**
 * Moves the workflows of an older Slipway version to this version. Clusters continue from their last recorded state, after their old steps
 * have been ended. Old requests of the CLI are ended too, because their callers are gone. Every worker starts this workflow, but only one
 * runs at a time.
 */
export async function takeOverClusters(): Promise<TakeOverResult> {
  const older = await findOlderWorkflows();
  const clusters = older.filter(({ type }) => type === workflowTypes.cluster);
  const failed: { readonly workflow: string; readonly reason: string }[] = [];
  const taken: string[] = [];
  const attempt = async (run: OlderWorkflow, work: () => Promise<void>): Promise<void> => {
    try {
      await work();
    } catch (error) {
      if (isCancellation(error)) throw error;
      const reason = error instanceof ActivityFailure && error.cause instanceof Error ? error.cause.message : String(error);
      log.warn('a workflow of an older Slipway was not taken over', { workflow: run.workflowId, reason });
      failed.push({ workflow: run.workflowId, reason });
    }
  };
  await each(
    older.filter((run) => !clusters.includes(run)),
    (run) => attempt(run, () => (repeated.includes(run.type) ? repeatWorkflow(run) : endWorkflow(run))),
  );
  await each(clusters, (run) =>
    attempt(run, async () => {
      if (await takeOverCluster(run)) taken.push(run.workflowId.replace(/^cluster\//, ''));
    }),
  );
  return { clusters: taken.toSorted(), failed };
}

async function each(runs: readonly OlderWorkflow[], work: (run: OlderWorkflow) => Promise<void>): Promise<void> {
  for (let start = 0; start < runs.length; start += sideBySide) await Promise.all(runs.slice(start, start + sideBySide).map(work));
}
