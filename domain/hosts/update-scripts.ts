import { keepConfiguration } from './install-script.ts';
/** Package updates that are pending on a host or were just installed, and whether the host needs a reboot. */
export type SystemUpdates = {
  /** Names of the packages with an update. */
  readonly packages: readonly string[];
  readonly needsReboot: boolean;
};

const rebootRequired = '/var/run/reboot-required';
const preferences = '/run/slipway-apt-preferences';

/**
 * Defines the shell function `upgrade`, which updates packages and may add some, such as a new kernel. It removes none, and keeps edited
 * configuration files. It skips the Kubernetes packages of adopted hosts, because only the manifest may change their version.
 */
const prelude = `set -eu
export DEBIAN_FRONTEND=noninteractive LC_ALL=C
printf 'Package: kubeadm kubelet kubectl\\nPin: version *\\nPin-Priority: -1\\n\\n' >${preferences}
[ ! -e /etc/apt/preferences ] || cat /etc/apt/preferences >>${preferences}
upgrade() {
  apt-get -o Dir::Etc::Preferences=${preferences} -o Dpkg::Use-Pty=0 -o DPkg::Lock::Timeout=600 \\
    ${keepConfiguration} --yes --with-new-pkgs "$@" upgrade
}`;

const listPackages = `simulated=$(upgrade --simulate)
packages=$(echo "$simulated" | sed -n 's/^Conf \\([^ ]*\\).*/\\1/p' | tr '\\n' ' ')`;

const report = `echo "slipway-packages=$packages"
[ ! -e ${rebootRequired} ] || echo slipway-reboot=yes`;

/** Exit code of `findUpdatesScript` on a host without package sources (EX_CONFIG). */
export const noSourcesExitCode = 78;

/** Updates the package lists and downloads the updates, so that the Node is drained only for their installation. */
export const findUpdatesScript = `# An attempt whose connection was lost may still download, and hold apt's locks.
exec 9>/run/slipway-apt.lock
flock 9
${prelude}
[ -n "$(apt-get --print-uris update)" ] || exit ${noSourcesExitCode}
apt-get --error-on=any update
${listPackages}
if [ -n "$packages" ] && [ -z "$(ls /var/lib/dpkg/updates)" ]; then upgrade --download-only; fi
${report}`;

/**
 * Finishes any interrupted package installation, then installs the updates. Requests a reboot after a new kernel, because Debian does that
 * only if unattended-upgrades is installed.
 */
export const installUpdatesScript = `${prelude}
kernels() { cksum /boot/vmlinuz-* 2>/dev/null || true; }
before=$(kernels)
ask_for_reboot() { [ "$(kernels)" = "$before" ] || touch ${rebootRequired}; }
# The kernel may be installed although another package fails.
trap ask_for_reboot EXIT
${listPackages}
[ -z "$(ls /var/lib/dpkg/updates)" ] || dpkg --force-confdef --force-confold --configure --pending
upgrade
ask_for_reboot
${report}`;

/** Parses which packages have updates, and whether a reboot is needed, from the output of the download or the install script. */
export function readUpdates(output: string): SystemUpdates {
  const packages = /^slipway-packages=(.*)$/m.exec(output)?.[1] ?? '';
  return { packages: packages.split(' ').filter((name) => name !== ''), needsReboot: /^slipway-reboot=yes$/m.test(output) };
}

const namedAtMost = 20;

/** Returns what was done on a host for the history, for example "updated containerd, runc; rebooted". */
export function describeUpdates({ packages, needsReboot }: SystemUpdates): string {
  const more = packages.length > namedAtMost ? ` and ${packages.length - namedAtMost} more` : '';
  const updated = packages.length === 0 ? 'no package had an update' : `updated ${packages.slice(0, namedAtMost).join(', ')}${more}`;
  return needsReboot ? `${updated}; rebooted` : updated;
}
