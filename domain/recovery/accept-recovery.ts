import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { describeDateTime } from '../../api/validation/dates.ts';
import { forgetReleaseHashes } from '../helm/record-releases.ts';
import { startOperation } from '../state/accept-command.ts';
import { bump } from '../state/update-state.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Machine } from '../state/machine.ts';
import { wantedPublished } from '../rollout/published.ts';
import { withoutReturn } from '../steps/take-back.ts';
import type { Recovery } from '../state/recovery.ts';
import { webhooksNote } from './webhooks/put-back.ts';

type ChangeRequest = { readonly actor: string; readonly reason?: string; readonly changes: readonly string[]; readonly now: number };

/** The metadata of a backup and the cluster specification stored in it, from which a recovery starts. */
export type Restorable = Recovery['backup'] & {
  readonly desired: DesiredCluster;
  /** True if no Node had been Ready when the backup was taken. The etcd snapshot may then lack the network add-on. */
  readonly beforeAddons?: true;
};

/**
 * Starts a recovery in place: the cluster gets the specification from the backup. Its control-plane Machines are
 * removed and replaced by new ones. Workers stay and are checked when the API server answers again.
 */
export function acceptRecovery(state: ClusterState, restorable: Restorable, changeRequest: ChangeRequest): ClusterState {
  const { id, createdAt, kubernetesVersion } = restorable;
  const lost = state.machines.filter(({ role }) => role === 'control-plane').map(({ name }) => name);
  const desired = atVersion(restorable.desired, kubernetesVersion);
  const { previous: _previous, previousSettings: _settings, skipped: _skipped, holdUps: _holdUps, ...rest } = forgetReleaseHashes(state);
  const recovering: ClusterState = {
    ...rest,
    desired,
    revision: state.revision + 1,
    published: wantedPublished(desired, { version: kubernetesVersion }),
    // The backup's etcd snapshot already contains the add-ons, unless it was taken before they were installed.
    addonsReady: restorable.beforeAddons !== true,
    machines: state.machines.map((machine) => (lost.includes(machine.name) ? putOut(machine, changeRequest) : machine)),
    recovery: { backup: { id, createdAt, kubernetesVersion }, acceptedAt: changeRequest.now, lost },
  };
  return startOperation(bump(recovering), { verb: 'recover', onFailure: 'block', ...changeRequest });
}

function putOut(machine: Machine, { actor, reason, now }: ChangeRequest): Machine {
  return { ...withoutReturn(machine), phase: 'Deleting', phaseSince: now, deletion: { actor, at: now, ...defined({ reason }) } };
}

/**
 * Returns the specification with the control plane set to the Kubernetes version that ran when the backup was taken. For a backup taken
 * during an upgrade, that is older than the desired version.
 */
export function atVersion(desired: DesiredCluster, version: string): DesiredCluster {
  return { ...desired, controlPlane: { ...desired.controlPlane, version } };
}

/** Returns the warnings about data loss for the recovery of a cluster that has no workflow. They are based on the backup alone. */
export function lossesOfLost(
  backup: Restorable & { readonly cluster: { readonly name: string; readonly uid: string }; readonly pools?: readonly string[] },
): readonly string[] {
  const { controlPlane, machineDeployments } = backup.desired;
  const workers = machineDeployments.reduce((sum, { replicas }) => sum + replicas, 0);
  return [
    `this installation does not manage cluster ${backup.cluster.name} yet, and takes it over from the backup (UID ${backup.cluster.uid}); make sure that no other installation still manages it`,
    lostWrites(backup),
    `the remaining control-plane Machines are stopped; the cluster gets ${controlPlane.replicas} new ones, and ${workers} workers, including those from the backup that still run`,
    webhooksNote,
    ...(backup.pools ?? []).map(
      (pool) =>
        `if the store has lost the cluster's machines in pool ${pool}: those of control planes and of Machines that the backup lacks are wiped and used again, and those made after the backup are deleted with their disks`,
    ),
  ];
}

export function lostWrites({ id, createdAt }: Restorable): string {
  return `everything written to the API after ${describeDateTime(createdAt)} is lost (backup ${id})`;
}
