import { DELETION_PROTECTION_ANNOTATION } from '../../api/annotations.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { describeClaims, unreadVolumes } from '../state/machine-data.ts';
import { joinedControlPlanes } from '../state/machine.ts';
import { findLosses } from './find-losses.ts';
import { namesOf, withoutAgreed } from './loss.ts';
import { type ClusterDeletion, stillExisting } from './with-cluster.ts';

/** What a person has agreed to lose with a cluster. */
export type DeletionAgreement = { readonly mayLose?: readonly string[]; readonly skipBackup?: true };

export type DeletionDecision = {
  readonly action: 'refuse' | 'back up first' | 'delete';
  readonly reasons: readonly string[];
  /** The ways on after a refusal. */
  readonly next?: readonly string[];
};

/** Decides whether a cluster may be deleted, and whether it gets a last backup before. */
export function decideDeletion(deletion: ClusterDeletion, { mayLose = [], skipBackup }: DeletionAgreement): DeletionDecision {
  const { state, observation } = deletion;
  const { name } = state.identity;
  const losses = withoutAgreed(findLosses({ action: 'delete cluster', ...deletion }), mayLose);
  if (losses.some(({ kind }) => kind === 'protected cluster')) return { action: 'refuse', reasons: [explainProtection(state)] };
  // Whoever has given up volumes that could not be read has given up all that turn out to be there.
  if (losses.length > 0 && !mayLose.includes(unreadVolumes)) {
    const unread = [observation.data, observation.volumes].find((each) => each?.known === false);
    const what =
      unread === undefined
        ? `deleting cluster ${name} would destroy the data of ${describeClaims(namesOf(losses), 30)}, and backups do not contain volumes`
        : `the volumes of cluster ${name} cannot be read, so its Machines may hold data: ${unread.reason}`;
    return { action: 'refuse', reasons: [what], next: [`slipway delete cluster ${name} --allow-data-loss   (gives the data up)`] };
  }
  if (state.phase === 'Deleting') return { action: 'delete', reasons: ['its deletion has begun'] };
  if (skipBackup === true) return { action: 'delete', reasons: ['the last backup is skipped'] };
  return joinedControlPlanes(stillExisting(deletion)).length === 0
    ? { action: 'delete', reasons: ['it has no control plane to back up'] }
    : { action: 'back up first', reasons: ['its objects, Secrets and authorities exist nowhere else'] };
}

/** Why a last backup has failed. `hadSnapshot`: etcd gave its data, which could not be stored. */
export type BackupFailure = { readonly message: string; readonly hadSnapshot: boolean };

/** Decides whether a deletion goes on without its last backup. It does only if the cluster is beyond saving. */
export function decideWithoutBackup({ state, observation }: ClusterDeletion, { message, hadSnapshot }: BackupFailure): DeletionDecision {
  const { name } = state.identity;
  if (state.phase === 'Deleting' || (!hadSnapshot && !observation.apiServer.known)) {
    return { action: 'delete', reasons: [`no last backup could be taken: ${message}`] };
  }
  const next = ['mend that, and repeat the command', `slipway delete cluster ${name} --skip-backup   (deletes it without a backup)`];
  return { action: 'refuse', reasons: [`the last backup of cluster ${name} failed: ${message}`], next };
}

export function explainProtection({ identity: { name } }: Pick<ClusterState, 'identity'>): string {
  return `cluster ${name} is protected from deletion by its annotation ${DELETION_PROTECTION_ANNOTATION}. To remove the protection: slipway annotate cluster/${name} ${DELETION_PROTECTION_ANNOTATION}-`;
}
