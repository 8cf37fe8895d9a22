import { stopKubeVip } from './kube-vip.ts';
import { beforeKubeadmPath, bootstrapCompletePath, bootstrapFolder, kubeadmDonePath, usersPath } from './paths.ts';
import { quote } from './quote.ts';
import { restoreFolder } from './restore-data.ts';
import { killContainers, podNetworkUnit } from './scripts.ts';
import { controlPlaneProcesses, waitUntilGone, endPause } from './stop-control-plane.ts';
import { issuedCertificates } from './certificate-scripts.ts';
import { staticPods } from '../rollout/template-parts.ts';
import { markPath } from './key-scripts.ts';

/** Folder with etcd's data and /etc/kubernetes as they were before each reset. */
export const formerFolder = '/var/lib/slipway/former';

/** Last line of a reset if the Machine needs no software. */
export const hasSoftwareMark = 'slipway: the software stays';

/** `step` identifies the reset. `isNewNode`: the Machine will get another part of the Pod network. */
export type Reuse = { readonly step: number; readonly version: string; readonly isNewNode: boolean };

const manifests = staticPods.map((name) => `manifests/${name}.yaml`);
const kubeconfigs = ['admin', 'super-admin', 'controller-manager', 'scheduler', 'kubelet', 'bootstrap-kubelet'].map(
  (name) => `${name}.conf`,
);
/** What kubeadm writes in /etc/kubernetes. It refuses some of these files, and would keep others although they are expired or outdated. */
const ofKubeadm = [
  ...manifests,
  ...kubeconfigs,
  'pki/ca.crt',
  ...issuedCertificates.flatMap((name) => [`pki/${name}.crt`, `pki/${name}.key`]),
];

/** Seconds that containers get to end by themselves, which is Kubernetes' default. */
const graceSeconds = 30;

/** Ends all Pods. The kubelet's checkpoints go too, because it does not start with those of a newer version. */
const endPods = `for task in $(ctr --namespace k8s.io containers list --quiet 'labels."io.cri-containerd.kind"==container'); do
  ctr --namespace k8s.io tasks kill "$task" 2>/dev/null && echo "$task" || true
done >"$former/ending"
deadline=$(($(date +%s) + ${graceSeconds}))
while ctr --namespace k8s.io tasks list | grep RUNNING | grep -qFf "$former/ending" && [ "$(date +%s)" -lt "$deadline" ]; do sleep 0.2; done
${killContainers}
if systemctl is-active --quiet ${podNetworkUnit}; then systemctl stop ${podNetworkUnit}; fi
ip link delete cni0 2>/dev/null || true
rm -f /var/lib/kubelet/*_state`;

/**
 * Returns a script after which kubeadm can bootstrap a Machine again. Unlike `kubeadm reset`, it keeps etcd's data, users' files and the
 * Pods' volumes. The Pods keep running, unless version or Node change. It can run twice, and on a host whose system is new.
 */
export function reuseScript({ step, version, isNewNode }: Reuse): string {
  return `set -eu
former=${formerFolder}/${step}
install -d -m 0700 ${formerFolder} "$former" ${bootstrapFolder}
mkdir -p /etc/kubernetes/manifests
${endPause}
systemctl stop kubelet 2>/dev/null || true
pkill -KILL -x "${controlPlaneProcesses}" || true
${stopKubeVip}
${waitUntilGone(30)}
if pgrep -x -l "${controlPlaneProcesses}" >&2; then echo "these processes do not end" >&2; exit 1; fi
cp -a -n /etc/kubernetes "$former/" || [ -d "$former/kubernetes" ]
if [ -d /var/lib/etcd/member ]; then
  if [ ! -d "$former/member" ]; then
    rm -rf "$former/copy"
    cp -a -l /var/lib/etcd/member "$former/copy" 2>/dev/null || { rm -rf "$former/copy"; cp -a /var/lib/etcd/member "$former/copy"; }
    mv "$former/copy" "$former/member"
  fi
  rm -rf /var/lib/etcd/member
fi
rm -rf /var/lib/etcd/restored
cd /etc/kubernetes
find manifests.stopped -name '*.yaml' -exec mv -f {} manifests/ \\; 2>/dev/null || true
rm -f ${ofKubeadm.join(' ')} ${markPath}
# The restored cluster may have another authority than the one that has signed these.
rm -f /var/lib/kubelet/pki/kubelet-client-* /var/lib/kubelet/pki/kubelet-server-*
rm -f ${kubeadmDonePath} ${bootstrapCompletePath} ${usersPath}
# A failed bootstrap puts this archive back. Its own would include the Pods' volumes.
tar --create --file=${beforeKubeadmPath} --directory=/ etc/kubernetes
# Only kubeadm writes this file again, so an interrupted installation does not pass for a complete one.
[ "$(kubelet --version 2>/dev/null)" = ${quote(`Kubernetes ${version}`)} ] || rm -f /var/lib/kubelet/config.yaml
if ${isNewNode ? '' : '[ ! -e /var/lib/kubelet/config.yaml ] && '}systemctl is-active --quiet containerd; then
${endPods}
fi
systemctl is-enabled --quiet kubelet 2>/dev/null || systemctl enable --quiet kubelet 2>/dev/null || true
[ ! -e /var/lib/kubelet/config.yaml ] || { systemctl start containerd; echo '${hasSoftwareMark}'; }
`;
}

export const removeFormerDataScript = `rm -rf ${formerFolder} ${restoreFolder}`;
