import type { ClusterState } from './cluster-state.ts';
import { type MaintenanceVerb, hasRank, onlyOperationOf, operationVerbs } from './operation-kinds.ts';
import { isOpen, type Operation } from './operation.ts';
import { runningSteps } from './plan-parts.ts';
import type { Step } from './step.ts';

export const maintenanceVerbs = operationVerbs.filter((verb): verb is MaintenanceVerb => hasRank({ verb }, 'maintenance'));

export function isMaintenanceStep({ kind }: Pick<Step, 'kind'>): boolean {
  return hasRank(onlyOperationOf(kind), 'maintenance');
}

/** Returns the operation of this kind that is Running, Blocked or Cancelling. A cluster has at most one. */
export function openMaintenance({ operations }: Pick<ClusterState, 'operations'>, verb: MaintenanceVerb): Operation | undefined {
  return operations.find((operation) => operation.verb === verb && isOpen(operation));
}

export function runningMaintenanceStep(state: Pick<ClusterState, 'steps'>): Step | undefined {
  return runningSteps(state).find(isMaintenanceStep);
}
