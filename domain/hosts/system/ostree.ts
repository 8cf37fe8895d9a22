import type { HostImage } from '../../../api/desired-cluster.ts';
import { quote } from '../../kubeadm/quote.ts';
import { readNamedValues } from '../host-facts.ts';
import { useProxy } from './proxy.ts';

/** Shell text that changes the image of a host whose system is an ostree commit (ADR 44). Each script is idempotent. */

/** The ostree commit that a host has booted. `isTrial`: Slipway started it by kexec, so a reboot returns to the former commit. */
export type BootedImage = { readonly commit: string; readonly isTrial: boolean; readonly bootId: string };

/** Kernel argument of a trial boot. */
const trial = 'slipway.trial';

/** Kernel arguments that turn a panic, a missing root file system or a crash of systemd into a reboot. */
const rebootOnFailure = 'panic=10 rd.shell=0 rd.emergency=reboot systemd.crash_reboot=1';

/** Defines `deployments`, which prints each deployment's commit in boot order, with "*" before the booted one, and `booted`. */
const listDeployments = `deployments() { LC_ALL=C ostree admin status | sed -n 's/^\\([* ]\\) [^ ]* \\([0-9a-f]\\{64\\}\\)[.].*/\\1\\2/p' | tr -d ' '; }
booted() { deployments | sed -n 's/^[*]//p'; }`;

/** First lines of a script that changes ostree's state. They take a lock, because a script whose connection was lost may still run. */
const alone = `set -eu
exec 9>/run/slipway-ostree.lock
flock 9
${listDeployments}`;

/** Prints the booted commit as "image=…", if the host has one. */
export const sayImage = `${listDeployments}
[ ! -e /run/ostree-booted ] || echo "image=$(booted)"`;

export const lookAtImageScript = `${sayImage}
! grep -qwF ${trial} /proc/cmdline || [ "$(deployments | head -n 1)" = "*$(booted)" ] || echo trial=yes
command -v kexec >/dev/null || echo missing-tool=kexec
echo "boot=$(cat /proc/sys/kernel/random/boot_id)"`;

/** Parses the output of `lookAtImageScript`. Returns a reason instead if Slipway cannot change the host's image. */
export function readBootedImage(stdout: string): BootedImage | { readonly refused: string } {
  const all = readNamedValues(stdout);
  const [[commit], [bootId = '']] = [all('image'), all('boot')];
  if (commit === undefined) return { refused: 'its system is not an ostree commit' };
  if (all('missing-tool').length > 0) return { refused: 'it lacks kexec' };
  return { commit, isTrial: all('trial').length > 0, bootId };
}

/** Downloads a commit, unless the host has all of it. */
export function pullImageScript({ url, commit }: HostImage): string {
  return `${alone}
if ostree show ${quote(commit)} >/dev/null 2>&1 && [ ! -e /ostree/repo/state/${quote(commit)}.commitpartial ]; then exit 0; fi
${useProxy}
ostree remote add --force --no-gpg-verify slipway ${quote(url)}
ostree pull slipway ${quote(commit)}`;
}

const units = '/etc/systemd/system';
const removeTimer = `rm -f ${units}/slipway-trial.timer ${units}/slipway-trial.service ${units}/sysinit.target.wants/slipway-trial.timer`;

/** Seconds by which the host's own timer outlasts the trial, so that Slipway decides first if it can. */
export const trialGraceSeconds = 60;

/** Removes the deployments of a commit, except the booted one. */
export function dropImageScript(image: HostImage): string {
  return `${alone}\n${undeploy(image)}`;
}

function undeploy({ commit }: HostImage): string {
  return `while line=$(deployments | grep -nxF -m 1 ${quote(commit)}); do ostree admin undeploy $((\${line%%:*} - 1)); done`;
}

/** Deploys a commit behind the default one, with today's /etc and a timer that ends a trial boot. */
export function deployImageScript(image: HostImage): string {
  const unit = `[Unit]
Description=Go back to the former image unless Slipway keeps this one
ConditionKernelCommandLine=${trial}
DefaultDependencies=no
IgnoreOnIsolate=yes`;
  const timer = `${unit}\n[Timer]\nOnBootSec=${Math.ceil(image.timeoutMs / 1000) + trialGraceSeconds}\nAccuracySec=1`;
  const service = `${unit}\nSuccessAction=reboot-force\nFailureAction=reboot-force\n[Service]\nType=oneshot\nExecStart=/bin/true`;
  // The ref slipway/next keeps `undeploy` from pruning the commit. --no-prune shortens the time for which the Node is drained.
  return `${alone}
ostree refs --force --create=slipway/next ${quote(image.commit)}
${undeploy(image)}
trap ${quote(removeTimer)} EXIT
mkdir -p ${units}/sysinit.target.wants
echo ${quote(timer)} >${units}/slipway-trial.timer
echo ${quote(service)} >${units}/slipway-trial.service
ln -sf ../slipway-trial.timer ${units}/sysinit.target.wants/
ostree admin deploy --not-as-default --no-prune ${quote(image.commit)}`;
}

/** Boots a deployed commit without telling the boot loader, one second later so that the SSH command can still return. */
export function bootImageOnceScript({ commit }: HostImage): string {
  return `set -eu
for entry in /boot/loader/entries/ostree-*.conf; do
  field() { sed -n "s/^$1 //p" "$entry" | head -n 1; }
  root=$(field options | tr ' ' '\\n' | sed -n 's/^ostree=//p')
  readlink -f "$root" | grep -qF /${quote(commit)}. || continue
  kexec --load --kexec-syscall-auto --initrd="/boot$(field initrd)" --append="$(field options) ${trial} ${rebootOnFailure}" "/boot$(field linux)"
  systemd-run --quiet --on-active=1 --timer-property=AccuracySec=1 systemctl kexec
  exit 0
done
echo 'the commit has no boot entry' >&2
exit 1`;
}

/** Makes the booted commit the default, if it is the given one. The former commit's files stay, so that an undo needs no download. */
export function keepImageScript({ commit }: HostImage): string {
  return `${alone}
[ "$(booted)" = ${quote(commit)} ] || exit 0
# Older versions of ostree have no set-default.
while first=$(deployments | head -n 1); [ "$first" != ${quote(`*${commit}`)} ]; do
  ostree refs --force --create=slipway/former "$first"
  ostree admin undeploy 0
done
! systemctl --quiet is-active slipway-trial.timer || systemctl stop slipway-trial.timer
${removeTimer}`;
}
