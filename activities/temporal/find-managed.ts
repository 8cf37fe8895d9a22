import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { ClusterNotFoundError } from '../runtime/request-errors.ts';
import type { ClusterLookup } from './lookups.ts';

/** @throws ClusterNotFoundError if no workflow manages a cluster of this name */
export async function findManaged(clusters: ClusterLookup, name: string): Promise<ClusterState> {
  const state = await clusters.find(name);
  if (state === undefined) throw new ClusterNotFoundError(`Slipway manages no cluster named ${name}. Nothing was changed.`);
  return state;
}
