import { defined } from '../../api/defined.ts';
import type { DesiredControlPlane, DesiredMachineDeployment } from '../../api/desired-cluster.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { lastChange, cancelOf } from '../state/operations-of.ts';
import { isStaying, type Machine } from '../state/machine.ts';
import { isTooOld, firstSafeRelease } from '../version/etcd-upgrade.ts';
import type { MachineTemplate } from './machine-template.ts';
import { certificateDaysOf, outdatedReasons, rolloutDatesOf } from './outdated.ts';
import { publishedBefore, wantedPublished } from './published.ts';
import { oldestServing, wantedTemplates, type WantedTemplates } from './wanted-templates.ts';
import { isOlder } from '../version/oldest-version.ts';
import { ownerOfControlPlane, machinesOf } from '../state/owner.ts';
import { isOutsideWindow, windowWait } from '../state/windows.ts';
import { pauseOf } from '../state/pause-cluster.ts';
import { runningSteps } from '../state/plan-parts.ts';
import type { Wait } from '../state/wait.ts';
import { once } from '../state/once.ts';

/** Reasons for replacement, by name, for the outdated Machines of one control plane or MachineDeployment. */
export type Outdated = ReadonlyMap<string, readonly string[]>;

export function outdatedControlPlanes(state: ClusterState): Outdated {
  return collect(state, state.desired.controlPlane, wantedTemplates(state));
}

/**
 * @returns an empty map if the pool was removed from the manifest, because its Machines are removed and not replaced
 */
export function outdatedWorkers(state: ClusterState, deployment: DesiredMachineDeployment | undefined): Outdated {
  return deployment === undefined ? new Map() : outdatedIn(state)(deployment);
}

/** Caches the answer, because one planning round asks for it many times. */
const outdatedIn = once((state: ClusterState) => once((pool: DesiredMachineDeployment) => collect(state, pool, wantedTemplates(state))));

/** One shared empty list, so that caches keyed by the identity of a Machine list get a hit. */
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
  const { name, infrastructure } = owner;
  const rollout = rolloutDatesOf(state.desired, owner);
  const certificateDays = certificateDaysOf(owner);
  // If rollout.after or a certificate deadline passes during an operation, the next operation handles it, because the user has not
  // confirmed those replacements.
  const wanted = { template, infrastructure, rollout, asOf: lastChange(state, { role, name }), ...defined({ certificateDays }) };
  const own = machinesOf(state.machines, { role, name }).filter(isStaying);
  const reasons = own.map((machine) => [machine.name, [...outdatedReasons(machine, wanted), ...etcdReasons(machine, template)]] as const);
  return new Map(reasons.filter(([, list]) => list.length > 0));
}

/** Returns why an otherwise up-to-date Machine must be replaced: its etcd version is too old for the upgrade. */
export function etcdReasons({ etcd }: Machine, { olderEtcd }: MachineTemplate): readonly string[] {
  return olderEtcd === true && etcd !== undefined && isTooOld(etcd) ? [`etcd ${etcd} → ${firstSafeRelease(etcd)}`] : [];
}

/**
 * True if no Machine of a pool may be replaced yet, because the control plane comes first. If the control
 * plane's rollout is paused, or waits for a window that the pool's rollout overrides, only pools that need its new version wait.
 */
export function isBeforeTurn(state: ClusterState, deployment: DesiredMachineDeployment): boolean {
  if (goesBesidePaused(state, deployment)) return false;
  const { version, olderEtcd } = wantedTemplates(state).controlPlane;
  // Worker Machines wait for the whole control-plane upgrade, even at moments when no control-plane Machine looks outdated. Otherwise they
  // would get an intermediate version and be replaced twice.
  const isOnTheWay = olderEtcd === true || (oldestServing(state.machines) ?? version) !== version;
  return isOnTheWay || outdatedControlPlanes(state).size > 0;
}

export function turnWait({ desired }: ClusterState, { name: subject }: DesiredMachineDeployment): Wait {
  return { subject, role: 'worker', reasons: [`control plane ${desired.controlPlane.name} is rolled out first`], cause: { type: 'turn' } };
}

/**
 * Returns why outdated worker Machines may not be drained yet; empty if they may. kube-proxy and CoreDNS are upgraded first, because
 * evicted Pods could otherwise land on Nodes without working Services or DNS.
 */
export function addonsFirst(state: ClusterState, deployment: DesiredMachineDeployment): readonly string[] {
  if (state.published === undefined || goesBesidePaused(state, deployment)) return [];
  const { addons } = wantedPublished(state.desired, wantedTemplates(state).controlPlane);
  return publishedBefore(state).addons === addons ? [] : ['the add-ons are upgraded first'];
}

function goesBesidePaused(state: ClusterState, deployment: DesiredMachineDeployment): boolean {
  const controlPlane = ownerOfControlPlane(state.desired);
  const isPaused = (pauseOf(state, controlPlane) ?? cancelOf(state, controlPlane)) !== undefined;
  const isOverridden = windowWait(state, controlPlane) !== undefined && isOutsideWindow(state, { role: 'worker', name: deployment.name });
  return (isPaused || isOverridden) && !needsNewer(state, deployment);
}

/** True if the pool's version needs a newer control plane first. */
export function needsNewer({ machines }: ClusterState, { version }: DesiredMachineDeployment): boolean {
  return isOlder(oldestServing(machines) ?? version, version);
}

/** True if all control-plane Machines are up to date, but kube-proxy and CoreDNS have not been upgraded yet. */
export function areAddonsBehind(state: ClusterState): boolean {
  if (state.published === undefined || outdatedControlPlanes(state).size > 0) return false;
  return state.published.addons !== wantedPublished(state.desired, wantedTemplates(state).controlPlane).addons;
}

/** True if kubeadm's configuration in the cluster is not that of new control planes. A running upload may be writing an outdated one. */
export function isConfigBehind(state: ClusterState): boolean {
  if (state.published === undefined && outdatedControlPlanes(state).size === 0) return false;
  const { config } = wantedPublished(state.desired, wantedTemplates(state).controlPlane);
  return publishedBefore(state).config !== config || runningSteps(state).some(({ kind }) => kind === 'UploadConfig');
}
