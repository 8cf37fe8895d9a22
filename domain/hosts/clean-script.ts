import { carefulRemoval } from './careful-removal.ts';
import { cleanEgress } from './egress-scripts.ts';
import { removeDetector } from '../kubeadm/detector-folder.ts';
import { auditLogFolder, auditSavedPath } from '../kubeadm/paths.ts';
import { stopKubeVip } from '../kubeadm/kube-vip.ts';
import { restoreContainerd, restoreImagesTimer } from './containerd-scripts.ts';
import { hasOwnMounts, unmountDisks } from './disk-scripts.ts';
import { removeClusterKeyScript, hostFolder, softwarePath } from './machine-scripts.ts';
import { removeNtpServers } from './ntp-scripts.ts';
import { forEachNetwork, nameOwnersNetworks, removeLeases, removeNetworks } from './pod-networks.ts';
import { dropAddress } from '../kubeadm/virtual-address.ts';
import { removeFirewallScript } from './firewall-scripts.ts';
import { restoreKubeletFlags } from './install-script.ts';
import { keptRuntime } from './runtime-scripts.ts';
import { removeGuardScript } from './guard-files.ts';

/** Pattern for the Kubernetes processes that must be gone from a cleaned host. The kernel stores only 15 characters of a name. */
const processes = ['kubelet', 'etcd', 'kube-apiserver'].join('|');
/** Matches the command lines of Pods' shims. The host's other containers are in other namespaces of containerd. */
const shims = '^[^ ]*/containerd-shim[^ ]* -namespace k8s.io ';
/** systemd units that cleaning a host stops. It stops them one by one, because systemctl stops none if one of them does not exist. */
const units = [
  'kubelet',
  'node-problem-detector',
  'slipway-pod-network.path',
  'slipway-pod-network.service',
  'slipway-boot-commands',
  restoreImagesTimer,
];
const links = [
  'cni0',
  'flannel.1',
  'flannel-wg',
  'kube-ipvs0',
  'kube-bridge',
  'vxlan.calico',
  'cilium_host',
  'cilium_vxlan',
  'weave',
  'antrea-gw0',
];
/**
 * Matches the iptables chains of kube-proxy and network add-ons, which are removed when a host is cleaned. The host's firewall stays,
 * because SSH may depend on it. `$cni` matches CNI chains, except those of other container tools such as Podman.
 */
const chains = '(KUBE-|FLANNEL-|cali-|CILIUM_|WEAVE|ANTREA-|$cni)';
/** Folders that cleaning a host deletes. Not all of /var/lib/etcd, because Debian's own etcd keeps its data in /var/lib/etcd/default. */
const folders = [
  '/etc/kubernetes',
  '/var/lib/etcd/member',
  '/var/lib/etcd.restored',
  '/var/lib/etcd/restored',
  '/var/lib/kubelet',
  '/run/flannel',
  '/run/cni',
];

/** What a Machine writes in /var/lib/slipway, besides `hostFolder`. The rest belongs to the host's owner, or to a worker that runs there. */
const ofMachine = ['bootstrap', 'operations', 'snapshots', 'upgrade', 'restore', 'former', 'had-pod-network'];

/** Last line that the script for cleaning a host prints if nothing of the Machine is left. */
export const cleanMark = 'slipway: clean';

/**
 * Removes everything that a Machine has left on its host, then verifies the result, because `kubeadm reset` only warns about failures.
 * Idempotent. Prints any leftovers and then exits with status 3. Keeps the installed software and images for the next Machine.
 */
export function cleanScript({ user }: { readonly user: string }): string {
  return `set -u
${carefulRemoval}
mkdir -p ${hostFolder}
# A clean whose connection was lost may still be at work.
exec 9>${hostFolder}/clean.lock
flock -w 240 9 || { echo "another clean has not ended"; exit 3; }
# Comes first, because slipway-pod-network deletes this file when it stops.
network=$(sed -n 's/^FLANNEL_NETWORK=//p' /run/flannel/subnet.env 2>/dev/null)
[ -z "$network" ] || ip route del unreachable "$network" 2>/dev/null
${removeGuardScript}
for unit in ${units.join(' ')}; do systemctl disable --no-reload "$unit"; systemctl stop "$unit"; done >/dev/null 2>&1
rm -f /etc/systemd/system/slipway-boot-commands.service
systemctl daemon-reload
# kube-network-policies deletes its nftables table on SIGINT, and on no other signal. That works also on a host without nft.
! pkill -INT -x netpol || sleep 1
${stopKubeVip}
${dropAddress()}
${unmountVolumes}
# kubeadm empties these folders without regard to mounts or backups. One of them may be a disk of its own.
kept=$(for folder in /etc/kubernetes /var/lib/kubelet; do kept_in $folder | grep -vxF "$(readlink -f $folder)/"; ls $folder/.slipway-backups; done 2>/dev/null)
if [ -z "$kept" ] && { [ -e /etc/kubernetes/admin.conf ] || [ -e /etc/kubernetes/kubelet.conf ] || [ -d /etc/kubernetes/manifests ]; }; then
  # etcd's member list has one writer, and that is the cluster's workflow.
  timeout 90 kubeadm reset --force --skip-phases=remove-etcd-member 2>&1 | tail -n 3
fi
${endContainers}
${unmountVolumes}
${unmountNamespaces}
${nameOwnersNetworks()}
${forgetNetwork}
for folder in ${folders.join(' ')}; do
  # A disk that is mounted at the folder itself holds the Machine's own files.
  if [ ! -L $folder ] && [ ! -e $folder/.slipway-backups ] && mountpoint -q $folder; then empty_folder $folder; else rm -rf $folder; fi
done 2>/dev/null
${removeAuditLog}
${unmountDisks}
${removeNtpServers}
rmdir /var/lib/etcd /var/log/kubernetes 2>/dev/null
${removeDetector}
${removeLeases()}
${removeNetworks()}
${cleanEgress}
${removeFirewallScript}
${restoreContainerd}
${restoreKubeletFlags}
${removeClusterKeyScript(user)}
[ ! -d ${keptRuntime} ] || rm -f ${softwarePath}
rm -rf ${ofMachine.map((name) => `/var/lib/slipway/${name}`).join(' ')}
for file in ${hostFolder}/*; do case $file in ${softwarePath} | */clean.lock) ;; *) rm -rf "$file" ;; esac; done
${verify}
`;
}

/** Stops all Kubernetes containers. Also kills shim processes by name, because they can outlive containerd's record of them. */
const endContainers = `if systemctl is-active --quiet containerd; then
  for task in $(ctr --namespace k8s.io tasks list --quiet 2>/dev/null); do ctr --namespace k8s.io tasks delete --force "$task" >/dev/null 2>&1; done
  for container in $(ctr --namespace k8s.io containers list --quiet 2>/dev/null); do ctr --namespace k8s.io containers delete "$container" >/dev/null 2>&1; done
fi
pkill -KILL -f '${shims}' 2>/dev/null`;

/** Deletes an audit log that was saved after its last entry. Renames any other, so that the next Machine neither appends to it nor rotates it. */
const removeAuditLog = `if [ -d ${auditLogFolder} ] && [ ! -L ${auditLogFolder} ] && ! mountpoint -q ${auditLogFolder}; then
  if [ -e ${auditSavedPath} ] && [ -z "$(find ${auditLogFolder} -type f -newer ${auditSavedPath})" ]; then
    find ${auditLogFolder} -maxdepth 1 -type f -name 'audit*.log*' -delete
  fi
  rmdir ${auditLogFolder} 2>/dev/null || [ -n "$(kept_in ${auditLogFolder})" ] ||
    mv -T ${auditLogFolder} "${auditLogFolder}-until-$(date -u +%Y%m%dT%H%M%SZ)"
fi`;

const unmountVolumes = `mount_points | grep "^$(readlink -f /var/lib/kubelet)/" | sort -r | while IFS= read -r point; do umount -l "$point"; done`;

/** Unmounts the Pods' network namespaces. Keeps those that still have processes, because they belong to the host's other containers. */
const unmountNamespaces = `for space in /run/netns/cni-*; do
  [ ! -e "$space" ] || [ -n "$(ip netns pids "\${space##*/}" 2>/dev/null)" ] || { umount -l "$space" 2>/dev/null; rm -f "$space"; }
done`;

/**
 * Removes the Pod network's interfaces and iptables chains from a host. Rules that jump to these chains are deleted first; all other rules
 * stay.
 */
const forgetNetwork = `for link in ${links.join(' ')}; do ip link delete "$link" 2>/dev/null; done
for command in iptables ip6tables; do
  for table in filter nat mangle raw; do
    rules=$($command -w -t $table -S 2>/dev/null) || continue
    cni=CNI-
    if [ -n "$owners" ]; then
      cni=$(echo "$rules" | grep 'name: ' | grep -vE "name: [^a-zA-Z0-9]*($owners)[^a-zA-Z0-9_.-]" | grep -oE -- '-j CNI-[^ ]+' | cut -c 4- | sort -u | paste -s -d '|')
      cni=\${cni:-KUBE-}
    fi
    owned=$(echo "$rules" | grep -oE "^-N ${chains}[^ ]*" | cut -d' ' -f2)
    [ -n "$owned" ] || continue
    {
      echo "*$table"
      echo "$rules" | grep -E '^-A ' | grep -vE "^-A ${chains}" | grep -E -- "-[jg] ${chains}" | sed 's/^-A/-D/'
      for chain in $owned; do echo "-F $chain"; done
      for chain in $owned; do echo "-X $chain"; done
      echo COMMIT
    } | $command-restore --wait --noflush
  done
done
nft delete table ip kube-proxy 2>/dev/null
nft delete table ip6 kube-proxy 2>/dev/null
nft delete table inet kube-network-policies 2>/dev/null`;

const verify = `left=0
say_left() { echo "left: $1"; left=1; }
found=$({ pgrep -x -l '${processes}'; pgrep -f -l '${shims}'; } 2>/dev/null | sort -u -k 2 | head -n 5 | tr '\\n' ' ')
[ -z "$found" ] || say_left "processes $found"
! grep -q ' /var/lib/kubelet/' /proc/mounts || say_left "mounts below /var/lib/kubelet"
! ${hasOwnMounts} || say_left "a busy mount of the manifest, marked x-slipway in /etc/fstab"
# A folder that is the mount point of a disk stays, empty.
for folder in ${folders.join(' ')}; do [ -z "$(ls -A "$folder" 2>/dev/null)" ] || say_left "$folder"; done
${forEachNetwork('say_left "$file"')}
for link in ${links.join(' ')}; do [ ! -e "/sys/class/net/$link" ] || say_left "the link $link"; done
! iptables -w -S 2>/dev/null | grep -qE '^-N KUBE-' || say_left "kube-proxy's iptables chains"
[ "$left" = 0 ] || exit 3
echo '${cleanMark}'`;
