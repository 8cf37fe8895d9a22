import type { DesiredCluster } from '../../../../../api/desired-cluster.ts';
import { APPROVE_BEFORE_ANNOTATION } from '../../../../../api/approval-gates.ts';
import { setFields } from '../../../../../domain/commands/change-cluster.ts';
import type { ClusterState } from '../../../../../domain/state/cluster-state.ts';
import type { Machine } from '../../../../../domain/state/machine.ts';
import { wantedTemplates } from '../../../../../domain/rollout/wanted-templates.ts';
import { withOperations, pendingMachines, clusterWith, machine, now } from '../../support/clusters.ts';
import { mapOwners } from '../../../../../domain/state/owner.ts';

export const controlPlaneOwner = { role: 'control-plane', name: 'demo-control-plane' } as const;
export const poolOwner = { role: 'worker', name: 'demo-md-0' } as const;

/** Returns an idle, fully created cluster whose Machines (cp-1, w-1 and so on) all match the current templates. */
export function wholeCluster(controlPlanes = 3, workers = 2, version = 'v1.34.4'): ClusterState {
  const state = clusterWith(pendingMachines(controlPlanes, workers).map(({ name }) => machine(name, 'Running')));
  const desired = withVersion(state.desired, version);
  const { operations } = withOperations(state, { phase: 'Succeeded', endedAt: now });
  return { ...state, desired, operations, phase: 'Provisioned', addonsReady: true, machines: madeFrom(desired, state.machines) };
}

export function withVersion(desired: DesiredCluster, version: string): DesiredCluster {
  return mapOwners(desired, (wanted) => ({ ...wanted, version }));
}

/** Returns the Machines with the Kubernetes version and template hash that the specification `desired` asks for. */
export function madeFrom(desired: DesiredCluster, machines: readonly Machine[]): readonly Machine[] {
  const { controlPlane, workers } = wantedTemplates({ desired, machines: [] });
  return machines.map((each) => {
    const { version, hash } = each.role === 'control-plane' ? controlPlane : (workers.get(each.owner) ?? controlPlane);
    return { ...each, version, template: hash };
  });
}

/** Returns the state just after the cluster has accepted another specification. */
export function rollTo(state: ClusterState, desired: DesiredCluster): ClusterState {
  return setFields(
    state,
    { verb: 'undo', desired, fields: [] },
    { actor: 'ada@laptop', onFailure: 'block', changes: [], now: now + 60_000 },
  );
}

export function asking(state: ClusterState, gates: string): ClusterState {
  const { metadata } = state.desired;
  return {
    ...state,
    desired: { ...state.desired, metadata: { ...metadata, annotations: { ...metadata.annotations, [APPROVE_BEFORE_ANNOTATION]: gates } } },
  };
}
