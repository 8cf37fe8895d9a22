import { runningSteps } from '../../domain/state/plan-parts.ts';
import type { OlderWorkflow, OlderWorkflows } from './older-workflows.ts';

/** Takes over workflows that an older Slipway version started. Does not touch Machines. */
export function createTakeOverActivities({ older }: { readonly older: OlderWorkflows }) {
  return {
    async findOlderWorkflows(): Promise<readonly OlderWorkflow[]> {
      return older.find();
    },

    /**
     * Restarts an older version's cluster workflow from its last recorded state. Terminates its running steps first; the new workflow
     * resumes their work.
     * @returns false if the cluster never accepted a manifest, in which case the workflow is only terminated
     */
    async takeOverCluster(run: OlderWorkflow): Promise<boolean> {
      const state = await older.readState(run);
      if (state === undefined) {
        await older.end(run.workflowId);
        return false;
      }
      for (const { id, runsIn } of runningSteps(state)) if (runsIn === undefined) await older.end(id);
      await older.beginAnew(run, state);
      return true;
    },

    /** Restarts an older version's workflow from the beginning. Only for workflows that do not change a cluster themselves. */
    async repeatWorkflow(run: OlderWorkflow): Promise<void> {
      await older.beginAnew(run);
    },

    async endWorkflow({ workflowId }: OlderWorkflow): Promise<void> {
      await older.end(workflowId);
    },
  };
}
