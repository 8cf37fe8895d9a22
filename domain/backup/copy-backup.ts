import { quote } from '../kubeadm/quote.ts';
import type { Machine } from '../state/machine.ts';

/** Folder on a host with the newest backup of its cluster. It has the layout of a destination, so SLIPWAY_BACKUPS can name a copy of it. */
export const copiesFolder = '/var/lib/slipway/backup-copies';

/** Number of hosts that get a copy, so that one more host may be lost with Slipway's. */
export const COPIES = 2;

/** Returns the Machines that may hold a copy, in the order in which to try them: control planes first, because they stay longest. */
export function listCopyHolders(machines: readonly Machine[]): readonly Machine[] {
  const others = machines.filter(({ runsSlipway, phase }) => runsSlipway !== true && phase === 'Running');
  return others.toSorted((a, b) => Number(a.role === 'worker') - Number(b.role === 'worker') || (a.name < b.name ? -1 : 1));
}

/**
 * Returns a script that saves a backup from standard input under its key, and then deletes the cluster's earlier copy. If the checksum is
 * wrong or the disk is full, the earlier copy stays.
 */
export function receiveCopyScript({ key, sha256 }: { readonly key: string; readonly sha256: string }, folder = copiesFolder): string {
  return `set -eu
mkdir -p ${quote(folder)}
umask 077
file=${quote(`${folder}/${key}`)}
mkdir -p "\${file%/*}"
touch ${quote(`${folder}/.slipway-backups`)}
trap 'rm -f "$file.$$"' EXIT
cat >"$file.$$"
echo "${sha256}  $file.$$" | sha256sum --check --status || { echo 'the copy arrived incomplete' >&2; exit 1; }
sync "$file.$$"
mv "$file.$$" "$file"
sync "\${file%/*}"
for other in "\${file%/*}"/*.slipway-backup*; do [ "$other" = "$file" ] || rm -f "$other"; done
`;
}
