import type { ClusterState } from '../state/cluster-state.ts';
import type { Machine } from '../state/machine.ts';

/** Cluster API's annotation that marks a Machine for removal. Only its presence counts, not its value. */
const deleteMachine = 'cluster.x-k8s.io/delete-machine';
const skipRemediation = 'cluster.x-k8s.io/skip-remediation';

/** Annotations that users may set on Machines. Slipway refuses others, because it would ignore them. */
export const knownAnnotations: readonly string[] = [deleteMachine, skipRemediation];

/** True if the Machine is removed before others when the number of replicas is lowered. */
export function isToGoFirst({ annotations }: Pick<Machine, 'annotations'>): boolean {
  return annotations?.[deleteMachine] !== undefined;
}

/** True if Slipway must not remediate the Machine automatically. */
export function isHeldBack({ annotations }: Pick<Machine, 'annotations'>): boolean {
  return annotations?.[skipRemediation] !== undefined;
}

/** Marks Machines that the autoscaler selected, so that they are removed first when their MachineDeployment shrinks. */
export function letGoFirst(state: ClusterState, names: readonly string[]): ClusterState {
  if (names.length === 0) return state;
  const machines = state.machines.map((machine) =>
    names.includes(machine.name) ? withAnnotations(machine, { ...machine.annotations, [deleteMachine]: 'autoscaler' }) : machine,
  );
  return { ...state, machines };
}

/** Leaves the field out if there are no annotations, so that the Machine equals one that never had any. */
export function withAnnotations({ annotations: _before, ...machine }: Machine, annotations: Readonly<Record<string, string>>): Machine {
  return Object.keys(annotations).length === 0 ? machine : { ...machine, annotations };
}
