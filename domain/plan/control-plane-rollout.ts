import { whyIrreplaceable } from '../network/only-address.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { controlPlanesOf, hasJoined, isStaying, type Machine, mayHaveJoined, ownHostLast } from '../state/machine.ts';
import type { Operation } from '../state/operation.ts';
import { isStepRunning, type PlannedSurge, type WantedStep } from '../state/plan-parts.ts';
import { type Wait, isPostponed } from '../state/wait.ts';
import { etcdStuckReasons, etcdToBeSeen } from '../rollout/etcd-versions.ts';
import { publishedBefore, wantedPublished, desiredFor } from '../rollout/published.ts';
import { outdatedControlPlanes, type Outdated, areAddonsBehind, isConfigBehind } from '../rollout/rollout-turn.ts';
import { nextVersion, wantedTemplates } from '../rollout/wanted-templates.ts';
import { hostsNotCounted, needsHostCount, planUpgrade } from '../rollout/upgrade-way.ts';
import { controlPlaneTemplate, type MachineTemplate } from '../rollout/machine-template.ts';
import { isOlder } from '../version/oldest-version.ts';
import { waysBack } from '../rollout/point-of-no-return.ts';
import { describeRehearsal } from '../rollout/rehearsal.ts';
import { findHold } from '../holds/holds.ts';
import { defined } from '../../api/defined.ts';
import { ownerOf } from '../state/owner.ts';

/** What the control plane's rollout may replace or upgrade now, or why it cannot continue. */
export type ControlPlaneRollout = {
  /** Machines that may be replaced now, with the reasons. Empty while the rollout is held. */
  readonly outdated: Outdated;
  /** Upgrades in place that may start now, in their order. `outdated` does not contain their Machines. */
  readonly upgrades?: readonly WantedStep[];
  readonly heldUp?: Wait;
  /** True if the rollout needs etcd's current versions or the number of free hosts before it can begin. */
  readonly needsFacts?: true;
  /** Why the control plane cannot reach its desired version or template. */
  readonly stuck?: readonly string[];
};

export function controlPlaneRollout(state: ClusterState): ControlPlaneRollout {
  const outdated = outdatedControlPlanes(state);
  if (outdated.size === 0) return { outdated };
  const { name: subject } = state.desired.controlPlane;
  const role = 'control-plane';
  const heldUp = findHold(state, { purpose: 'rollout', owner: { role, name: subject } });
  if (heldUp?.person === true) return { outdated: new Map(), heldUp };
  const upgrades = controlPlanesOf(state.machines)
    .filter((machine) => outdated.has(machine.name) && !canNoLongerJoin(state, machine))
    .toSorted((a, b) => Number(a.upgrading === undefined) - Number(b.upgrading === undefined) || ownHostLast(a, b))
    .flatMap((machine) => planUpgrade(state, machine) ?? []);
  const replaced = new Map([...outdated].filter(([name]) => !upgrades.some(({ machine }) => machine === name)));
  const fixed = replaced.size === 0 ? undefined : whyIrreplaceable(state.desired, { role });
  const stuck = fixed === undefined ? etcdStuckReasons(state) : [fixed];
  if (stuck.length > 0) return { outdated: new Map(), heldUp: { subject, role, reasons: stuck }, stuck };
  if (heldUp !== undefined) return { outdated: new Map(), heldUp };
  const unseen = [
    ...etcdToBeSeen(state).map(
      ({ name }) => `the etcd version of ${name} is unknown, and must be checked before a member with a newer etcd joins`,
    ),
    ...(needsHostCount(state, { role, name: subject }) ? [hostsNotCounted] : []),
  ];
  return unseen.length === 0
    ? { outdated: replaced, ...(upgrades.length === 0 ? {} : { upgrades }) }
    : { outdated: new Map(), heldUp: { subject, role, reasons: unseen, recheck: true }, needsFacts: true };
}

/**
 * Returns the template that new control-plane Machines get while an upgrade waits for a person or a window and has not begun, so that no
 * remediation or scale begins it. Undefined also if Slipway no longer has the settings of the present Machines.
 */
export function templateWhileHeld(state: ClusterState): HeldTemplate | undefined {
  const [{ published }, present] = [state, presentControlPlanes(state)];
  const [first] = present;
  if (first === undefined || holdOfUpgrade(state) === undefined) return undefined;
  const desired = desiredFor(state, first);
  const template = controlPlaneTemplate(desired.controlPlane, first.version);
  const isInUse =
    published?.config === wantedPublished(desired, template).config && present.every((each) => each.template === template.hash);
  return isInUse ? { ...template, infrastructure: desired.controlPlane.infrastructure, ...defined({ parts: first.parts }) } : undefined;
}

export type HeldTemplate = MachineTemplate & Pick<Machine, 'infrastructure' | 'parts'>;

/**
 * True if a control-plane Machine has not joined, and its version differs from that of new control planes. `kubeadm join` takes the
 * version from the uploaded configuration and would fail, so the planner replaces this Machine even while the rollout is held.
 */
export function canNoLongerJoin(state: ClusterState, machine: Machine): boolean {
  return !mayHaveJoined(machine) && machine.version !== (templateWhileHeld(state) ?? wantedTemplates(state).controlPlane).version;
}

/**
 * Plans a backup before the first control-plane Machine is replaced or upgraded, once for each operation. A person may
 * skip it. An upgrade that has stopped halfway is finished without another backup.
 */
export function planBackup(state: ClusterState, operation: Operation, rollout: ControlPlaneRollout): WantedStep | undefined {
  const { outdated, upgrades } = rollout;
  const isHalfway = controlPlanesOf(state.machines).some(({ upgrading }) => upgrading !== undefined);
  // A remediation or a scale can bring the first Machine of the next minor version, although the rollout replaces none.
  const isBegunByOthers = upgrades === undefined && waysBack(state).size > 0 && planUploadConfig(state, rollout) !== undefined;
  const isReplacing = outdated.size > 0 || isBegunByOthers;
  if (!isReplacing && (upgrades === undefined || isHalfway)) return undefined;
  const inPlace = changesVersion(upgrades) ? 'kubeadm upgrade' : 'what new settings do to stored objects';
  const risk = isReplacing ? 'the removal of the last old member' : inPlace;
  const isTaken = state.steps.some((step) => step.kind === 'TakeBackup' && step.operation === operation.id && step.state === 'Done');
  if (isTaken) return undefined;
  return {
    kind: 'TakeBackup',
    purpose: isBegunByOthers && outdated.size === 0 ? 'settings' : 'rollout',
    reasons: [`${risk} can be undone only with a backup`, ...describeRehearsal(state)],
  };
}

function changesVersion(upgrades: readonly WantedStep[] = []): boolean {
  return upgrades.some(({ kind }) => kind === 'UpgradeMachine');
}

/**
 * Plans the upload of kubeadm's configuration before the first Machine of the new template joins, because kubeadm reads
 * it from the cluster there. A held rollout uploads nothing, unless a replacement creates such a Machine.
 */
export function planUploadConfig(state: ClusterState, { outdated, heldUp, upgrades }: ControlPlaneRollout): WantedStep | undefined {
  if (!isConfigBehind(state) || templateWhileHeld(state) !== undefined) return undefined;
  if (heldUp !== undefined && controlPlanesOf(state.machines).every(mayHaveJoined)) return undefined;
  const { olderEtcd, reasons } = nextVersion(state);
  const reader = changesVersion(upgrades)
    ? 'kubeadm upgrade reads the version from this configuration'
    : 'Machines with the new template read this configuration when they join';
  const { config } = wantedPublished(state.desired, wantedTemplates(state).controlPlane);
  const purpose = outdated.size > 0 || upgrades !== undefined ? 'rollout' : 'settings';
  return { kind: 'UploadConfig', purpose, brings: config, reasons: [...(olderEtcd === true ? reasons : []), reader] };
}

/**
 * Plans the upgrade of CoreDNS, kube-proxy and flannel. It follows the removal of the last old control plane, as in kubeadm's
 * own upgrade.
 */
export function planUpgradeAddons(state: ClusterState): WantedStep | undefined {
  if (!areAddonsBehind(state)) return undefined;
  const wanted = wantedPublished(state.desired, wantedTemplates(state).controlPlane);
  const isWhole = controlPlanesOf(state.machines).every((machine) => hasJoined(machine) && isStaying(machine));
  if (publishedBefore(state).config !== wanted.config || !isWhole) return undefined;
  return {
    kind: 'UpgradeAddons',
    purpose: 'settings',
    brings: wanted.addons,
    reasons: ['every control-plane Machine runs the new version'],
  };
}

/**
 * Returns how many control-plane Machines to keep for now: `replicas` + 1 while a replacement joins, `replicas` - 1 if maxSurge is 0 and an
 * old Machine must go first, else `replicas`.
 */
export function targetReplicas(state: ClusterState, { outdated }: ControlPlaneRollout): number {
  const { replicas, rollout } = state.desired.controlPlane;
  const machines = controlPlanesOf(state.machines);
  const staying = machines.filter(isStaying);
  if (rollout?.maxSurge === 0) return mustMakeRoom(machines, replicas, outdated) ? replicas - 1 : replicas;
  const isComing = outdated.size > 0 && staying.some((machine) => !outdated.has(machine.name) && !hasJoined(machine));
  return isComing ? replicas + 1 : replicas;
}

/**
 * For maxSurge 0: true if an old control-plane Machine must be removed before a new one is created. A Machine in Deleting counts until it
 * is gone.
 */
function mustMakeRoom(machines: readonly Machine[], replicas: number, outdated: Outdated): boolean {
  if (!machines.every(isStaying)) return machines.length >= replicas;
  return outdated.size > 0 && machines.length === replicas && machines.every(hasJoined);
}

/**
 * Plans the next surge Machine of a control-plane rollout. It may be created while the previous old Machine is still being removed, because
 * creating it does not change etcd's membership. It joins etcd only after that removal.
 */
export function planSurge(state: ClusterState, { outdated }: ControlPlaneRollout): PlannedSurge | undefined {
  const { replicas, rollout, name: owner } = state.desired.controlPlane;
  if (outdated.size === 0 || rollout?.maxSurge === 0) return undefined;
  const machines = controlPlanesOf(state.machines);
  const staying = machines.filter(isStaying);
  if (staying.length !== replicas || !staying.every(hasJoined)) return undefined;
  const leaving = machines.filter((machine) => !isStaying(machine));
  if (!leaving.every((machine) => isStepRunning(state, machine, ['RemoveMachine']))) return undefined;
  // The estimate for a maintenance window does not include a wait for the previous Machine's removal.
  if (leaving.length > 0 && state.desired.maintenanceSchedule !== undefined) return undefined;
  return { owner, role: 'control-plane', count: 1, reasons: [...new Set([...outdated.values()].flat())] };
}

/** Returns the wait of an upgrade of the control plane that people have postponed before it began. */
export function holdOfUpgrade(state: ClusterState): Wait | undefined {
  const [{ desired, steps }, [first, ...others]] = [state, presentControlPlanes(state)];
  if (first === undefined || !isOlder(first.version, desired.controlPlane.version)) return undefined;
  const hasBegun =
    others.some((other) => other.version !== first.version && mayHaveJoined(other)) ||
    steps.some((step) => step.kind === 'UploadConfig' && step.state !== 'Done');
  const wait = hasBegun ? undefined : findHold(state, { purpose: 'rollout', owner: ownerOf(first), beginsMachine: true });
  return isPostponed(wait) ? wait : undefined;
}

/** Returns the control planes that stay, or all if none of those has joined yet. */
function presentControlPlanes({ machines }: ClusterState): readonly Machine[] {
  const all = controlPlanesOf(machines);
  return all.some((each) => isStaying(each) && hasJoined(each)) ? all.filter(isStaying) : all;
}
