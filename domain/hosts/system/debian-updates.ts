import { noSourcesExitCode } from '../system-updates.ts';

/** apt options that keep locally edited configuration files. dpkg would otherwise ask about each file, and fail without a terminal. */
export const keepConfiguration = '-o Dpkg::Options::=--force-confdef -o Dpkg::Options::=--force-confold';

const rebootRequired = '/var/run/reboot-required';
const preferences = '/run/slipway-apt-preferences';

/**
 * Defines the shell function `upgrade`, which updates packages and may add some, such as a new kernel. It removes none, and keeps edited
 * configuration files. It skips the Kubernetes packages of adopted hosts, because only the manifest may change their version.
 */
const prelude = `export DEBIAN_FRONTEND=noninteractive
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

/** Updates the package lists and downloads the updates. */
export const findUpdates = `# An attempt whose connection was lost may still download, and hold apt's locks.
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
export const installUpdates = `${prelude}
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
