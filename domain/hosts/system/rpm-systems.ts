import { secondsUpScript } from '../restart-scripts.ts';
import { noSourcesExitCode } from '../system-updates.ts';
import type { HostSystem } from './host-system.ts';

const packages = {
  awk: 'gawk',
  cmp: 'diffutils',
  find: 'findutils',
  xargs: 'findutils',
  flock: 'util-linux',
  losetup: 'util-linux',
  mount: 'util-linux',
  sfdisk: 'util-linux',
  nft: 'nftables',
  'mkfs.ext2': 'e2fsprogs',
  'mkfs.ext3': 'e2fsprogs',
  'mkfs.ext4': 'e2fsprogs',
  'mkfs.xfs': 'xfsprogs',
  'ntp-client': 'chrony',
};

/** Patterns for the Kubernetes packages of adopted hosts. Updates skip them, because only the manifest may change their version. */
const kubernetesPackages = ['kubeadm', 'kubelet', 'kubectl', 'kubernetes*'];

/** Patterns for the packages whose update takes effect only after a reboot. */
const bootPackages = `kernel 'kernel*-core' 'kernel-default*' glibc systemd dbus dbus-broker linux-firmware microcode_ctl`;

/**
 * Compares installation times with the boot, as `dnf needs-restarting` does, because minimal hosts lack that plugin. zypper creates
 * /run/reboot-needed.
 */
const report = `echo "slipway-packages=$(echo "$packages" | sort -u | tr '\\n' ' ')"
up=$(${secondsUpScript})
installed=$(rpm --query --all --queryformat '%{INSTALLTIME}\\n' ${bootPackages} | sort -n | tail -n 1)
if [ -e /run/reboot-needed ] || [ "\${installed:-0}" -gt $(($(date +%s) - \${up%.*})) ]; then echo slipway-reboot=yes; fi`;

/**
 * Returns the update scripts of a package manager.
 * @param functions defines the shell functions has_sources, refresh, list_updates, download and upgrade. The last two may use $packages.
 */
function renderUpdates(functions: string): HostSystem['updates'] {
  return {
    find: `${functions}
has_sources || exit ${noSourcesExitCode}
refresh
packages=$(list_updates)
[ -z "$packages" ] || download
${report}`,
    install: `${functions}
packages=$(list_updates)
[ -z "$packages" ] || upgrade
${report}`,
  };
}

/** Without skip_if_unavailable=False, a source that does not answer would look like one without updates. */
const dnfUpdates = `run_dnf() { dnf --assumeyes '--setopt=*.skip_if_unavailable=False' '--exclude=${kubernetesPackages.join(',')}' "$@"; }
has_sources() { sources=$(dnf --quiet repolist) || exit; [ -n "$sources" ]; }
refresh() { run_dnf --refresh makecache; }
list_updates() {
  # Exit code 100 means that there are updates.
  listed=$(run_dnf --quiet check-update) || [ $? = 100 ] || exit
  echo "$listed" | sed -nE '/^Obsoleting/q; s/^([^ ]+)[.][a-z0-9_]+( .*)?$/\\1/p'
}
download() { run_dnf upgrade --downloadonly; }
upgrade() { run_dnf upgrade; }`;

/** Rocky Linux, AlmaLinux, CentOS Stream and Fedora. */
export const redHat: HostSystem = {
  packageManager: 'dnf',
  isPresent: 'command -v dnf >/dev/null',
  packages: {
    ...packages,
    libatomic1: 'libatomic',
    ip: 'iproute',
    ss: 'iproute',
    sysctl: 'procps-ng',
    pgrep: 'procps-ng',
    iptables: 'iptables-nft',
    'mkfs.btrfs': 'btrfs-progs',
  },
  // Without --refresh, dnf would trust package lists that are up to two days old, and ask for packages that the mirror has replaced.
  install: (names) => `dnf --assumeyes --quiet --refresh --setopt=install_weak_deps=False install ${names.join(' ')}`,
  updateGuards: {},
  updates: renderUpdates(dnfUpdates),
};

/** zypper cannot exclude packages for one run, so `upgrade` names the others. Exit codes 102 and 103 only ask for a restart. */
const zypperUpdates = `run_zypper() { ZYPP_LOCK_TIMEOUT=600 zypper --non-interactive "$@" || { code=$?; [ $code = 102 ] || [ $code = 103 ] || exit $code; }; }
has_sources() { zypper --xmlout repos | grep -q '<repo .* enabled="1"'; }
refresh() { run_zypper refresh; }
list_updates() {
  listed=$(run_zypper --no-refresh --xmlout list-updates) || { echo "$listed" >&2; exit 1; }
  for name in $(echo "$listed" | tr '<' '\\n' | sed -nE 's/^update ([^>]* )?name="([^"]+)".*/\\2/p'); do
    case $name in ${kubernetesPackages.join(' | ')}) ;; *) echo "$name" ;; esac
  done
}
download() { run_zypper --no-refresh update --download-only $packages; }
upgrade() { run_zypper --no-refresh update $packages; }`;

/** openSUSE and SUSE Linux Enterprise. */
export const suse: HostSystem = {
  packageManager: 'zypper',
  isPresent: 'command -v zypper >/dev/null',
  packages: { ...packages, ip: 'iproute2', ss: 'iproute2', sysctl: 'procps', pgrep: 'procps', 'mkfs.btrfs': 'btrfsprogs' },
  // One source that does not answer fails the refresh, and makes a successful installation exit with 106.
  install: (names) => `export ZYPP_LOCK_TIMEOUT=120
said=$(zypper --non-interactive --quiet refresh 2>&1) && said=
zypper --non-interactive --quiet install --no-recommends --no-force-resolution ${names.join(' ')} || [ $? = 106 ] || {
  [ -z "$said" ] || echo "its package sources cannot be read: $(echo "$said" | head -n 3 | tr '\\n' ' ')"
  exit 1
}`,
  updateGuards: {},
  updates: renderUpdates(zypperUpdates),
};
