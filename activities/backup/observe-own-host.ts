import { defined } from '../../api/defined.ts';
import type { BackupFacts } from '../../domain/backup/backup-health.ts';
import type { Machine } from '../../domain/state/machine.ts';
import type { BackupDestination } from '../seams/backup-destination.ts';
import type { BackupCopies } from '../store/backup-copies.ts';

/** Returns the Machine on whose host the destination lies, with the latest copy to other hosts. Empty if the destination is elsewhere. */
export async function observeOwnHost(
  { destination, copies }: { readonly destination: BackupDestination; readonly copies: BackupCopies },
  uid: string,
  machines: readonly Machine[],
): Promise<Pick<BackupFacts, 'storedOn' | 'copy'>> {
  const own = machines.find(({ runsSlipway }) => runsSlipway);
  if (own === undefined || (await destination.isLocal?.()) !== true) return {};
  return defined({ storedOn: own.name, copy: await copies.find(uid) });
}
