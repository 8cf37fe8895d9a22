import { quote } from '../kubeadm/quote.ts';
import { carefulRemoval } from './careful-removal.ts';
import type { Host, HostEntry, VolumeFiles } from './host.ts';

/** Folders in which common storage add-ons keep their volumes. Slipway looks there even if it never saw the cluster's volumes. */
const usualFolders = ['/opt/local-path-provisioner', '/var/lib/longhorn/replicas', '/var/lib/rook', '/var/openebs'];

/** Matches the folders that belong to a host's system, even if a volume names them. */
const ofSystem =
  /^\/(home|opt|root|tmp|usr(\/local|\/share)?|var(\/lib|\/log|\/tmp)?)?$|^\/(s?bin|boot|dev|etc|lib(64)?|proc|run|sys|usr\/(s?bin|lib)|var\/(run|lib\/(containerd|kubelet|slipway)))(\/|$)/;

const isOwn = (path: string): boolean => /^(\/(?!\.\.?(\/|$))[^/\p{Cc}]+)+$/u.test(path) && !ofSystem.test(path);

/** Returns a host's record with further folders of its cluster's volumes. */
export function withFolders(before: VolumeFiles | undefined, { name, uid }: VolumeFiles['cluster'], paths: readonly string[]): VolumeFiles {
  const all = [...new Set([...usualFolders, ...(before?.folders ?? []), ...paths.map((path) => path.replaceAll(/\/+(?=\/|$)/g, ''))])];
  const own = new Set(all.filter(isOwn));
  const isInside = (path: string): boolean => [...path.matchAll(/\//g)].some(({ index }) => own.has(path.slice(0, index)));
  return { cluster: { name, uid }, folders: [...own].filter((path) => !isInside(path)).toSorted() };
}

/** Returns the files for which a free host is kept from other clusters. */
export function findLeftFiles({ host: { volumeFiles, ordered }, claim }: HostEntry): VolumeFiles | undefined {
  return claim === undefined && ordered === undefined && volumeFiles?.folders.length ? volumeFiles : undefined;
}

export function belongTo({ cluster, heirs = [] }: VolumeFiles, clusterUid: string | undefined): boolean {
  return [cluster.uid, ...heirs].some((uid) => uid === clusterUid);
}

export const howToFree = (host: string): string => `slipway host free ${host} --wipe, or --keep-files`;

export function describeLeftFiles({ cluster, folders }: VolumeFiles): string {
  const named = folders.length > 4 ? `${folders.slice(0, 3).join(', ')} and ${folders.length - 3} more folders` : folders.join(', ');
  return `files of the volumes of cluster ${cluster.name} in ${named}`;
}

export function explainLeftFiles(host: string, files: VolumeFiles): string {
  return `host ${host} still has ${describeLeftFiles(files)}, so no other cluster gets it. To free it: ${howToFree(host)}`;
}

/** File on a host with the cluster's UID and name, then the folders. It outlasts the host's removal from the inventory. */
const notePath = '/var/lib/slipway/volume-files';

/** Prints what `readVolumeFiles` reads: those of the folders that have files. Without `files`, takes the folders from the host's note. */
export function lookForVolumeFilesScript(files: VolumeFiles | undefined): string {
  const lines = files && [`${files.cluster.uid} ${files.cluster.name}`, ...files.folders];
  return `set -eu
${lines === undefined ? '' : `mkdir -p /var/lib/slipway; printf '%s\\n' ${quote(lines.join('\n'))} >${notePath}`}
[ -e ${notePath} ] || exit 0
found=$(tail -n +2 ${notePath} | while IFS= read -r folder; do
  [ -z "$(find -H "$folder" -type f -print -quit 2>/dev/null)" ] || printf 'volume-folder=%s\\n' "$folder"
done)
sed -n '1s/^/volume-cluster=/p' ${notePath}
printf '%s\\n' "$found"
[ -n "$found" ] || rm ${notePath}`;
}

export function readVolumeFiles(printed: string): VolumeFiles | undefined {
  const [, uid, name] = /^volume-cluster=(\S+) (\S+)$/m.exec(printed) ?? [];
  const folders = [...printed.matchAll(/^volume-folder=(.+)$/gm)].map(([, folder = '']) => folder);
  return uid === undefined || name === undefined ? undefined : { cluster: { name, uid }, folders };
}

export const forgetVolumeFilesScript = `rm -f ${notePath}`;

/** Empties folders. Spares mounts below them, backups, and a folder that leads to the system or to the home of Slipway's login. */
export function wipeVolumeFilesScript({ user }: Pick<Host, 'user'>, folders: readonly string[]): string {
  return `set -u
${carefulRemoval}
home=$(getent passwd ${quote(user)} | cut -d: -f6)
wipe() {
  real=$(readlink -f "$1") && [ "$real" != / ] || return 0
  for needed in "$home/.ssh" /etc /usr/bin /var/lib/slipway; do case $(readlink -f "$needed")/ in "$real"/*) return 0 ;; esac; done
  if [ ! -d "$real" ]; then rm -f "$real"; elif [ ! -e "$real/.slipway-backups" ]; then empty_folder "$real"; fi
}
${folders.map((folder) => `wipe ${quote(folder)}`).join('\n')}`;
}
