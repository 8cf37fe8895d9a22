import type { Machine } from '../state/machine.ts';
import type { Recovery } from '../state/recovery.ts';

/** Working folder for an etcd restore. Only root can read it. It is in /var, because snapshots are large. */
export const restoreFolder = '/var/lib/slipway/restore';

export function deliveredSnapshotPath(backup: string): string {
  return `${restoreFolder}/${backup}/etcd-snapshot.db`;
}

/**
 * Increase of etcd's revision in a restore if the clock gives none. It is larger than the number of writes since the backup, so
 * that watchers do not confuse old and new revisions (etcd's disaster recovery guide).
 */
const usualBump = 1_000_000_000;

/** A restore as the Machine needs it. `acceptedAt` tells it apart from other restores of the same backup. */
export type Restore = Pick<Recovery, 'backup' | 'acceptedAt'> & { readonly isClone?: true };

/** Returns a revision that grows with the clock, faster than etcd can write. So no client has seen it, whatever was restored before. */
export const revisionAt = (now: number): number => now * 100;

/** Returns the increase of etcd's revision. It never goes beyond the clock's, because the next restore may be of an earlier snapshot. */
export function revisionBump({ backup: { etcdRevision = Infinity }, acceptedAt }: Restore): number {
  const toClock = revisionAt(acceptedAt) - etcdRevision;
  return toClock > 0 ? toClock : usualBump;
}

/**
 * Returns commands that restore etcd's data from a snapshot, with this Machine as the only member. Moves the complete
 * data into place at the end. Existing data is kept, because the member may already have accepted writes.
 */
export function restoreDataScript({ name, address }: Pick<Machine, 'name' | 'address'>, restore: Restore): readonly string[] {
  const backup = restore.backup.id;
  const peerUrl = `https://${address}:2380`;
  return [
    'if [ ! -d /var/lib/etcd/member ]; then',
    '  rm -rf /var/lib/etcd/restored',
    '  mkdir -p -m 0700 /var/lib/etcd',
    [
      `  etcdutl snapshot restore ${deliveredSnapshotPath(backup)} --data-dir /var/lib/etcd/restored`,
      `--name ${name} --initial-cluster ${name}=${peerUrl} --initial-advertise-peer-urls ${peerUrl}`,
      `--initial-cluster-token slipway-${backup}-${restore.acceptedAt} --bump-revision ${revisionBump(restore)} --mark-compacted`,
    ].join(' '),
    // Both folders are within /var/lib/etcd, because that may be a disk of its own.
    '  mv -T /var/lib/etcd/restored/member /var/lib/etcd/member',
    '  rmdir /var/lib/etcd/restored',
    'fi',
  ];
}
