import { quote } from '../../kubeadm/quote.ts';

/** Shell text for hosts whose /usr is read-only, because their system is an image. Slipway installs no package on them. */

export const isUsrReadOnly = '[ ! -w /usr ]';

/** Folder that holds what Slipway would otherwise put into /usr. */
const writableUsr = '/opt/slipway/usr';

/** Sets $usr to the folder for Slipway's programs and files on this host. */
export const findUsr = `usr=/usr; if ${isUsrReadOnly}; then usr=${writableUsr}; fi`;

/** Appends to PATH the folder that holds kubeadm, kubectl and ctr if /usr is read-only. */
export const extendPath = `export PATH="$PATH:${writableUsr}/bin"`;

/** If /usr is read-only, points the /usr paths in `files` at `writableUsr`, and extends the PATH of login shells. Idempotent. */
export function relocatePaths(files: readonly string[]): string {
  return `if ${isUsrReadOnly}; then
  sed -i -E 's,([= ])/usr/(bin|lib/slipway)/,\\1${writableUsr}/\\2/,' ${files.join(' ')}
  install -d -m 0755 /etc/profile.d
  echo ${quote(extendPath)} >/etc/profile.d/slipway.sh
  chmod 0644 /etc/profile.d/slipway.sh
fi`;
}
