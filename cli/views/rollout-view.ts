import { rolloutStatus, type OwnerRollout } from '../../domain/status/rollout-status.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import type { Observed, ObservedNode } from '../../domain/state/observation.ts';
import { kindOf, type Owner } from '../../domain/state/owner.ts';

/** Rollout status of a control plane, a MachineDeployment or a whole cluster. */
export type ShownRollout = {
  readonly cluster: string;
  readonly owners: readonly OwnerRollout[];
  readonly complete: boolean;
  readonly waitsFor: readonly string[];
};

/**
 * Returns the rollout status of the whole cluster, or only of `owner`, a control plane or MachineDeployment. Problems that stop the whole
 * cluster are included in both cases.
 */
export function selectShown(state: ClusterState, nodes: Observed<readonly ObservedNode[]>, owner: Owner | undefined): ShownRollout {
  const status = rolloutStatus(state, nodes);
  const owners =
    owner === undefined ? status.owners : status.owners.filter(({ kind, name }) => kind === kindOf(owner.role) && name === owner.name);
  const complete = owner === undefined ? status.complete : owners.every((each) => each.complete);
  return { cluster: state.identity.name, owners, complete, waitsFor: complete ? [] : status.waitsFor };
}

/** Returns the value for `rollout status -o json`; null means unknown. Users' scripts rely on the keys, so do not rename them. */
export function viewRollout(subject: string, { cluster, owners, complete, waitsFor }: ShownRollout): object {
  return {
    kind: 'RolloutStatus',
    cluster,
    subject,
    complete,
    waitsFor,
    owners: owners.map(({ ready, available, canary, ...owner }) => ({
      ...owner,
      ready: ready ?? null,
      available: available ?? null,
      canary: canary ?? null,
    })),
  };
}
