import { UPGRADE_ANNOTATION, upgradeChoice } from '../../api/annotations.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { knownReleases } from '../../api/kubernetes-releases.mjs';
import { abilitiesOf } from '../../api/provider-abilities.ts';
import { dataAtStake, claimsOn } from '../state/machine-data.ts';
import { whyIrreplaceable } from '../network/only-address.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { hasGeneratedName, type Machine, type MachineUpgrade, describeUpgrade } from '../state/machine.ts';
import type { Observed, ObservedData } from '../state/observation.ts';
import { lastChange } from '../state/operations-of.ts';
import { machinesOf, describeOwner, findDesired, findOwner, ownerOf, ownersIn, type Owner } from '../state/owner.ts';
import { decideVersionChange } from '../version/decide-version-change.ts';
import { knownFor } from '../version/known-versions.ts';
import { isOlder } from '../version/oldest-version.ts';
import { canonicalHash } from './canonical-hash.ts';
import { templateHash } from './machine-template.ts';
import { behindTemplate } from './rollout-turn.ts';
import { rolloutId, wantedTemplates } from './wanted-templates.ts';
import { isPath, needsNewMachine, partsOf, templateParts, describeRestarts } from './template-parts.ts';
import type { WantedStep } from '../state/plan-parts.ts';

/** Decides whether an outdated Machine is replaced, or gets its version and settings in place (ADR 23, ADR 48). */

export type UpgradeWay =
  | { readonly action: 'upgrade'; readonly to: MachineUpgrade; readonly reasons: readonly string[] }
  | { readonly action: 'replace'; readonly reasons: readonly string[] };

/** Number of free hosts that each control plane or MachineDeployment could use, by a key such as "machinedeployment/demo-md-0". */
export type FreeHosts = Readonly<Record<string, number>>;

/** Decides whether an outdated Machine is replaced or upgraded in place. Normally it is replaced if a host is free for the new Machine. */
export function decideUpgradeWay(state: ClusterState, machine: Machine): UpgradeWay {
  const { controlPlane, workers } = wantedTemplates(state);
  const { version } = (machine.role === 'worker' ? workers.get(machine.owner) : controlPlane) ?? machine;
  const why = whyInPlace(state, machine);
  const possible = decideKubeadmUpgrade(state, machine, version);
  if (possible.action === 'replace') return possible;
  if (why !== undefined) return { ...possible, reasons: [...possible.reasons, why] };
  if (choiceOf(state, machine) === 'replace') return replace(`${UPGRADE_ANNOTATION} asks for replacement`);
  return replace(findObstacle(state, ownerOf(machine)) ?? 'a host is free for a new Machine');
}

/** Plans the next change in place of an outdated Machine. Undefined: the Machine is replaced. */
export function planUpgrade(state: ClusterState, machine: Machine): WantedStep | undefined {
  const way = whyInPlace(state, machine) === undefined ? undefined : decideUpgradeWay(state, machine);
  if (way?.action !== 'upgrade') return undefined;
  const kind = way.to.settings === undefined ? 'UpgradeMachine' : 'ConfigureMachine';
  return { kind, purpose: 'rollout', machine: machine.name, upgrade: way.to, reasons: way.reasons };
}

/** Returns why this Machine has to be upgraded in place instead of replaced. Undefined: nothing requires that. */
function whyInPlace(state: ClusterState, machine: Machine): string | undefined {
  const { desired, rollouts } = state;
  if (whyIrreplaceable(desired, machine) !== undefined) {
    return hasGeneratedName(machine) ? "its address is the cluster's endpoint" : undefined;
  }
  const [owner, choice] = [describeOwner(ownerOf(machine)), choiceOf(state, machine)];
  const { inPlace = [], preferred = [] } = choice === 'replace' ? {} : (rollouts?.ways ?? {});
  if (preferred.includes(owner)) return choice === 'in-place' ? `${UPGRADE_ANNOTATION} asks for it` : `Machines of ${owner} hold data`;
  if (inPlace.includes(owner)) return 'no host is free for a new Machine';
  return machine.upgrading === undefined ? undefined : `${describeUpgrade(machine.upgrading)} has begun`;
}

export function choiceOf({ desired }: ClusterState, machine: Pick<Machine, 'role' | 'owner'>): ReturnType<typeof upgradeChoice> {
  return upgradeChoice(findOwner(desired, machine)?.metadata);
}

/**
 * Decides whether kubeadm can bring the Machine closer to its template at the wanted version. Settings come first, because they can be taken
 * back. Workers skip no minor version either, because each kubeadm migrates only the files of the version before it.
 */
function decideKubeadmUpgrade(state: ClusterState, machine: Machine, wanted: string): UpgradeWay {
  const { desired } = state;
  const { version: current, infrastructure, upgrading, createdAt } = machine;
  if (abilitiesOf(infrastructure).upgradesInPlace !== true) return replace('its provider makes a new Machine for each change');
  const after = findOwner(desired, machine)?.rollout?.after;
  if (after !== undefined && createdAt < after && after <= lastChange(state, ownerOf(machine))) {
    return replace('rollout.after asks for new Machines');
  }
  if (isOlder(wanted, (upgrading ?? machine).version)) return replace('kubeadm upgrades to newer versions only');
  if (hasOtherSettings(desired, machine)) return decideSettings(desired, machine);
  const { action, hops } = decideVersionChange({ current, wanted, known: knownFor(infrastructure, knownReleases) });
  const [version] = hops;
  const template = version === undefined ? undefined : templateHash(desired, { ...machine, version });
  if (version === undefined || template === undefined || (upgrading !== undefined && isOlder(version, upgrading.version))) {
    return replace(action === 'keep' && upgrading === undefined ? 'its version stays' : 'kubeadm upgrades to newer versions only');
  }
  return { action: 'upgrade', to: { version, template }, reasons: [`version ${current} → ${version}`] };
}

function hasOtherSettings(desired: DesiredCluster, machine: Machine): boolean {
  return machine.template !== templateHash(desired, machine) || machine.upgrading?.settings !== undefined;
}

function decideSettings(desired: DesiredCluster, machine: Machine): UpgradeWay {
  const { version, upgrading } = machine;
  const [owner, before, template] = [findOwner(desired, machine), partsOf(desired, machine), templateHash(desired, machine)];
  if (owner === undefined || before === undefined || template === undefined) return replace('its present settings are not known');
  const parts = templateParts(owner);
  const differing = Object.keys({ ...before, ...parts }).filter((name) => before[name] !== parts[name]);
  const fixed = differing.filter(needsNewMachine);
  if (fixed.length > 0) return replace(`a change of ${fixed.join(', ')} needs a new Machine`);
  if (machine.phase !== 'Running') return replace('its Node has never been Ready');
  if (upgrading !== undefined && upgrading.settings === undefined) {
    return { action: 'upgrade', to: upgrading, reasons: [`version ${version} → ${upgrading.version}`] };
  }
  // After an interrupted change, its parts may be in either state.
  const changed = [...new Set([...differing, ...(upgrading?.settings?.changed ?? [])])];
  const reasons = [
    `restarts ${describeRestarts(changed)}`,
    ...(changed.some(isPath)
      ? [
          `changes ${changed.filter(isPath).join(', ')}, but runs no command of the manifest again, and restarts no other program that reads it`,
        ]
      : []),
  ];
  return { action: 'upgrade', to: { version, template, settings: { parts, changed } }, reasons };
}

function replace(reason: string): UpgradeWay {
  return { action: 'replace', reasons: [reason] };
}

/** Returns why the owner's Machines cannot all get the desired version and settings in place. Undefined: they can. */
export function findObstacle(state: ClusterState, owner: Owner): string | undefined {
  const wanted = findDesired(state.desired, owner);
  if (wanted === undefined) return 'its owner is removed';
  const behind = behindTemplate(state, wanted);
  for (const machine of state.machines.filter(({ name }) => behind.has(name))) {
    if (isReplacedAlone(state.desired, machine)) continue;
    const { action, reasons } = decideKubeadmUpgrade(state, machine, wanted.version);
    if (action === 'replace') return reasons[0];
    // Hosts of an adopted cluster have other packages, units and containerd settings than those that Slipway installs.
    if (!hasGeneratedName(machine)) return `Slipway has not installed Kubernetes on ${machine.name}`;
  }
  return undefined;
}

/** True for a Machine whose outdated settings may be why it has never run. The others of its owner can still change in place. */
function isReplacedAlone(desired: DesiredCluster, machine: Machine): boolean {
  return machine.phase !== 'Running' && hasOtherSettings(desired, machine) && whyIrreplaceable(desired, machine) === undefined;
}

export const hostsNotCounted = 'whether a host is free for a new Machine is not known yet';

/** True if free hosts still have to be counted to choose between replacing Machines and upgrading them in place. */
export function needsHostCount(state: ClusterState, owner: Owner): boolean {
  return state.rollouts?.ways === undefined && hasBothWays(state, owner);
}

/** True if the owner has outdated Machines, and could either replace them or upgrade all of them in place. */
function hasBothWays(state: ClusterState, owner: Owner): boolean {
  const wanted = findDesired(state.desired, owner);
  if (wanted === undefined || abilitiesOf(wanted.infrastructure).upgradesInPlace !== true) return false;
  if (whyIrreplaceable(state.desired, owner) !== undefined) return false;
  const behind = behindTemplate(state, wanted);
  return (
    state.machines.some((machine) => behind.has(machine.name) && !isReplacedAlone(state.desired, machine)) &&
    findObstacle(state, owner) === undefined
  );
}

/** Records which control planes and MachineDeployments are upgraded in place: for lack of hosts, for their data, or by choice. */
export function recordUpgradeWays(
  state: ClusterState,
  { freeHosts, data }: { readonly freeHosts?: Observed<FreeHosts>; readonly data?: ObservedData },
): ClusterState {
  // Waits until the volumes can be read, because a replacement that has begun would leave a host's data behind.
  const counted = data?.known === false ? state : recordHostShortage(state, freeHosts);
  const { ways } = counted.rollouts ?? {};
  if (ways === undefined) return counted;
  const { preferred = [] } = ways;
  const more = ownersIn(state.desired)
    .filter((owner) => !preferred.includes(describeOwner(owner)) && prefersInPlace(state, owner, data))
    .map(describeOwner);
  return more.length === 0
    ? counted
    : { ...counted, rollouts: { ...counted.rollouts, ways: { ...ways, preferred: [...preferred, ...more] } } };
}

function prefersInPlace(state: ClusterState, owner: Owner, data: ObservedData | undefined): boolean {
  const wanted = findDesired(state.desired, owner);
  const choice = upgradeChoice(wanted?.metadata);
  const holding =
    choice === undefined
      ? machinesOf(state.machines, owner).filter((machine) => dataAtStake(claimsOn(state, machine, data)) !== undefined)
      : [];
  if (wanted === undefined || (choice !== 'in-place' && holding.length === 0)) return false;
  const behind = behindTemplate(state, wanted);
  return (choice === 'in-place' || holding.some(({ name }) => behind.has(name))) && hasBothWays(state, owner);
}

/**
 * Records which control planes and MachineDeployments have no free host for a replacement. Decides only once per rollout, because the rollout itself
 * takes and frees hosts, and a later decision could contradict the plan.
 */
function recordHostShortage(state: ClusterState, free: Observed<FreeHosts> | undefined): ClusterState {
  if (free?.known !== true) return state;
  const owners = ownersIn(state.desired).filter((owner) => needsHostCount(state, owner));
  const counted = owners.flatMap((owner) => {
    const spare = countSpareHosts(state, owner, free.value);
    return spare === undefined ? [] : [{ owner, spare }];
  });
  // Records nothing if an owner's free hosts were not counted, which happens if the manifest changed during the count.
  if (owners.length === 0 || counted.length < owners.length) return state;
  const inPlace = counted.filter(({ spare }) => spare <= 0).map(({ owner }) => describeOwner(owner));
  return { ...state, rollouts: { ...state.rollouts, ways: { rollout: rolloutId(state.desired), inPlace } } };
}

/** True if the owner has outdated Machines on SSH hosts, and no host is free for a surge Machine. False if the hosts were not counted. */
export function lacksSpareHost(state: ClusterState, owner: Owner, free: Observed<FreeHosts> | undefined): boolean {
  const spare = free?.known === true ? countSpareHosts(state, owner, free.value) : undefined;
  return spare !== undefined && spare <= 0 && rollsOutOnHosts(state, owner);
}

/** Returns how many hosts are left for surge Machines once every desired replica has a host. Undefined if `free` lacks this owner. */
function countSpareHosts(state: ClusterState, owner: Owner, free: FreeHosts): number | undefined {
  const count = free[describeOwner(owner)];
  return count === undefined ? undefined : count + surplusBeside(state, owner);
}

export function rollsOutOnHosts(state: ClusterState, owner: Owner): boolean {
  const wanted = findDesired(state.desired, owner);
  return wanted?.infrastructure.ssh !== undefined && behindTemplate(state, wanted).size > 0;
}

/**
 * Returns how many hosts become free once every control plane and MachineDeployment that shares hosts with `owner` has its desired
 * replicas. A negative result is a shortage.
 */
function surplusBeside({ desired, machines }: ClusterState, owner: Owner): number {
  const rivals = ownersIn(desired).filter((other) => hostsOf(desired, other) === hostsOf(desired, owner));
  return rivals.reduce((sum, rival) => sum + machinesOf(machines, rival).length - (findDesired(desired, rival)?.replicas ?? 0), 0);
}

function hostsOf(desired: DesiredCluster, owner: Owner): string {
  return canonicalHash({ requirements: findDesired(desired, owner)?.infrastructure.ssh });
}
