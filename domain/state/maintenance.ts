import type { ClusterState } from './cluster-state.ts';
import { isOpen, type MaintenanceVerb, type Operation } from './operation.ts';
import { runningSteps } from './plan-parts.ts';
import type { Step, StepKind } from './step.ts';

export const maintenanceVerbs: readonly MaintenanceVerb[] = ['renew', 'defrag'];

/** The only step of each maintenance operation. */
export const maintenanceSteps: Readonly<Record<MaintenanceVerb, StepKind>> = { renew: 'RenewCertificates', defrag: 'DefragmentEtcd' };

/** Returns the verb of the maintenance that runs this kind of step. Undefined for all other steps. */
export function maintenanceOfStep(kind: StepKind): MaintenanceVerb | undefined {
  return maintenanceVerbs.find((verb) => maintenanceSteps[verb] === kind);
}

/** Returns the operation of this kind that is Running, Blocked or Cancelling. A cluster has at most one. */
export function openMaintenance({ operations }: Pick<ClusterState, 'operations'>, verb: MaintenanceVerb): Operation | undefined {
  return operations.find((operation) => operation.verb === verb && isOpen(operation));
}

export function runningMaintenanceStep(state: Pick<ClusterState, 'steps'>): Step | undefined {
  return runningSteps(state).find(({ kind }) => maintenanceOfStep(kind) !== undefined);
}
