import { type ClusterDeletion, describeLeftBehind } from '../../domain/loss/with-cluster.ts';
import { printableLine } from '../../domain/printable.ts';
import { describeClaims } from '../../domain/state/machine-data.ts';
import type { ResultOf } from '../../client/temporal/run-workflow.ts';
import type { PlanOutputFlags } from '../output.ts';

type Deletion = { readonly deletion: ClusterDeletion; readonly data: readonly string[]; readonly isBackedUp: boolean };

/** Returns what the deletion of a cluster destroys, and what it leaves. */
export function renderDeletion({ deletion, data, isBackedUp }: Deletion, { output }: PlanOutputFlags = {}): string {
  const [most, mostCharacters] = output === 'wide' ? [Infinity, Infinity] : [30, 4000];
  const left = describeLeftBehind(deletion);
  return [
    data.length === 0
      ? 'Its Machines hold no volumes.'
      : `It destroys the data of ${describeClaims(data, most)}. Backups do not contain volumes.`,
    ...left.slice(0, most).map((line) => `The ${line}.`),
    ...(left.length > most ? [`${left.length - most} more volumes stay in their cloud.`] : []),
    isBackedUp ? 'Slipway takes a last backup first.' : 'Slipway takes no last backup.',
  ]
    .map((line) => printableLine(line, mostCharacters))
    .join('\n');
}

/** Returns what to say after a deletion: what still costs money, and how to get the cluster back. */
export function renderRemains(
  cluster: string,
  { backup, noBackup, left }: Pick<ResultOf<'requestDeletion'>, 'backup' | 'noBackup' | 'left'>,
) {
  const costs = left.length === 0 ? [] : ['a cloud charges for a volume until you delete it there'];
  return {
    warnings: [...(noBackup === undefined ? [] : [noBackup]), ...left, ...costs].map((line) => printableLine(line, 1000)),
    story: backup && `its backups stay, the last is ${backup}: slipway recover cluster/NEW --from cluster/${cluster}`,
  };
}
