import { compareVersions, parseVersion } from '../../api/validation/versions.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { hasJoined, type Machine } from '../state/machine.ts';
import type { ObservedNode } from '../state/observation.ts';
import { isStepRunning, type PlannedStep } from '../state/plan-parts.ts';
import { pendingRecovery } from '../state/recovery.ts';

/**
 * Plans the first step of a recovery: stopping the old control plane. Otherwise, both control planes could accept
 * writes.
 */
export function planStopControlPlane(state: ClusterState): PlannedStep | undefined {
  const recovery = pendingRecovery(state);
  if (recovery === undefined || recovery.stopped === true) return undefined;
  return {
    kind: 'StopControlPlane',
    reasons: [`the old control plane must not run beside the one that is restored from backup ${recovery.backup.id}`],
  };
}

/** Plans the step that creates the first control-plane Machine: by kubeadm init, or from a backup. */
export function planFirstMachine(state: ClusterState, machine: string): PlannedStep {
  const recovery = pendingRecovery(state);
  if (recovery === undefined) return { kind: 'InitControlPlane', machine, reasons: ['the first control-plane Machine starts the cluster'] };
  const { backup, from } = recovery;
  const reason =
    from === undefined
      ? `the cluster restarts from the etcd snapshot and the keys of backup ${backup.id}`
      : `the cluster starts from the etcd snapshot in backup ${backup.id} of cluster ${from.cluster.name}`;
  return { kind: 'RestoreControlPlane', machine, reasons: [reason] };
}

/** Maximum number of old control-plane Machines that a recovery removes at once. No cluster has more control-plane Machines. */
const removedAtOnce = 7;

/**
 * Plans the removal of the old control-plane Machines once the restored API server answers, and before other Machines join, because an old
 * Machine may still be running. They are not members of the restored etcd, so they are removed in parallel without quorum checks.
 */
export function planLostMachines(state: ClusterState): readonly PlannedStep[] {
  const { recovery, machines } = state;
  if (recovery?.restored !== true) return [];
  const left = machines.filter(({ name, phase }) => phase === 'Deleting' && recovery.lost.includes(name));
  const waiting = left.filter((machine) => !isStepRunning(state, machine, ['RemoveMachine']));
  const room = removedAtOnce - (left.length - waiting.length);
  return waiting.slice(0, room).map(({ name }) => ({
    kind: 'RemoveMachine',
    machine: name,
    reasons: [`the Machine is older than the recovery from backup ${recovery.backup.id}`],
  }));
}

/**
 * Plans the removal of worker Machines that a restored cluster cannot use: their kubelet is newer than the API server, or their Node is
 * missing from the backup (a kubelet registers only at startup).
 */
export function strandedWorkers(
  { recovery, desired }: ClusterState,
  staying: readonly Machine[],
  nodes: readonly ObservedNode[],
): readonly PlannedStep[] {
  if (recovery?.restored !== true) return [];
  const candidates = staying.filter((machine) => hasJoined(machine) && machine.createdAt < recovery.acceptedAt);
  return candidates.flatMap((machine) => {
    const why = whyStranded(machine, nodes, desired.controlPlane.version);
    return why === undefined ? [] : [{ kind: 'RemoveMachine' as const, machine: machine.name, reasons: [why] }];
  });
}

function whyStranded({ name, version }: Machine, nodes: readonly ObservedNode[], controlPlane: string): string | undefined {
  const [kubelet, server] = [parseVersion(version), parseVersion(controlPlane)];
  if (kubelet !== undefined && server !== undefined && compareVersions(kubelet, server) > 0) {
    return `its kubelet ${version} is newer than the restored control plane`;
  }
  return nodes.some((node) => node.name === name) ? undefined : 'its Node is not in the backup';
}
