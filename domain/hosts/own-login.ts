import { quote } from '../kubeadm/quote.ts';

/** The login that `slipway host add` installs on a host through the user's own ssh. */

export const ownUser = 'slipway-ssh';
const home = `/var/lib/${ownUser}`;
const keys = `${home}/.ssh/authorized_keys`;
const sudoers = `/etc/sudoers.d/${ownUser}`;

export const describeOwnLogin = `the user ${ownUser} with a new SSH key, and ${sudoers}, which lets it become root`;

/** Keeps the other keys, because another installation may use the host. "*" is no password, but unlike "!" it does not lock the account. */
export function installLoginScript(publicKey: string): string {
  return `set -eu
PATH=$PATH:/usr/sbin:/sbin
command -v sudo >/dev/null || { echo 'sudo is not installed' >&2; exit 1; }
getent passwd ${ownUser} >/dev/null || useradd --system --home-dir ${home} --shell /bin/sh --password '*' ${ownUser}
install -d -m 0700 -o ${ownUser} ${home} ${home}/.ssh
echo ${quote(publicKey)} >>${keys}
chown ${ownUser} ${keys}; chmod 0600 ${keys}
! command -v restorecon >/dev/null || chcon -R -t ssh_home_t ${home}/.ssh 2>/dev/null || true
echo '${ownUser} ALL=(ALL) NOPASSWD:ALL' | install -m 0440 /dev/stdin ${sudoers}`;
}

/** Removes a key, and with the last key the login. `userdel --force` does not wait for the end of this session. */
export function removeLoginScript(publicKey: string): string {
  return `set -eu
PATH=$PATH:/usr/sbin:/sbin
[ -e ${keys} ] || exit 0
sed -i ${quote(`\\|${publicKey.split(' ')[1]}|d`)} ${keys}
! grep -qv ' slipway-until-' ${keys} || exit 0
rm -rf ${sudoers} ${home}
userdel --force ${ownUser} 2>/dev/null`;
}

export const removeLoginByHand = `sudo rm -r ${sudoers} ${home}; sudo userdel ${ownUser}`;
