import { withKeysFile } from '../hosts/machine-scripts.ts';
import { installTools } from '../hosts/system/linux.ts';
import { quote } from '../kubeadm/quote.ts';
import type { Move } from './move.ts';

/** Scripts that run as root on the host to which an installation moves. Secrets come on their standard input. */

/** The installation's HOME on the host, with its programs. Cleaning a Machine leaves it alone. */
export const hostedFolder = '/var/lib/slipway-installation';
export const [hostedHome, hostedCache] = [`${hostedFolder}/.slipway`, `${hostedFolder}/.cache/slipway`];
export const hostedService = 'slipway';
export const hostedUnit = `/etc/systemd/system/${hostedService}.service`;
/** A file in a store's directory with which no worker starts there, because another copy of the store counts. */
export const movedMark = 'moved';

/** Prints lines of NAME=VALUE, and changes nothing. `missing` has the position of each of `needs` that the host lacks. */
export function lookScript(needs: readonly string[]): string {
  return `echo "machine=$(uname -m)"
echo "id=$(cat /etc/machine-id)"
echo "owner=$(cat ${hostedFolder}/move 2>/dev/null || [ ! -e ${hostedUnit} ] || echo another)"
awk '/^MemAvailable:/ { print "memory=" $2 }' /proc/meminfo
echo "disk=$({ df -Pk /var/lib | awk 'NR == 2 { print $4 }'; du -sk ${hostedFolder} 2>/dev/null | cut -f 1; } | awk '{ sum += $1 } END { printf "%.0f", sum }')"
cat /proc/net/tcp /proc/net/tcp6 2>/dev/null | awk '$4 == "0A" { sub(/.*:/, "", $2); print "port=" $2 }'
${needs.map((name, at) => `[ -e ${quote(name)} ] || command -v ${quote(name)} >/dev/null || echo missing=${at}`).join('\n')}`;
}

/** Runs a script in `hostedFolder`, unless that folder is another move's or gone. */
export function inOwnFolder({ id }: Pick<Move, 'id'>, script: string): string {
  return `set -eu
umask 077
[ "$(cat ${hostedFolder}/move 2>/dev/null)" = ${quote(id)} ] || { echo "${hostedFolder} does not hold this installation" >&2; exit 1; }
cd ${hostedFolder}
${script}`;
}

/** Prints a line if the host has the move's store. */
export function holdsScript({ id }: Pick<Move, 'id'>): string {
  return `[ ! -e ${hostedHome}/store/data/store.json ] || grep -xF ${quote(id)} ${hostedFolder}/move || true`;
}

/** Claims `hostedFolder`, and admits the move's key. */
export function claimScript(move: Move, user: string): string {
  const line = `${move.key.publicKey.split(' ', 2).join(' ')} slipway-move`;
  return `set -eu
umask 077
mkdir -p ${hostedFolder}
[ -s ${hostedFolder}/move ] || echo ${quote(move.id)} >${hostedFolder}/move
${inOwnFolder(move, withKeysFile(user))}
install -d -m 0700 -o ${quote(user)} "$home/.ssh"
[ -e "$keys" ] || install -m 0600 -o ${quote(user)} /dev/null "$keys"
exec 8<"$home/.ssh"; flock 8
grep -qxF ${quote(line)} "$keys" || { [ -z "$(tail -c 1 "$keys")" ] || echo >>"$keys"; echo ${quote(line)} >>"$keys"; }`;
}

/** Removes all that a move has brought. The claim goes after the data, so that a second run finishes the first. */
export function wipeScript({ id, key }: Move, user: string): string {
  return `set -eu
if [ "$(cat ${hostedFolder}/move 2>/dev/null)" = ${quote(id)} ]; then
  ${refuseService}
  find ${hostedFolder} -mindepth 1 -maxdepth 1 ! -name move -exec rm -rf {} +
  rm -rf ${hostedFolder}
fi
${withKeysFile(user)}
[ ! -e "$keys" ] || sed -i --follow-symlinks ${quote(`\\|${key.publicKey.split(' ')[1]}|d`)} "$keys"`;
}

/** Protects the data from a computer whose record of the move is an older copy. */
const refuseService = `[ ! -e ${hostedUnit} ] || { echo "the installation runs here as a service, so its files stay" >&2; exit 1; }`;

export const emptyHomeScript = `${refuseService}
mkdir -p .slipway/backups
find .slipway -mindepth 1 -maxdepth 1 ! -name backups -exec rm -rf {} +`;

/** Downloads Node.js's archive. Standard input has curl's configuration, because a mirror's URL may hold a password. */
export const downloadNodeScript =
  'curl --config - --fail --silent --location --connect-timeout 10 --speed-limit 10000 --speed-time 30 --output node.tgz';

export function unpackNodeScript({ digest, member, to }: Readonly<Record<'digest' | 'member' | 'to', string>>): string {
  return `echo ${quote(`${digest}  node.tgz`)} | sha256sum --check --status
tar -xzOf node.tgz ${quote(member)} >node.new
rm node.tgz
${keepNodeScript(to)}`;
}

/** Gives node.new its name once it runs. Minimal systems lack libatomic, which Node.js needs. */
export function keepNodeScript(to: string): string {
  return `chmod 0700 node.new
if ldd node.new | grep -q 'libatomic.*not found'; then (
umask 022
${installTools(['libatomic1'])}
) >&2; fi
./node.new --version >/dev/null
sync node.new
mv node.new ${quote(to)}`;
}

/** Writes the command `slipway` of a program's folder, which also marks that folder as complete. */
export function finishProgramScript({ folder, node, product }: Readonly<Record<'folder' | 'node' | 'product', string>>): string {
  const root = `${hostedFolder}/${folder}/${product}`;
  const command = [`${hostedFolder}/${node}`, `${root}/cli/bin.mjs`].map(quote).join(' ');
  return `printf '%s\\n' '#!/bin/sh' ${quote(`HOME=${hostedFolder} exec ${command} "$@"`)} >slipway.new
chmod 0700 slipway.new
./slipway.new --version >/dev/null
(cd ${quote(root)} && ${hostedFolder}/${node} --eval "require('@temporalio/worker')")
sync -f .
[ -e slipway ] || ln -sfn ${folder}/slipway slipway
mv slipway.new ${folder}/slipway`;
}

/** A start or stop whose connection was lost may still be at work. */
const takeTurn = 'exec 9<move; flock 9';

/** Starts the service. Installs and restarts it if `stamp`, the hash of its program and variables, has changed. */
export function startScript({ folder, node, stamp }: Readonly<Record<'folder' | 'node' | 'stamp', string>>): string {
  return `${takeTurn}
rm -f .slipway/store/${movedMark}
if [ -e ${hostedUnit} ] && [ "$(cat started 2>/dev/null)" = ${stamp} ]; then exec ./slipway up --for-command; fi
rm -f started
${folder}/slipway up --service --for-command
ln -sfn ${folder}/slipway slipway
echo ${stamp} >started
find . -mindepth 1 -maxdepth 1 \\( -name 'program-*' -o -name 'node-*' \\) ! -name ${folder} ! -name ${node} -exec rm -rf {} +`;
}

/** Stops the installation for good. The mark comes first, so that no reboot in between starts a worker. */
export const stopScript = `${takeTurn}
touch .slipway/store/${movedMark}
sync -f .
./slipway down --remove-service --quiet
touch .slipway/temporal.db-wal`;
