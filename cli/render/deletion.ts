import type { BackupFacts } from '../../domain/backup/backup-health.ts';
import { claimsOf, describeClaims } from '../../domain/state/machine-data.ts';
import type { ClusterObservation } from '../../domain/state/observation.ts';
import type { PlanOutputFlags } from '../output.ts';
import { formatAge } from './age.ts';
import { printableLine } from '../../domain/printable.ts';

type Deletion = {
  readonly data: ClusterObservation['data'];
  readonly backups: Pick<BackupFacts, 'newest' | 'problem'>;
  readonly now: number;
};

/** Returns what the deletion of a cluster loses: the volumes on its Machines, and whatever is newer than its newest backup. */
export function renderDeletion({ data, backups, now }: Deletion, { output }: PlanOutputFlags = {}): string {
  const [mostClaims, mostCharacters] = output === 'wide' ? [Infinity, Infinity] : [30, 4000];
  return [describeVolumes(data, mostClaims), describeBackups(backups, now)].map((line) => printableLine(line, mostCharacters)).join('\n');
}

function describeVolumes(data: Deletion['data'], mostClaims: number): string {
  if (data?.known !== true) return `Its volumes could not be read${data === undefined ? '' : `: ${data.reason}`}`;
  const claims = claimsOf(data.value);
  return claims.length === 0
    ? 'Its Machines hold no volumes.'
    : `Its Machines hold the data of ${describeClaims(claims, mostClaims)}. Backups do not contain volumes.`;
}

function describeBackups({ newest, problem }: Deletion['backups'], now: number): string {
  if (problem !== undefined) return `Its backups could not be read: ${problem}`;
  return newest === undefined ? 'It has no backup.' : `Its newest backup, ${newest.id}, is ${formatAge(now - newest.createdAt)} old.`;
}
