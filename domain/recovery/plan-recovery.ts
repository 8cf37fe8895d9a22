import { compareVersions, parseVersion } from '../../api/validation/versions.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { hasJoined, type Machine, controlPlanesOf, isMade, isStaying } from '../state/machine.ts';
import type { ObservedNode, Observed } from '../state/observation.ts';
import { type Owner, describeOwner } from '../state/owner.ts';
import { isStepRunning, runningSteps, type WantedStep } from '../state/plan-parts.ts';
import { pendingRecovery, isDropped, isRecovering, isReused } from '../state/recovery.ts';

/**
 * Plans the first step of a recovery: stopping the old control plane. Otherwise, both control planes could accept
 * writes.
 */
export function planStopControlPlane(state: ClusterState): WantedStep | undefined {
  const recovery = pendingRecovery(state);
  if (recovery === undefined || recovery.stopped === true) return undefined;
  return {
    kind: 'StopControlPlane',
    purpose: 'creation',
    reasons: [`the old control plane must not run beside the one that is restored from backup ${recovery.backup.id}`],
  };
}

/** True once no API server or etcd member from before the recovery runs on a Machine that answers. */
export function isOldControlPlaneStopped(state: ClusterState): boolean {
  return planStopControlPlane(state) === undefined && controlPlanesOf(reusedMachines(state)).every(isMade);
}

function reusedMachines(state: ClusterState): readonly Machine[] {
  return state.recovery?.reused === undefined
    ? []
    : state.machines.filter((machine) => isReused(state, machine.name) && isStaying(machine));
}

/**
 * Plans the resets of reused Machines. All control planes are reset at once. Workers are reset once the API answers: one at a time in each
 * MachineDeployment if the restored cluster has Pods on them.
 */
export function planResets(state: ClusterState): readonly WantedStep[] {
  const unfinished = reusedMachines(state).filter(({ phase }) => phase !== 'Running');
  const hasPods = ({ name, role }: Machine): boolean => role === 'worker' && state.recovery?.reused?.[name]?.isNewNode === false;
  const pools = Map.groupBy(unfinished.filter(hasPods), ({ owner }) => owner);
  const busy = new Set(runningSteps(state).map(({ machine }) => machine));
  return unfinished
    .filter((machine) => !isMade(machine) && !busy.has(machine.name) && (machine.role === 'control-plane' || !isRecovering(state)))
    .filter((machine) => !hasPods(machine) || pools.get(machine.owner)?.[0] === machine)
    .map(({ name }) => ({
      kind: 'ResetMachine',
      purpose: 'creation',
      machine: name,
      reasons: ['the recovery keeps its name, address and disk'],
    }));
}

export function planRemoveFormerData(state: ClusterState): WantedStep | undefined {
  if (state.recovery?.cleaned === true || controlPlanesOf(reusedMachines(state)).length === 0) return undefined;
  return { kind: 'RemoveFormerData', purpose: 'creation', reasons: ['the recovered cluster runs'] };
}

/**
 * Returns up to how many Machines a recovery makes for an owner now. It makes none while a reused control plane is being restored, so that
 * no shortage of hosts can keep the API away.
 */
export function roomInRecovery(state: ClusterState, owner: Owner): number {
  if (isRecovering(state) && controlPlanesOf(reusedMachines(state)).length > 0) return 0;
  return state.recovery?.fewerReplicas?.[describeOwner(owner)] ?? Infinity;
}

/** True if the restored cluster cannot use the Machine. Its removal then waits for no person, and keeps it if it holds data. */
export function isUnusableAfterRestore(
  { recovery, desired }: ClusterState,
  machine: Machine,
  nodes: Observed<readonly ObservedNode[]>,
): boolean {
  if (recovery === undefined) return false;
  if (recovery.lost.includes(machine.name) || isDropped({ recovery }, machine)) return true;
  return nodes.known && whyStranded(machine, nodes.value, desired.controlPlane.version) !== undefined;
}

/** Plans the step that creates the first control-plane Machine: by kubeadm init, or from a backup. */
export function planFirstMachine(state: ClusterState, machine: string): WantedStep {
  const recovery = pendingRecovery(state);
  if (recovery === undefined) {
    return { kind: 'InitControlPlane', purpose: 'creation', machine, reasons: ['the first control-plane Machine starts the cluster'] };
  }
  const { backup, from } = recovery;
  const reason =
    from === undefined
      ? `the cluster restarts from the etcd snapshot and the keys of backup ${backup.id}`
      : `the cluster starts from the etcd snapshot in backup ${backup.id} of cluster ${from.cluster.name}`;
  return { kind: 'RestoreControlPlane', purpose: 'creation', machine, reasons: [reason] };
}

/** Maximum number of old control-plane Machines that a recovery removes at once. No cluster has more control-plane Machines. */
const removedAtOnce = 7;

/**
 * Plans the removal of the old control-plane Machines once the restored API server answers, and before other Machines join, because an old
 * Machine may still be running. They are not members of the restored etcd, so they are removed in parallel without quorum checks.
 */
export function planLostMachines(state: ClusterState): readonly WantedStep[] {
  const { recovery, machines } = state;
  if (recovery?.restored !== true) return [];
  const left = machines.filter(({ name, phase }) => phase === 'Deleting' && recovery.lost.includes(name));
  const waiting = left.filter((machine) => !isStepRunning(state, machine, ['RemoveMachine']));
  const room = removedAtOnce - (left.length - waiting.length);
  return waiting.slice(0, room).map(({ name }) => ({
    kind: 'RemoveMachine',
    purpose: 'creation',
    machine: name,
    reasons: [`the Machine is older than the recovery from backup ${recovery.backup.id}`],
  }));
}

/**
 * Plans the removal of worker Machines that a restored cluster cannot use: their kubelet is newer than the API server, or their Node is
 * missing from the backup (a kubelet registers only at startup).
 */
export function strandedWorkers(state: ClusterState, staying: readonly Machine[], nodes: readonly ObservedNode[]): readonly WantedStep[] {
  const { recovery, desired } = state;
  if (recovery?.restored !== true) return [];
  const candidates = staying.filter(
    (machine) => hasJoined(machine) && machine.createdAt < recovery.acceptedAt && !isReused(state, machine.name),
  );
  return candidates.flatMap((machine) => {
    const why = whyStranded(machine, nodes, desired.controlPlane.version);
    return why === undefined ? [] : [{ kind: 'RemoveMachine', purpose: 'creation', machine: machine.name, reasons: [why] }];
  });
}

function whyStranded({ name, version }: Machine, nodes: readonly ObservedNode[], controlPlane: string): string | undefined {
  const [kubelet, server] = [parseVersion(version), parseVersion(controlPlane)];
  if (kubelet !== undefined && server !== undefined && compareVersions(kubelet, server) > 0) {
    return `its kubelet ${version} is newer than the restored control plane`;
  }
  return nodes.some((node) => node.name === name) ? undefined : 'its Node is not in the backup';
}
