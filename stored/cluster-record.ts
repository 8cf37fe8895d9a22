import { defined } from '../api/defined.ts';
import type { DesiredCluster } from '../api/desired-cluster.ts';
import type { ClusterAllocation } from '../domain/network/cluster-network.ts';
import type { ClusterIdentity } from '../domain/state/identity.ts';
import type { Machine } from '../domain/state/machine.ts';
import type { ClusterState } from '../domain/state/cluster-state.ts';
import { standingOf, type Standing } from '../domain/state/standing.ts';

type OwnField = 'version' | 'identity' | 'desired' | 'revision' | 'allocation' | 'machines' | 'createdAt';

/** A cluster as the store records it. Contains enough to manage the cluster again after Temporal's database was lost. */
export type ClusterRecord = {
  /** Incremented by the cluster workflow with every change of the record. An older version never replaces a newer one. */
  readonly version: number;
  readonly identity: ClusterIdentity;
  /** Specification of the cluster. Contains references instead of secrets. */
  readonly desired: DesiredCluster;
  /** Revision number of the cluster's specification (`desired`); 1 for the first manifest. */
  readonly revision: number;
  readonly allocation?: ClusterAllocation;
  readonly machines: readonly Machine[];
  /** Cluster state that is not in the manifest, such as pauses and settings made with CLI commands. Undefined if there is none. */
  readonly standing?: Standing;
  /** The rest of the cluster's state, such as operations and steps. Undefined in a partial record, such as a backup's, whose state is rebuilt. */
  readonly work?: Omit<ClusterState, OwnField | keyof Standing>;
  /** True while the record is a backup's copy that no cluster workflow has saved again. It may be far behind the cluster. */
  readonly fromBackup?: true;
  /** When the cluster was created, in epoch milliseconds of workflow time. */
  readonly createdAt: number;
  /** Deletion time in epoch milliseconds. Always read from the cluster's tombstone; a saved value is ignored. */
  readonly deletedAt?: number;
  /** True if `slipway release` has left the cluster running. `deletedAt` is then the time of the release. */
  readonly isReleased?: true;
};

/** An accepted specification of a cluster, with its author and reason. `slipway rollout undo` can return to it. */
export type ClusterRevision = {
  readonly revision: number;
  readonly desired: DesiredCluster;
  readonly actor: string;
  readonly reason: string;
  /** When the revision was accepted, in epoch milliseconds of workflow time. */
  readonly at: number;
};

export function recordOf(state: ClusterState): ClusterRecord {
  const { version, identity, desired, revision, allocation, machines, createdAt, ...rest } = state;
  const standing = standingOf(state);
  const work = { ...rest };
  for (const key of Object.keys(standing)) Reflect.deleteProperty(work, key);
  const optional = defined({ allocation, standing: Object.keys(standing).length === 0 ? undefined : standing });
  return { version, identity, desired, revision, machines, createdAt, ...optional, work };
}

/** Returns the state that a record was made of. Undefined if the record has only a part of it. */
export function stateOf(record: ClusterRecord): ClusterState | undefined {
  const { work, standing, fromBackup: _fromBackup, deletedAt: _deletedAt, isReleased: _isReleased, ...rest } = record;
  return work && { ...rest, ...standing, ...work };
}
