import type { Machine } from '../state/machine.ts';

/** Working folder for an etcd restore. Only root can read it. It is in /var, because snapshots are large. */
export const restoreFolder = '/var/lib/slipway/restore';

export function deliveredSnapshotPath(backup: string): string {
  return `${restoreFolder}/${backup}/etcd-snapshot.db`;
}

/**
 * Number by which etcd's revision increases in a restore. It is larger than the number of writes since the backup, so
 * that watchers do not confuse old and new revisions (etcd's disaster recovery guide).
 */
const revisionBump = 1_000_000_000;

/**
 * Returns commands that restore etcd's data from a snapshot, with this Machine as the only member. Moves the complete
 * data into place at the end. Existing data is kept, because the member may already have accepted writes.
 */
export function restoreDataScript({ name, address }: Pick<Machine, 'name' | 'address'>, backup: string): readonly string[] {
  const peerUrl = `https://${address}:2380`;
  return [
    'if [ ! -d /var/lib/etcd/member ]; then',
    '  rm -rf /var/lib/etcd.restored',
    [
      `  etcdutl snapshot restore ${deliveredSnapshotPath(backup)} --data-dir /var/lib/etcd.restored`,
      `--name ${name} --initial-cluster ${name}=${peerUrl} --initial-advertise-peer-urls ${peerUrl}`,
      `--initial-cluster-token slipway-${backup} --bump-revision ${revisionBump} --mark-compacted`,
    ].join(' '),
    // `mv -T` fails unless /var/lib/etcd is empty, which protects any data that the host's administrator keeps there.
    '  mv -T /var/lib/etcd.restored /var/lib/etcd',
    'fi',
  ];
}
