import { originFolder } from '../../api/upstream.mjs';
import {
  configureContainerd,
  importImages,
  restoreImages,
  restoreImagesTimer,
  restoreImagesUnit,
  runtimeFolder,
} from './containerd-scripts.ts';
import { hostFolder, softwarePath } from './machine-scripts.ts';
import { setNetworksAside } from './pod-networks.ts';
import { lookForTools, writeLines } from './system/linux.ts';
import { findUsr, relocatePaths } from './system/read-only-usr.ts';
import { unpackKeptRuntime } from './runtime-scripts.ts';

/** Commands that a Machine needs. A missing one means that its package must be installed. */
export const machineTools = [
  // For the CNI plugin portmap.
  'iptables',
  // For kubeadm's preflight checks.
  'losetup',
  'mount',
  // For Slipway's scripts.
  'cmp',
  'curl',
  'gzip',
  'tar',
];

/** Revision of the install script, part of the software ID that a host records. Raise it to make hosts run the installation again. */
export const installRevision = 3;

/** Prints which software was installed last, and which packages of the distribution are missing. */
export const lookForSoftwareScript = `echo "software=$(cat ${softwarePath} 2>/dev/null)"
echo "unpacked=$(cat ${hostFolder}/unpacked 2>/dev/null)"
${lookForTools(machineTools)}`;

/**
 * Adds nftables to the missing packages of `lookForSoftwareScript`. Cleaning a host needs nft to delete the rules of a kube-proxy in
 * nftables mode. Other hosts do not get it, because their pool's packageRepository may lack it.
 */
export const lookForNftScript = lookForTools(['nft']);

/** Files from which a kubelet's service takes further flags. */
const flagFiles = '/etc/default/kubelet /etc/sysconfig/kubelet';
const savedFlags = `${hostFolder}/kubelet-flags`;

/** Sets aside the flags of a kubelet that Slipway has not installed. On a host without a kubelet, the owner has written them for Slipway's. */
const setFormerFlagsAside = `if command -v kubelet >/dev/null && [ ! -e "$usr/lib/slipway" ]; then
  for file in ${flagFiles}; do [ ! -e "$file" ] || mv "$file" "$file.before-slipway"; done
fi`;

/** Copies the host's own flags once for each Machine, because its files and commands may change them. */
export const saveKubeletFlags = `if [ ! -d ${savedFlags} ]; then
  for file in ${flagFiles}; do
    mkdir -p "${savedFlags}.new\${file%/*}"
    [ ! -e "$file" ] || cp -p "$file" "${savedFlags}.new$file"
  done
  mv ${savedFlags}.new ${savedFlags}
fi`;

/** Undoes a Machine's changes of the flags, so that they do not reach the host's next cluster. */
export const restoreKubeletFlags = `[ ! -d ${savedFlags} ] || for file in ${flagFiles}; do
  if [ -e "${savedFlags}$file" ]; then cp -p "${savedFlags}$file" "$file"; else rm -f "$file"; fi
done`;

/** Extracts an archive of software. tar writes one record with each system call, and its default record has only 10 KiB. */
const extract = (archive: string): string =>
  `tar --extract --file=${archive} --directory=/ --no-same-owner --record-size=256K --transform="s,^usr/,\${usr#/}/,"`;

/** Unpacks Kubernetes' programs and images on a host. */
export function unpackScript({ id, archive }: { readonly id: string; readonly archive: string }): string {
  return `set -eu
rm -f ${softwarePath} ${unpackedPath}
install -d -m 0700 ${hostFolder}
systemctl stop kubelet >/dev/null 2>&1 || true
${findUsr}
${setFormerFlagsAside}
rm -rf /${originFolder} /opt/slipway/versions
${extract(archive)} --unlink-first
printf '%s' '${id}' >${unpackedPath}
`;
}

/** Adds the programs and units of an archive that a host lacks. Never overwrites a file. */
export function addProgramsScript(archive: string): string {
  return `set -eu
${findUsr}
${extract(archive)} --skip-old-files
[ ! -e ${detectorUnit} ] || { ${relocatePaths([detectorUnit])}; }
systemctl daemon-reload`;
}

const detectorUnit = '/etc/systemd/system/node-problem-detector.service';

/** Prints "queue=missing" unless the kernel has nftables' `queue`, without which upstream's kube-network-policies enforces nothing. */
export const lookForQueueScript = `modprobe nft_queue 2>/dev/null || gzip -dc /proc/config.gz 2>/dev/null | grep -qx CONFIG_NFT_QUEUE=y || echo queue=missing`;

/**
 * Sizes the conntrack table as kube-proxy does by default (pkg/proxy/conntrack/sysctls.go), but never lowers it. kube-proxy cannot do this,
 * because all Nodes share its configuration, and it exits on a host that is a container.
 */
export const sizeConntrack = `raise() {
  [ "$2" -gt "$(sysctl --values "net.netfilter.$1")" ] && sysctl --quiet --write "net.netfilter.$1=$2" || return 0
  echo "net.netfilter.$1=$2" >"/etc/sysctl.d/90-slipway-$1.conf"
}
if ! systemd-detect-virt --quiet --container && modprobe nf_conntrack; then
  # At boot, the settings exist only if the module is loaded first.
  echo nf_conntrack >/etc/modules-load.d/slipway-conntrack.conf
  entries=$((32768 * $(getconf _NPROCESSORS_ONLN)))
  entries=$((entries < 131072 ? 131072 : entries > 1048576 ? 1048576 : entries))
  raise nf_conntrack_max "$entries"
  raise nf_conntrack_buckets "$((entries / 4))"
fi`;

/** Loads the module through which NetworkPolicies see packets. The kernel does not load it on demand for a table of the family inet. */
const loadPolicyQueue = 'if modprobe xt_NFQUEUE 2>/dev/null; then echo xt_NFQUEUE >/etc/modules-load.d/slipway-policies.conf; fi';

/** Makes NetworkPolicies work on a running Machine that lacks the module. Their controller writes its rules only when it starts again. */
export const enforcePoliciesScript = `lacked=$([ -d /sys/module/xt_NFQUEUE ] || echo yes)
${loadPolicyQueue}
[ -n "$lacked" ] && [ -d /sys/module/xt_NFQUEUE ] || exit 0
for process in /proc/[0-9]*; do
  case "$(tr '\\0' ' ' 2>/dev/null <"$process/cmdline")" in '/bin/netpol --hostname-override='*) kill "\${process#/proc/}" ;; esac
done`;

/**
 * Links Slipway's runtime and CNI plugins into the usual places, unless the host has its own there. Links to /usr/lib/cni are from older
 * versions of Slipway, which took the plugins from Debian.
 */
const linkPrograms = `${findUsr}
for program in ${runtimeFolder}/*; do command -v "\${program##*/}" >/dev/null || ln -sfn "$program" "$usr/bin/"; done
find /opt/cni/bin -maxdepth 1 -lname '/usr/lib/cni/*' -delete
for plugin in /opt/slipway/cni/*; do [ -e "/opt/cni/bin/\${plugin##*/}" ] || ln -sfn "$plugin" /opt/cni/bin/; done
! command -v restorecon >/dev/null || restorecon -R /opt/slipway`;

/** Installed files that name Slipway's programs by their paths in /usr. */
const filesWithPaths = [
  ...['kubelet.service', 'kubelet.service.d/10-kubeadm.conf', 'node-problem-detector.service', 'slipway-pod-network.service'].map(
    (name) => `/etc/systemd/system/${name}`,
  ),
  restoreImagesUnit,
  '"$usr/lib/slipway/pod-network"',
];

/**
 * Sets up the unpacked Kubernetes software on a host, which may take minutes without output. Records the installed version last, so that
 * the record exists only if everything succeeded.
 */
export function installScript(): string {
  return `set -eu
mkdir -p /opt/cni/bin /etc/cni/net.d /etc/kubernetes/manifests
${unpackKeptRuntime}
${linkPrograms}
[ -e /etc/crictl.yaml ] || echo 'runtime-endpoint: unix:///run/containerd/containerd.sock' >/etc/crictl.yaml
printf 'overlay\\nbr_netfilter\\n' >/etc/modules-load.d/slipway.conf
modprobe -a overlay br_netfilter 2>/dev/null || true
sysctl --quiet --load /etc/sysctl.d/90-slipway.conf
${loadPolicyQueue}
${sizeConntrack}
${configureContainerd}
${importImages(`${hostFolder}/images.tar`)}
${relocatePaths(filesWithPaths)}
systemctl daemon-reload
mv ${unpackedPath} ${softwarePath}
rm -f ${hostFolder}/images.tar
`;
}

/**
 * Keeps Pods' packets from leaving by the default route, where WireGuard would not encrypt them.
 *
 * `pod-network` marks the whole Pod network as unreachable, which replaces the one route that flannel has for WireGuard. The drop-in
 * restores that route. The unreachable one stays behind it, because flannel deletes its link whenever it stops.
 * After a power failure, Pods would start before flannel has any route, unless their network's configuration is removed at boot.
 */
const guardPodRoutes = `${writeLines('/etc/systemd/system/slipway-pod-network.service.d/wireguard.conf', [
  '[Service]',
  'EnvironmentFile=-/run/flannel/subnet.env',
  `ExecStartPost=-/bin/sh -c '[ ! -e /run/flannel/wgkey ] || { ip route replace unreachable $$FLANNEL_NETWORK metric 1000; ip route replace $$FLANNEL_NETWORK dev flannel-wg; }'`,
])}
${writeLines('/etc/tmpfiles.d/slipway.conf', ['r! /etc/cni/net.d/90-slipway.conflist'])}
systemctl daemon-reload`;

/** Prepares a host for a new Machine: configures containerd and starts the services that were stopped when the host was cleaned. */
export const readyScript = `set -eu
${saveKubeletFlags}
${setNetworksAside()}
${loadPolicyQueue}
${sizeConntrack}
${configureContainerd}
${restoreImages}
${guardPodRoutes}
systemctl enable --quiet kubelet slipway-pod-network.path ${restoreImagesTimer}
systemctl start slipway-pod-network.path ${restoreImagesTimer}
`;

const unpackedPath = `${hostFolder}/unpacked`;
