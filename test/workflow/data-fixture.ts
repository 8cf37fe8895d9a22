import type { Annotations } from '../../api/annotations.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { runningSteps } from '../../domain/state/plan-parts.ts';
import { heldMachines, type WaitCause } from '../../domain/state/wait.ts';

/** True once nothing runs any more, and the Machine waits for this cause. */
export const waitsFor =
  (type: WaitCause['type'], machine: string) =>
  (state: ClusterState): boolean =>
    runningSteps(state).length === 0 &&
    (state.holdUps ?? []).some((wait) => wait.cause?.type === type && heldMachines(wait).includes(machine));

/** Returns the specification with these annotations on each MachineDeployment itself, or on its template. */
export function annotatePools(desired: DesiredCluster, where: 'metadata' | 'machineMetadata', annotations: Annotations): DesiredCluster {
  return { ...desired, machineDeployments: desired.machineDeployments.map((pool) => ({ ...pool, [where]: { labels: {}, annotations } })) };
}
