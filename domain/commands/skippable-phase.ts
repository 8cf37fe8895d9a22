import { addonsRolledOut } from '../kubeadm/upgrade-scripts.ts';
import type { PhaseName } from '../state/phase.ts';

const phases = [
  'drain',
  'volumes detached',
  'Node ready',
  'network add-on',
  'add-on images',
  'flannel version',
  'flannel images',
  'flannel',
  addonsRolledOut,
  'backup',
  'workloads available',
  'helm uninstall',
  'kubeconfigs',
] as const satisfies readonly PhaseName[];

/** A phase of a step, such as a drain, that a user may skip. No later phase needs its result, so skipping can affect only workloads. */
export type SkippablePhase = (typeof phases)[number] | `ClusterResourceSet ${string}`;

export function isSkippable(phase: string): phase is SkippablePhase {
  return phase.startsWith('ClusterResourceSet ') || phases.some((name) => name === phase);
}

/** Returns the phases that can be skipped as text, for error messages. */
export function listSkippable(): string {
  return [...phases, 'ClusterResourceSets'].join(', ');
}
