import type { ClusterState } from '../state/cluster-state.ts';
import type { Machine } from '../state/machine.ts';
import { isSameOwner, ownerOf, type Owner } from '../state/owner.ts';

/**
 * How long a Machine must have been healthy so that a new failure counts as unrelated to the earlier ones
 * (KubeadmControlPlane's minHealthyPeriod).
 */
const usualHealthyMs = 60 * 60_000;

/** Returns how many consecutive replacements led to this Machine, or 0 once it is older than the minimum healthy period. */
export function replacementsBefore(state: ClusterState, machine: Machine, now: number): number {
  const { minHealthyPeriodSeconds } = state.desired.controlPlane.remediation ?? {};
  const healthyMs =
    machine.role === 'control-plane' && minHealthyPeriodSeconds !== undefined ? minHealthyPeriodSeconds * 1000 : usualHealthyMs;
  if (now - machine.createdAt >= healthyMs) return 0;
  const before = replacementsOf(state, ownerOf(machine)).filter(({ at }) => at <= machine.createdAt && at > machine.createdAt - healthyMs);
  return Math.max(0, ...before.map(({ attempt }) => attempt));
}

/** Returns when the newest replacement of an owner's Machines began (epoch milliseconds). Undefined: there was none. */
export function lastReplacement(state: ClusterState, owner: Owner): number | undefined {
  return replacementsOf(state, owner).at(-1)?.at;
}

function replacementsOf({ remediations = [] }: ClusterState, owner: Owner): readonly { readonly at: number; readonly attempt: number }[] {
  return remediations
    .filter((remediation) => isSameOwner(remediation.owner, owner) && remediation.phase !== 'Recovered')
    .flatMap(({ tried, attempt }) => tried.filter(({ action }) => action !== 'restart').map(({ at }) => ({ at, attempt })));
}
