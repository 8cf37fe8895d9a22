import { defined } from '../../api/defined.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { isOpen } from '../state/operation.ts';
import { runningSteps } from '../state/plan-parts.ts';
import { viewCluster, viewMachines, viewOperation, type ClusterView, type MachineView, type OperationView } from './cluster-view.ts';
import { viewBreakfix, viewRemediation, type BreakfixView, type RemediationView } from './remediation-view.ts';

/** Maximum number of remediations in a cluster's summary. The history lists all of them. */
const shown = 20;

/** What `slipway get` shows of a cluster. The CLI also uses it to look up owners and Machines by name. */
export type ClusterSummary = {
  readonly cluster: ClusterView;
  readonly machines: readonly MachineView[];
  /** Operations that the cluster state keeps, oldest first. */
  readonly operations: readonly OperationView[];
  /** The newest remediations, oldest first. Undefined: none. */
  readonly remediations?: readonly RemediationView[];
  readonly breakfix?: readonly BreakfixView[];
};

export function summarizeCluster(state: ClusterState): ClusterSummary {
  const { operations, remediations, breakfix } = state;
  const { name } = state.identity;
  return {
    cluster: viewCluster(state),
    machines: viewMachines(state),
    operations: operations.map((operation) => viewOperation(name, operation)),
    ...defined({
      remediations: remediations?.slice(-shown).map((remediation) => viewRemediation(name, remediation)),
      breakfix: breakfix?.map((ticket) => viewBreakfix(name, ticket)),
    }),
  };
}

/** True if the cluster is at rest: no step runs, and all open operations are Blocked. */
export function isAtRest(state: ClusterState): boolean {
  return runningSteps(state).length === 0 && state.operations.every((operation) => !isOpen(operation) || operation.phase === 'Blocked');
}
