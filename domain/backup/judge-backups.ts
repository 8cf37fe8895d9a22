import type { ClusterState } from '../state/cluster-state.ts';
import { backupCondition, type BackupFacts } from './backup-health.ts';
import { listCopyHolders } from './copy-backup.ts';
import { wantedSchedule } from './wanted-schedule.ts';

/** What `slipway status` says of a cluster's backups. `isUsable`: the finding is only a note. */
export type BackupFinding = { readonly cluster: string; readonly reason: string; readonly message: string; readonly isUsable: boolean };

/** Backups of all clusters on hosts or in a cloud. */
export type BackupReport = {
  /** Number of such clusters, including those that are still being created. */
  readonly clusters: number;
  readonly findings: readonly BackupFinding[];
  /** True if the owner has exported the key that encrypts new backups. */
  readonly isKeyExported: boolean;
};

/**
 * Decides whether a cluster has a usable backup: one that is not known to be damaged, that this installation can decrypt, that is within
 * the schedule's age limit, and that does not lie only on one of the cluster's hosts. Undefined: it has, and there is nothing to say.
 */
export function judgeBackups(state: ClusterState, observed: Omit<BackupFacts, 'schedule'>, now: number): BackupFinding | undefined {
  const cluster = state.identity.name;
  const wanted = wantedSchedule(state);
  // A pause by command is for a while, so the age limit still holds. A manifest's pause and a removal decline backups.
  const isDeclined = wanted === undefined || (wanted.source === 'manifest' && wanted.schedule.paused === true);
  const schedule = isDeclined ? undefined : { ...wanted.schedule, paused: wanted.schedule.paused === true, since: state.createdAt };
  const at = isDeclined ? (observed.newest?.createdAt ?? now) : now;
  // The report has one entry for a key that was never exported, so no cluster repeats it.
  const facts = { ...observed, ...(schedule && { schedule }), ...(observed.key && { key: { ...observed.key, exportedAt: now } }) };
  const { status, reason, message } = backupCondition(cluster, facts, at);
  if (status === 'False') {
    const isAlone = reason === 'OnOwnHost' && listCopyHolders(state.machines).length === 0;
    return { cluster, reason, message, isUsable: isAlone };
  }
  if (!isDeclined) return undefined;
  return {
    cluster,
    reason: 'Declined',
    message: `its owner has declined scheduled backups; the newest is ${facts.newest?.id}`,
    isUsable: true,
  };
}
