import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { withoutEmpty } from '../../api/generate/without-empty.ts';
import { describeDateTime } from '../../api/validation/dates.ts';
import { forgetReleaseHashes } from '../helm/record-releases.ts';
import { templateHash } from '../rollout/machine-template.ts';
import { startOperation } from '../state/accept-command.ts';
import { describeClaims } from '../state/machine-data.ts';
import { findOwner } from '../state/owner.ts';
import { endRemediation } from '../state/record-remediation.ts';
import { remediationOf } from '../state/remediation.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { type Machine, controlPlanesOf } from '../state/machine.ts';
import { wantedPublished, noDetector, noEgress, publishedBefore, noFirewall } from '../rollout/published.ts';
import { withoutReturn } from '../steps/take-back.ts';
import { type RecoveryLayout, isNewNode } from './decide-recovery.ts';
import { type Restorable, restoredSpecification } from './restorable.ts';
import { webhooksNote } from './webhooks/put-back.ts';
import { rememberParts } from '../rollout/template-parts.ts';
import { secretsKeyAfterRestore } from '../rollout/keep-keys.ts';
import { rememberClaims } from '../state/former-claims.ts';
import { atNewEndpoint } from './moved-hosts.ts';

type ChangeRequest = { readonly actor: string; readonly reason?: string; readonly changes: readonly string[]; readonly now: number };

/** Starts the recovery of a cluster under its own name. It gets the specification from the backup, and its Machines fare as `layout` says. */
export function acceptRecovery(
  found: ClusterState,
  restorable: Restorable,
  layout: RecoveryLayout,
  changeRequest: ChangeRequest,
): ClusterState {
  const { id, createdAt, kubernetesVersion, etcdRevision } = restorable;
  const { now } = changeRequest;
  const state = atNewEndpoint(found, layout.newEndpoint);
  const desired = restoredSpecification(state.desired, restorable);
  const dropped = layout.dropped.map((each) => drop(each, changeRequest));
  const changed = new Map(
    [...dropped, ...layout.reused.map((machine) => reuse(machine, desired, now))].map((machine) => [machine.name, machine]),
  );
  const reused = Object.fromEntries(
    layout.reused.map((machine) => [machine.name, { isNewNode: layout.hasOtherKeys ?? isNewNode(restorable, machine) }]),
  );
  const calm = layout.reused.reduce((before, { name }) => {
    const remediation = remediationOf(before, name);
    return remediation === undefined ? before : endRemediation(before, remediation, { outcome: 'CalledOff', now });
  }, state);
  const { previous: _previous, previousSettings: _settings, skipped: _skipped, holdUps: _holdUps, ...rest } = forgetReleaseHashes(calm);
  // The specification goes back to the backup, and so does the record of who has set its fields.
  const { overrides: _overrides, ...kept } = rest;
  // These settings are on the Machines and not in etcd, so a restore does not take them back.
  const { egress = desired.egress && noEgress, firewall = desired.firewall && noFirewall, detector = noDetector } = publishedBefore(state);
  const recovering: ClusterState = {
    ...kept,
    ...defined({ overrides: restorable.overrides }),
    desired,
    ...defined({ keys: restorable.keys?.state }),
    revision: state.revision + 1,
    infrastructureReady: state.infrastructureReady && layout.isEndpointDown !== true && layout.newEndpoint === undefined,
    published: {
      ...wantedPublished(desired, { version: kubernetesVersion }),
      ...defined({ egress, firewall, detector, secretsKey: secretsKeyAfterRestore(desired, restorable.desired) }),
    },
    // The backup's etcd snapshot already contains the add-ons, unless it was taken before they were installed.
    addonsReady: restorable.beforeAddons !== true,
    machines: rememberParts(state.machines, state.desired, desired).map((machine) => changed.get(machine.name) ?? machine),
    recovery: {
      backup: { id, createdAt, kubernetesVersion, ...defined({ etcdRevision }) },
      acceptedAt: now,
      lost: controlPlanesOf(dropped).map(({ name }) => name),
      ...withoutEmpty({ reused, fewerReplicas: layout.fewerReplicas }),
    },
  };
  return startOperation(rememberClaims(recovering, layout.data ?? []), { verb: 'recover', onFailure: 'block', ...changeRequest });
}

function drop({ machine, why, claims }: RecoveryLayout['dropped'][number], { actor, reason, now }: ChangeRequest): Machine {
  const kept = claims.length > 0 && ({ keep: true, reason: `${why}; it holds the data of ${describeClaims(claims)}` } as const);
  const deletion = { ...machine.deletion, actor, at: now, ...defined({ reason }), ...kept };
  return machine.role === 'worker' ? { ...machine, deletion } : { ...withoutReturn(machine), phase: 'Deleting', phaseSince: now, deletion };
}

/** Takes a Machine back to its first phase, with the template of the backup. */
function reuse(machine: Machine, desired: DesiredCluster, now: number): Machine {
  const { deletion: _deletion, drained: _drained, upgrading: _upgrading, etcd: _etcd, parts: _parts, ...rest } = withoutReturn(machine);
  const { version, infrastructure } = findOwner(desired, machine) ?? machine;
  const template = templateHash(desired, { ...machine, version });
  return {
    ...rest,
    version,
    infrastructure,
    ...defined({ template }),
    phase: 'Pending',
    phaseSince: now,
    renewedAt: now,
  };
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
    ...(backup.keys?.reasons ?? []),
    `etcd is restored on the backup's control planes that still answer; the cluster gets ${controlPlane.replicas} in all, and ${workers} workers, including those from the backup that still run`,
    'Machines that are newer than the backup leave the cluster; in Docker their disks are deleted, unless the API shows a volume there',
    webhooksNote,
    ...(backup.pools ?? []).map(
      (pool) =>
        `if the store has lost the cluster's machines in pool ${pool}: those of Machines that the backup lacks are wiped and used again, and those made after the backup are deleted with their disks`,
    ),
  ];
}

export function lostWrites({ id, createdAt }: Restorable): string {
  return `everything written to the API after ${describeDateTime(createdAt)} is lost (backup ${id})`;
}
