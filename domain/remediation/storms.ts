import { withoutEmpty } from '../../api/generate/without-empty.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Owner } from '../state/owner.ts';
import { limitsFor } from './pool-health.ts';

/**
 * How long the Machines of a pool have time to recover after too many were unhealthy at once. The common cause has
 * ended then, and those that are still unhealthy afterwards have another one.
 */
const coolDownMs = 5 * 60_000;

/**
 * Returns until when repairs of a pool wait, because too many of its Machines were unhealthy a short time ago (epoch
 * milliseconds). Undefined: they do not wait.
 */
export function calmAt({ storms = [] }: Pick<ClusterState, 'storms'>, { role, name }: Owner, now: number): number | undefined {
  const last = storms.find(({ owner }) => owner.role === role && owner.name === name);
  const until = (last?.endedAt ?? Number.NEGATIVE_INFINITY) + coolDownMs;
  return until > now ? until : undefined;
}

/** Records the pools that had too many unhealthy Machines in the state `before` and no longer have in the new one. */
export function recordStorms(before: ClusterState, { storms = [], ...state }: ClusterState, now: number): ClusterState {
  const passed = state.desired.machineDeployments
    .map(({ name }): Owner => ({ role: 'worker', name }))
    .filter((owner) => isStorm(before, owner) && !isStorm(state, owner));
  const recent = storms.filter(({ owner, endedAt }) => endedAt + coolDownMs > now && !passed.some(({ name }) => name === owner.name));
  return { ...state, ...withoutEmpty({ storms: [...recent, ...passed.map((owner) => ({ owner, endedAt: now }))] }) };
}

/** True if a pool has too many unhealthy Machines. Machines that are being removed or joined do not count. */
function isStorm(state: ClusterState, owner: Owner): boolean {
  return limitsFor(state, owner).some(({ sick, allowed }) => sick > allowed.max);
}
