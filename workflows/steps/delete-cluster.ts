import type { StepReport } from '../../domain/state/step.ts';
import type { StepInput } from '../contracts/contracts.ts';
import { runStep } from './step-run.ts';

/**
 * Deletes a whole cluster. First writes a tombstone for the cluster's UID, so that any late work of a worker for this cluster is refused or
 * undone.
 */
export async function deleteCluster(input: StepInput): Promise<StepReport> {
  return runStep(input, async ({ phase }) => {
    await phase('tombstone', ({ records }) => records.markClusterDeleted(input.identity));
    await phase('machines, network and volumes', ({ remote }) => remote.deleteInfrastructure({ cluster: input.identity }));
    await phase('secrets', ({ records }) => records.deleteClusterSecrets(input.identity));
  });
}
