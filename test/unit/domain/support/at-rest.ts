import type { DesiredCluster } from '../../../../api/desired-cluster.ts';
import { templateHash } from '../../../../domain/rollout/machine-template.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { acceptedCluster } from './clusters.ts';
import { finish } from './lifecycle.ts';

/** Returns a created cluster of one control plane and one worker, whose Machines were made from this specification. */
export function atRest(specification: DesiredCluster): ClusterState {
  const state = acceptedCluster();
  const machines = state.machines.map((machine) => ({ ...machine, template: templateHash(specification, machine) ?? '' }));
  return finish({ ...state, desired: specification, machines });
}
