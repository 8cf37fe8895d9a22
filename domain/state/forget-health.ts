import type { ClusterState } from './cluster-state.ts';
import type { ControlPlaneHealth } from './control-plane-health.ts';

/** Stores the health of the control plane, or removes the field if there is no problem. */
export function withHealth({ health: _before, ...state }: ClusterState, health: ControlPlaneHealth): ClusterState {
  const { lost, ...others } = health;
  return lost.length === 0 && Object.values(others).every((part) => part === undefined) ? state : { ...state, health };
}

/**
 * Removes the recorded drift, because an operation has corrected it or is about to. The health watch reports whatever drifts after that.
 */
export function forgetDrift(state: ClusterState): ClusterState {
  if (state.health?.drift === undefined) return state;
  const { drift: _found, ...health } = state.health;
  return withHealth(state, health);
}
