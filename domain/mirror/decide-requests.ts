import { boundsOf, isTrue, kubectlActor, type MirrorObject } from './mirror-object.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { type Owner, findDesired, machinesOf, ownersIn, roleOf } from '../state/owner.ts';
import { controlPlanesOf, isStaying } from '../state/machine.ts';
import { replicasField } from '../commands/merge-apply.ts';

/** What to do about a change that somebody has made with kubectl. */
export type RequestDecision = { readonly object: MirrorObject; readonly reasons: readonly string[] } & (
  | { readonly action: 'scale'; readonly owner: Owner; readonly replicas: number }
  | { readonly action: 'replace' | 'wait' | 'put back' }
);

export type MirrorFacts = {
  readonly state: ClusterState;
  readonly epoch: string;
  /** The objects that the cluster has, and those that `viewMirror` wants it to have. */
  readonly found: readonly MirrorObject[];
  readonly wanted: readonly MirrorObject[];
};

const notAllowed = "the manifest's ClusterMirror does not allow it";

export function decideRequests({ state, epoch, found, wanted }: MirrorFacts): readonly RequestDecision[] {
  const current = found.filter(({ status }) => status.epoch === epoch);
  return [...current.flatMap((object) => decideScale(state, object) ?? []), ...decideDeletions(state, current, wanted)];
}

function decideScale({ desired, overrides }: ClusterState, object: MirrorObject): RequestDecision | undefined {
  const { kind, metadata, spec, status } = object;
  if (
    kind === 'Cluster' ||
    kind === 'Machine' ||
    metadata.generation === status.observedGeneration ||
    metadata.deletionTimestamp !== undefined
  ) {
    return undefined;
  }
  const owner = { role: roleOf(kind), name: metadata.name };
  const [{ replicas }, present, bounds] = [spec, findDesired(desired, owner)?.replicas, boundsOf(desired, owner.name)];
  if (replicas === undefined || present === undefined || replicas === present) return undefined;
  if (bounds === undefined || replicas < bounds.minReplicas || replicas > bounds.maxReplicas) {
    return { object, action: 'put back', reasons: [notAllowed] };
  }
  // Nobody knows which of the two wishes is the later one, so the store's stands.
  const isOvertaken =
    present !== status.desiredReplicas && overrides?.find(({ field }) => field === replicasField(owner))?.actor !== kubectlActor;
  return isOvertaken
    ? {
        object,
        action: 'put back',
        reasons: [`Slipway was asked for ${present} replicas meanwhile; scale again if you still want ${replicas}`],
      }
    : { object, action: 'scale', owner, replicas, reasons: [] };
}

/** Lets one Machine of each owner go at a time, and control planes before workers, as the most careful rollout does. */
function decideDeletions(state: ClusterState, found: readonly MirrorObject[], wanted: readonly MirrorObject[]): readonly RequestDecision[] {
  const available = new Set(
    wanted.flatMap((object) => (object.kind === 'Machine' && isTrue(object, 'Available') ? object.metadata.name : [])),
  );
  const rank = ({ metadata }: MirrorObject): string => `${available.has(metadata.name)} ${metadata.deletionTimestamp} ${metadata.name}`;
  const deleted = found
    .filter(({ kind, metadata }) => kind === 'Machine' && metadata.deletionTimestamp !== undefined)
    .toSorted((a, b) => (rank(a) < rank(b) ? -1 : 1));
  const controlPlanes = new Set(controlPlanesOf(state.machines).map(({ name }) => name));
  const hasControlPlane = deleted.some(({ metadata }) => controlPlanes.has(metadata.name));

  return ownersIn(state.desired).flatMap((owner) => {
    const machines = machinesOf(state.machines, owner);
    const staying = new Set(machines.filter(isStaying).map(({ name }) => name));
    const asked = deleted.filter(({ metadata }) => staying.has(metadata.name));
    const isCalledOff = asked.some((object) => isTrue(object, 'Deleting'));
    const refusal = isCalledOff
      ? `a replacement in ${owner.name} was called off`
      : boundsOf(state.desired, owner.name)
        ? undefined
        : notAllowed;
    const isWhole = machines.length === findDesired(state.desired, owner)?.replicas && machines.every(({ name }) => available.has(name));
    const isAfterControlPlane = owner.role === 'worker' && hasControlPlane;
    const reason = isAfterControlPlane
      ? 'the deleted control planes are replaced first'
      : `Machines of ${owner.name} are replaced one at a time, while the others are available`;
    return asked.map((object, index): RequestDecision => {
      if (refusal !== undefined) return { object, action: 'put back', reasons: [refusal] };
      // A Machine that does not serve costs nothing, and the others may wait for it.
      const mayGo = available.has(object.metadata.name) ? isWhole && !isAfterControlPlane : staying.size === machines.length;
      return index === 0 && mayGo ? { object, action: 'replace', reasons: [] } : { object, action: 'wait', reasons: [reason] };
    });
  });
}
