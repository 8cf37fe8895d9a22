import { type Annotations, isMachineAnnotation, MACHINE_ANNOTATIONS, type Hook, HOOK_PREFIXES } from '../../api/annotations.ts';
import type { ClusterState } from './cluster-state.ts';
import { type Machine, isUntouched } from './machine.ts';
import { findOwnerOrPrevious } from './owner.ts';
import type { DrainPhase } from './phase.ts';

type Specified = Pick<ClusterState, 'desired' | 'previous'>;

/** Returns a Machine's annotations: those of its template that no user has removed from it, and its own. */
export function annotationsOf(state: Specified, machine: Machine): Annotations {
  const { annotations, removedAnnotations = [] } = machine;
  const inherited = Object.entries(templateAnnotations(state, machine)).filter(([key]) => !removedAnnotations.includes(key));
  return { ...Object.fromEntries(inherited), ...annotations };
}

/** Returns the annotations that Slipway acts on from the template of the Machine's owner. */
export function templateAnnotations(state: Specified, machine: Machine): Annotations {
  const { annotations = {} } = findOwnerOrPrevious(state, machine)?.machineMetadata ?? {};
  return Object.fromEntries(Object.entries(annotations).filter(([key]) => isMachineAnnotation(key)));
}

/** True if the Machine is removed before others when the number of replicas is lowered. */
export function isToGoFirst({ annotations }: Pick<Machine, 'annotations'>): boolean {
  return annotations?.[MACHINE_ANNOTATIONS.deleteFirst] !== undefined;
}

/** True if Slipway must not remediate the Machine automatically. */
export function isHeldBack(state: Specified, machine: Machine): boolean {
  return MACHINE_ANNOTATIONS.skipRemediation in annotationsOf(state, machine);
}

/** Returns the keys of the annotations that hold the Machine's removal at this point. */
export function hooksOf(state: Specified, machine: Machine, hook: Hook): readonly string[] {
  return Object.keys(annotationsOf(state, machine)).filter((key) => key.startsWith(HOOK_PREFIXES[hook]));
}

/** Returns the point at which hooks can hold the Machine's removal next. A Machine that kubeadm has not run on needs no drain. */
export function nextHook(machine: Machine): Hook {
  return machine.drained === true || isUntouched(machine) ? 'pre-terminate' : 'pre-drain';
}

/** Returns the phases of a drain that the Machine's annotations leave out. */
export function excludedPhases(state: Specified, machine: Machine): readonly DrainPhase[] {
  const annotations = annotationsOf(state, machine);
  return [
    ...(MACHINE_ANNOTATIONS.skipDrain in annotations ? ['drain' as const] : []),
    ...(MACHINE_ANNOTATIONS.skipVolumeDetach in annotations ? ['volumes detached' as const] : []),
  ];
}

/** Marks Machines that the autoscaler selected, so that they are removed first when their MachineDeployment shrinks. */
export function letGoFirst(state: ClusterState, names: readonly string[]): ClusterState {
  if (names.length === 0) return state;
  const machines = state.machines.map((machine) =>
    names.includes(machine.name)
      ? withAnnotations(machine, { ...machine.annotations, [MACHINE_ANNOTATIONS.deleteFirst]: 'autoscaler' })
      : machine,
  );
  return { ...state, machines };
}

/** Leaves the field out if there are no annotations, so that the Machine equals one that never had any. */
export function withAnnotations({ annotations: _before, ...machine }: Machine, annotations: Readonly<Record<string, string>>): Machine {
  return Object.keys(annotations).length === 0 ? machine : { ...machine, annotations };
}
