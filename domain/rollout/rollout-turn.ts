import { defined } from '../../api/defined.ts';
import type { DesiredControlPlane, DesiredMachineDeployment } from '../../api/desired-cluster.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { lastChange } from '../state/operations-of.ts';
import { isStaying, type Machine } from '../state/machine.ts';
import { isTooOld, firstSafeRelease } from '../version/etcd-upgrade.ts';
import type { MachineTemplate } from './machine-template.ts';
import { certificateDaysOf, outdatedReasons } from './outdated.ts';
import { pauseReasons } from './hold-rollout.ts';
import { publishedBefore, wantedPublished } from './published.ts';
import { oldestServing, wantedTemplates, type WantedTemplates } from './wanted-templates.ts';
import { isOlder } from '../version/oldest-version.ts';
import { ownerOfControlPlane, machinesOf } from '../state/owner.ts';

/** Reasons for replacement, by name, for the outdated Machines of one control plane or MachineDeployment. */
export type Outdated = ReadonlyMap<string, readonly string[]>;

export function outdatedControlPlanes(state: ClusterState): Outdated {
  return collect(state, state.desired.controlPlane, wantedTemplates(state));
}

/**
 * @returns an empty map if the pool was removed from the manifest, because its Machines are removed and not replaced
 */
export function outdatedWorkers(state: ClusterState, deployment: DesiredMachineDeployment | undefined): Outdated {
  return deployment === undefined ? new Map() : collect(state, deployment, wantedTemplates(state));
}

/** A shared empty list of Machines, because `wantedTemplates` caches its result by the identity of the list. */
const none: readonly Machine[] = [];

/**
 * Returns Machines that do not have the final template yet. Includes workers that are up to date for now, because their
 * new version first needs a newer control plane.
 */
export function behindTemplate(state: ClusterState, owner: DesiredControlPlane | DesiredMachineDeployment): Outdated {
  return collect(state, owner, wantedTemplates({ desired: state.desired, machines: none }));
}

function collect(state: ClusterState, owner: DesiredControlPlane | DesiredMachineDeployment, templates: WantedTemplates): Outdated {
  const role = 'nodeRegistration' in owner ? 'worker' : 'control-plane';
  const template = role === 'worker' ? templates.workers.get(owner.name) : templates.controlPlane;
  if (template === undefined) return new Map();
  const { name, infrastructure, rollout } = owner;
  const certificateDays = certificateDaysOf(owner);
  // A rollout.after or certificate deadline that passes during an operation is left to the next one, because the plan that the user
  // confirmed does not contain those replacements.
  const wanted = { template, infrastructure, asOf: lastChange(state, { role, name }), ...defined({ rollout, certificateDays }) };
  const own = machinesOf(state.machines, { role, name }).filter(isStaying);
  const reasons = own.map((machine) => [machine.name, [...outdatedReasons(machine, wanted), ...etcdReasons(machine, template)]] as const);
  return new Map(reasons.filter(([, list]) => list.length > 0));
}

/**
 * Returns why a Machine of the current template still has to be replaced: kubeadm or the image gave it an etcd that is
 * too old.
 */
export function etcdReasons({ etcd }: Machine, { olderEtcd }: MachineTemplate): readonly string[] {
  return olderEtcd === true && etcd !== undefined && isTooOld(etcd) ? [`etcd ${etcd} → ${firstSafeRelease(etcd)}`] : [];
}

/**
 * Returns why no Machine of a pool may be replaced yet: the control plane comes first. Empty: it may. If the control
 * plane's rollout is paused, only pools that need its new version wait.
 */
export function turnReasons(state: ClusterState, deployment: DesiredMachineDeployment): readonly string[] {
  if (goesBesidePaused(state, deployment)) return [];
  const { version, olderEtcd } = wantedTemplates(state).controlPlane;
  // Workers also wait between two minor versions of the control plane's upgrade, and while its last old Machine is being removed, although
  // no control-plane Machine looks outdated then. Otherwise they would get an intermediate version and be replaced twice.
  const isOnTheWay = olderEtcd === true || (oldestServing(state.machines) ?? version) !== version;
  return isOnTheWay || outdatedControlPlanes(state).size > 0 ? [controlPlaneFirst(state)] : [];
}

/**
 * Returns why old Machines of a pool must stay for now, while new ones may already join: the add-ons are upgraded
 * first. A drain moves Pods, and during the upgrade some Nodes would give them no Services or DNS. Empty: old Machines
 * may be removed.
 */
export function addonsFirst(state: ClusterState, deployment: DesiredMachineDeployment): readonly string[] {
  if (state.published === undefined || goesBesidePaused(state, deployment)) return [];
  const { addons } = wantedPublished(state.desired, wantedTemplates(state).controlPlane);
  return publishedBefore(state).addons === addons ? [] : ['the add-ons are upgraded first'];
}

function goesBesidePaused(state: ClusterState, deployment: DesiredMachineDeployment): boolean {
  const isPaused = pauseReasons(state, ownerOfControlPlane(state.desired)).length > 0;
  return isPaused && !needsNewer(state, deployment);
}

/** Returns why a pool cannot get its desired Kubernetes version yet: the control plane must be upgraded first. Empty: it need not wait. */
export function laterReasons(state: ClusterState, deployment: DesiredMachineDeployment): readonly string[] {
  return needsNewer(state, deployment) && behindTemplate(state, deployment).size > 0 ? [controlPlaneFirst(state)] : [];
}

function controlPlaneFirst({ desired }: ClusterState): string {
  return `control plane ${desired.controlPlane.name} is replaced first`;
}

function needsNewer({ machines }: ClusterState, { version }: DesiredMachineDeployment): boolean {
  return isOlder(oldestServing(machines) ?? version, version);
}
