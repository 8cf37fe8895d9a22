import { controlPlaneRollout, planUploadConfig } from './control-plane-rollout.ts';
import { isLoginOutdated, loginHash } from '../rollout/published.ts';
import { outdatedControlPlanes } from '../rollout/rollout-turn.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { controlPlanesOf, isStaying } from '../state/machine.ts';
import type { Operation } from '../state/operation.ts';
import { controlPlaneWait, type LanePlan } from '../state/plan-parts.ts';
import { mustLookFirst } from './plan-facts.ts';

/**
 * Plans a change of the ClusterLogin. It waits until the control plane is complete and nothing else changes it, because a Machine that has
 * yet to join may have the old settings, and API servers may restart.
 */
export function planLogin(state: ClusterState, operation: Operation): LanePlan {
  if (!isLoginOutdated(state)) return { start: [], waiting: [] };
  const { controlPlane, oidc } = state.desired;
  const machines = controlPlanesOf(state.machines);
  const rollout = controlPlaneRollout(state);
  const isComplete = machines.length === controlPlane.replicas && machines.every((each) => each.phase === 'Running' && isStaying(each));
  const isRolling = outdatedControlPlanes(state).size > 0 && rollout.heldUp?.person !== true;
  const isUploading = mustLookFirst(operation) && planUploadConfig(state, rollout) !== undefined;
  if (!isComplete || isRolling || isUploading) {
    return { start: [], waiting: [controlPlaneWait(state, { reasons: ['the login by OIDC is set once the control plane has changed'] })] };
  }
  return {
    start: [{ kind: 'ConfigureLogin', purpose: 'settings', brings: loginHash(oidc), reasons: ['a login needs no new Machine'] }],
    waiting: [],
  };
}
