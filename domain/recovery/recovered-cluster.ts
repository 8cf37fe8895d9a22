import { defined } from '../../api/defined.ts';
import { keepKeys, secretsKeyAfterRestore } from '../rollout/keep-keys.ts';
import { wantedPublished } from '../rollout/published.ts';
import { startOperation } from '../state/accept-command.ts';
import { newCluster } from '../state/new-cluster.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { ClusterPlacement } from '../state/identity.ts';
import type { RecoverySource } from '../state/recovery.ts';
import type { CommandedSchedule, PatchSchedule } from '../state/schedules.ts';
import { type Restorable, atVersions } from './restorable.ts';

/**
 * Returns the state of a new cluster whose first control plane is restored from another cluster's backup. Everything
 * else is as in a normal create, with its own Machines, network and endpoint. There is no old control plane to stop.
 */
export function recoveredCluster(request: {
  readonly placement: ClusterPlacement;
  /** The backup to restore. Its `desired` is the new cluster's specification, with references to secrets in the new cluster's store. */
  readonly restorable: Restorable;
  readonly from: RecoverySource;
  /**
   * The backup schedule that was set by command on the original cluster. Only this and the patch schedule are inherited, because other
   * settings made by command concern that cluster's Machines.
   */
  readonly backupSchedule?: CommandedSchedule;
  readonly patchSchedule?: PatchSchedule;
  readonly changeRequest: { readonly actor: string; readonly reason?: string; readonly changes: readonly string[]; readonly now: number };
}): ClusterState {
  const { placement, restorable, from, backupSchedule, patchSchedule, changeRequest } = request;
  const { id, createdAt, kubernetesVersion } = restorable;
  const { keys } = restorable;
  // The new cluster's hosts must not decide anew what the snapshot has configured.
  const settled = restorable.encryptsPods && ({ podEncryption: 'on' } as const);
  const desired = keepKeys({ ...atVersions(restorable.desired, kubernetesVersion), ...settled }, keys?.numbers ?? restorable.desired);
  const secretsKey = secretsKeyAfterRestore(desired, restorable.desired);
  const state: ClusterState = {
    ...newCluster({ placement, desired, now: changeRequest.now }),
    ...defined({ backupSchedule, patchSchedule }),
    // A rotation that the other cluster had yet to make is due in its replacement. A clone has no key of the other.
    ...(from.keys === 'kept' && keys?.state && { keys: keys.state }),
    ...(secretsKey === 'changing' && { published: { ...wantedPublished(desired, desired.controlPlane), secretsKey } }),
    // The backup's etcd snapshot already contains the add-ons, unless it was taken before they were installed.
    addonsReady: restorable.beforeAddons !== true,
    recovery: { backup: { id, createdAt, kubernetesVersion }, from, acceptedAt: changeRequest.now, lost: [], stopped: true },
  };
  return startOperation(state, { verb: 'recover', onFailure: 'block', ...changeRequest });
}
