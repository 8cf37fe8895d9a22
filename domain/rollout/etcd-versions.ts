import type { ClusterState } from '../state/cluster-state.ts';
import { controlPlanesOf, hasJoined, type Machine } from '../state/machine.ts';
import type { Observed } from '../state/observation.ts';
import { lastChange, operationOfOwner } from '../state/operations-of.ts';
import { isMemberOf, type EtcdMember } from '../quorum/etcd-member.ts';
import { etcdMinorOf, isAfterFirst, isTooOld, type JoiningEtcd } from '../version/etcd-upgrade.ts';
import { nextVersion, wantedTemplates } from './wanted-templates.ts';
import { ownerOfControlPlane } from '../state/owner.ts';

/** Returns the etcd version of a joining control-plane Machine. Undefined: the same as that of the current members. */
export function joiningEtcd(state: ClusterState): JoiningEtcd | undefined {
  const { version, olderEtcd } = wantedTemplates(state).controlPlane;
  const { imageTag } = state.desired.controlPlane.clusterConfiguration.etcd;
  const before = state.previous?.controlPlane.clusterConfiguration.etcd.imageTag;
  const isSame = imageTag === before || state.previous === undefined;
  if (isSame && olderEtcd !== true && controlPlanesOf(state.machines).every((machine) => machine.version === version)) return undefined;
  return { version, ...(imageTag === undefined || olderEtcd === true ? {} : { imageTag }) };
}

/**
 * Returns the Machines whose etcd version must be read before a newer etcd minor version joins, because members that are too old have to be
 * replaced first.
 */
export function etcdToBeSeen(state: ClusterState): readonly Machine[] {
  const joining = joiningEtcd(state);
  if (joining === undefined || !isAfterFirst(etcdMinorOf(joining))) return [];
  const isSameTag = state.previous === undefined || state.previous.controlPlane.clusterConfiguration.etcd.imageTag === joining.imageTag;
  return controlPlanesOf(state.machines).filter(
    (machine) => machine.etcd === undefined && hasJoined(machine) && !(isSameTag && etcdMinorOf(machine) === etcdMinorOf(joining)),
  );
}

/**
 * Stores each member's etcd version on its Machine if a rollout needs it. A stored version stays valid until an in-place upgrade clears it.
 */
export function recordEtcdVersions(state: ClusterState, etcd: Observed<readonly EtcdMember[]>): ClusterState {
  const isAwaited = wantedTemplates(state).controlPlane.olderEtcd === true || etcdToBeSeen(state).length > 0;
  if (!etcd.known || !isAwaited) return state;
  const machines = state.machines.map((machine) => {
    if (machine.role !== 'control-plane' || machine.etcd !== undefined) return machine;
    const version = etcd.value.find((member) => isMemberOf(member, machine))?.version;
    return version === undefined ? machine : { ...machine, etcd: version };
  });
  return machines.every((machine, index) => machine === state.machines[index]) ? state : { ...state, machines };
}

/**
 * Returns why the rollout cannot continue: etcd members are too old for the new version, and no newer image of the old
 * version is available to replace them first.
 */
export function etcdStuckReasons(state: ClusterState): readonly string[] {
  const { refused, olderEtcd, reasons } = nextVersion(state);
  if (refused === true) return reasons;
  if (olderEtcd !== true) return [];
  const owner = ownerOfControlPlane(state.desired);
  const since = operationOfOwner(state, owner)?.startedAt ?? lastChange(state, owner);
  const { hash } = wantedTemplates(state).controlPlane;
  const failed = controlPlanesOf(state.machines).filter(
    ({ template, createdAt, etcd }) => template === hash && createdAt >= since && etcd !== undefined && isTooOld(etcd),
  );
  return failed.map(
    ({ name, etcd }) =>
      `${name} was created to update etcd before the Kubernetes upgrade, but still has etcd ${etcd}: set a newer one with etcd.local.imageTag`,
  );
}

/** Returns why a rollout is refused before it starts: the etcd members, as just read, are too old for the new version. */
export function refusedReasons(state: ClusterState, { etcd }: { readonly etcd: Observed<readonly EtcdMember[]> }): readonly string[] {
  return etcdStuckReasons(recordEtcdVersions(state, etcd));
}
