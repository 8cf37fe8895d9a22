import { WorkflowNotFoundError, type WorkflowClient } from '@temporalio/client';
import type { StepOutcome, StepReport } from '../../domain/state/step.ts';
import type { StepLookup } from '../seams/step-lookup.ts';

/** Looks up the results of steps in Temporal. */
export function createStepLookup(client: WorkflowClient): StepLookup {
  return {
    async find({ stepId, generation }) {
      const handle = client.getHandle<() => Promise<StepReport>>(stepId);
      const without = (outcome: StepOutcome): StepReport => ({ stepId, generation, outcome, phases: [] });
      try {
        const { status } = await handle.describe();
        if (status.name === 'RUNNING') return undefined;
        if (status.name !== 'COMPLETED') return without({ kind: 'cancelled' });
        const report = await handle.result();
        // A report of another generation comes from an earlier run of the step. The requested run never started, so it counts as cancelled.
        return report.generation === generation ? report : without({ kind: 'cancelled' });
      } catch (error) {
        if (error instanceof WorkflowNotFoundError) return without({ kind: 'cancelled' });
        throw error;
      }
    },
  };
}
