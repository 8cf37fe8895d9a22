import type { PackageRepository } from '../../../api/host-pool.ts';
import { renderPackageSource } from './debian-source.ts';
import { findUpdates, installUpdates, keepConfiguration } from './debian-updates.ts';
import type { HostSystem } from './host-system.ts';

/** Debian and Ubuntu. */
export const debian: HostSystem = {
  packageManager: 'apt-get',
  // Also looks for dpkg's database, because openSUSE and Fedora can have an apt-get that does not manage their packages.
  isPresent: 'command -v apt-get >/dev/null && [ -s /var/lib/dpkg/status ]',
  packages: {
    awk: 'mawk',
    cmp: 'diffutils',
    find: 'findutils',
    xargs: 'findutils',
    flock: 'util-linux',
    losetup: 'mount',
    ip: 'iproute2',
    ss: 'iproute2',
    sysctl: 'procps',
    pgrep: 'procps',
    nft: 'nftables',
    sfdisk: 'fdisk',
    'mkfs.ext2': 'e2fsprogs',
    'mkfs.ext3': 'e2fsprogs',
    'mkfs.ext4': 'e2fsprogs',
    'mkfs.xfs': 'xfsprogs',
    'mkfs.btrfs': 'btrfs-progs',
    'ntp-client': 'systemd-timesyncd',
  },
  listHalfInstalled: (names) =>
    `dpkg-query --show --showformat='\${db:Status-Status} \${Package}\\n' ${names.join(' ')} 2>/dev/null | sed -nE 's/^(unpacked|half-[a-z]+) /missing=/p'`,
  install: installPackages,
  installFrom: installPackages,
  updateGuards: {
    '/etc/apt/apt.conf.d/90slipway': 'Unattended-Upgrade::Package-Blacklist { "containerd"; "runc$"; };',
    '/etc/needrestart/conf.d/slipway.conf': '$nrconf{override_rc}{qr(^(containerd|kubelet|slipway-))} = 0;',
  },
  updates: { find: findUpdates, install: installUpdates },
};

function installPackages(missing: readonly string[], repository?: PackageRepository): string {
  const { prepare, options } = repository === undefined ? { prepare: '', options: '' } : renderPackageSource(repository);
  // These apt options forbid removing packages, keep dpkg's errors visible, and wait for the lock of unattended-upgrades.
  // NEEDRESTART_SUSPEND keeps needrestart from restarting the host's other services.
  const install = `DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1 apt-get${options} -o Dpkg::Use-Pty=0 -o DPkg::Lock::Timeout=120 ${keepConfiguration} install --yes --no-remove --no-install-recommends`;
  // The first `apt-get install` may fail because package lists are old or missing, or an earlier installation was interrupted. The script
  // then finishes that installation, updates the lists and tries again.
  return `${prepare}${install} ${missing.join(' ')} >/dev/null || {
  dpkg --force-confdef --force-confold --configure -a >/dev/null || true
  said=$(LC_ALL=C apt-get${options} update 2>&1 >/dev/null) || true
  ${install} --fix-broken ${missing.join(' ')} || {
    # apt-get update only warns of a source that it cannot read, and the installation then blames the package.
    echo "$said" | sed -nE 's/^[EW]: /its package sources cannot be read: /p' | head -n 1
    exit 1
  }
}`;
}
