import type { Loss } from './loss.ts';
import { type BackupRemoval, lostWithBackups } from './with-backups.ts';
import { type ClusterDeletion, lostWithCluster } from './with-cluster.ts';
import { type FileWrite, lostWithFile } from './with-file.ts';
import { type HostWipe, lostWithHost } from './with-host.ts';
import { type MachineRemoval, lostWithMachine } from './with-machine.ts';
import { type RecoveryRemovals, lostInRecovery } from './with-recovery.ts';

/** An action that destroys something, with the facts that were observed for it. */
export type Destruction =
  | ({ readonly action: 'remove Machine' } & MachineRemoval)
  | ({ readonly action: 'remove backups' } & BackupRemoval)
  | ({ readonly action: 'wipe host' } & HostWipe)
  | { readonly action: 'delete unknown machine'; readonly machine: string }
  | ({ readonly action: 'recover' } & RecoveryRemovals)
  | ({ readonly action: 'write file' } & FileWrite)
  | ({ readonly action: 'delete cluster' } & ClusterDeletion);

/** Returns what an action would destroy. Every path that destroys asks this first, and goes on only if `withoutAgreed` leaves nothing. */
export function findLosses(destruction: Destruction): readonly Loss[] {
  switch (destruction.action) {
    case 'remove Machine':
      return lostWithMachine(destruction);
    case 'remove backups':
      return lostWithBackups(destruction);
    case 'wipe host':
      return lostWithHost(destruction);
    case 'delete unknown machine':
      // Slipway has no login there, and the machine may be a Node that a restored store or an adoption has left out.
      return [{ kind: 'data', name: `any volumes of machine ${destruction.machine}` }];
    case 'recover':
      return lostInRecovery(destruction);
    case 'write file':
      return lostWithFile(destruction);
    case 'delete cluster':
      return lostWithCluster(destruction);
  }
}
