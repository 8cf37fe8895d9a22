import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { KubernetesVersion } from '../../api/validation/versions.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { joinedControlPlanes, type Machine } from '../state/machine.ts';
import { whyIrreplaceable } from '../network/only-address.ts';
import { runningSteps } from '../state/plan-parts.ts';
import { describeMinor, minorsBetween, readVersion } from '../version/minors.ts';
import { isOlder } from '../version/oldest-version.ts';

/**
 * Returns why the control plane cannot change to the wanted version; empty if it can. A rollback to the previous minor version needs a
 * remaining etcd member of that version, because etcd then still uses the old data format, which etcd 3.5 (Kubernetes 1.33 and older)
 * needs.
 */
export function noWayBack(state: ClusterState, wanted: Pick<DesiredCluster, 'controlPlane'>): readonly string[] {
  const [from, to] = [readVersion(state.desired.controlPlane.version), readVersion(wanted.controlPlane.version)];
  const minors = minorsBetween(to, from);
  if (minors < -1) {
    return [`from ${describeMinor(from)} to ${describeMinor(to)} is more than one minor version: the control plane goes up one at a time`];
  }
  if (minors <= 0 || members(state).some((machine) => isOf(versionAhead(machine), to))) return [];
  return explain(state, from, to);
}

/**
 * Returns the names of control-plane Machines of an older minor version. As long as one of them is a member, the
 * control plane can return to that version.
 */
export function waysBack(state: ClusterState): ReadonlySet<string> {
  const wanted = readVersion(state.desired.controlPlane.version);
  const older = members(state).filter(({ version }) => minorsBetween(readVersion(version), wanted) > 0);
  return new Set(older.map(({ name }) => name));
}

/**
 * Returns why the control plane cannot go back to the wanted version after an upgrade in place. Empty: it can. kubeadm does not downgrade,
 * so the upgraded Machines must be replaced, which needs a remaining etcd member of the wanted minor version.
 */
export function noWayBackInPlace(state: ClusterState, wanted: Pick<DesiredCluster, 'controlPlane'>): readonly string[] {
  const { version } = wanted.controlPlane;
  const ahead = members(state).filter(
    (machine) => (machine.upgrading ?? machine.upgradedAt) !== undefined && isOlder(version, versionAhead(machine)),
  );
  const last = ahead.find(({ upgrading }) => upgrading !== undefined) ?? ahead.at(-1);
  if (last === undefined || canReturn(state, members(state), version)) return [];
  const step = runningSteps(state).find(({ kind, machine }) => kind === 'UpgradeMachine' && machine === last.name);
  const start = `the control plane cannot go back to ${version}`;
  if (step !== undefined && last.upgrading?.again !== true) {
    return [
      `${start} while Machine ${last.name} is being upgraded in place: slipway cancel ${step.operation} stops that, unless kubeadm has started`,
    ];
  }
  return [
    `${start}: the point of no return was the start of kubeadm upgrade to ${versionAhead(last)} on Machine ${last.name}`,
    `still possible: finish the upgrade, by slipway apply of ${versionAhead(last)} or a later version`,
    describeSnapshot(state),
  ];
}

/** True if the control plane cannot return to this Machine's version once kubeadm has started to upgrade it to `next`. */
export function endsWayBack(state: ClusterState, name: string, next: string): boolean {
  const own = members(state).find((machine) => machine.name === name);
  if (own === undefined || own.upgrading !== undefined) return false;
  const after = members(state).map((machine) => (machine === own ? { ...machine, version: next } : machine));
  return !canReturn(state, after, own.version);
}

function canReturn({ desired }: ClusterState, controlPlanes: readonly Machine[], version: string): boolean {
  if (whyIrreplaceable(desired, { role: 'control-plane' }) !== undefined) return false;
  return controlPlanes.some((machine) => isOf(versionAhead(machine), readVersion(version)));
}

/** Returns the Kubernetes version that the Machine is being upgraded to, else its current one. */
function versionAhead({ version, upgrading }: Machine): string {
  return upgrading?.version ?? version;
}

/** Returns the Machines that are certainly etcd members. One in Deleting may lose its membership at any moment. */
function members({ machines }: ClusterState): readonly Machine[] {
  return joinedControlPlanes(machines);
}

function isOf(version: string, minor: KubernetesVersion): boolean {
  return minorsBetween(readVersion(version), minor) === 0;
}

function explain(state: ClusterState, from: KubernetesVersion, to: KubernetesVersion): readonly string[] {
  const newer = state.desired.machineDeployments.filter(({ version }) => minorsBetween(to, readVersion(version)) > 0);
  return [
    `the control plane cannot go back to ${describeMinor(to)}: the point of no return was the removal of the last control-plane Machine of that version`,
    `still possible: another patch release of ${describeMinor(from)}, by slipway apply`,
    ...newer.map(
      ({ name }) => `still possible: slipway rollout undo machinedeployment/${name}: kubelets may be older than the control plane`,
    ),
    describeSnapshot(state),
  ];
}

function describeSnapshot({ identity, operations }: ClusterState): string {
  const snapshot = operations.findLast((operation) => operation.snapshot !== undefined)?.snapshot;
  return snapshot === undefined
    ? `cluster ${identity.name} has no snapshot from before the upgrade: to run the older version, create a new cluster`
    : `the snapshot from before the upgrade is ${snapshot}: a cluster restored from it loses what was written since`;
}
