import { quote } from '../kubeadm/quote.ts';
import { hostFolder } from './machine-scripts.ts';

const config = '/etc/containerd/config.toml';
const ownersConfig = `${config}.before-slipway`;
/** Path of the machine image's containerd configuration, from which Slipway derives the configuration for a host. */
export const configTemplate = '/usr/lib/slipway/containerd.toml';
/**
 * Marker file that exists while Slipway's containerd configuration replaces the host's own. Once containerd has started with Slipway's
 * configuration, the file contains a copy of it.
 */
const appliedConfig = `${hostFolder}/containerd.toml`;

/** Versions of containerd that lack the runtime interface (CRI v1) that kubelets need. */
export const tooOldContainerd = /^1[.][0-5][.]/;
/** Prints the version of the installed containerd, for example "1.6.20". */
export const containerdVersion = `containerd --version | grep -oE '[0-9]+[.][0-9]+[.][0-9]+' | head -n 1`;

/**
 * Moves the host's containerd configuration aside and starts containerd with Slipway's. Idempotent. Passes the cgroup driver to the kubelet
 * as a flag, because containerd before 2.0 cannot report it. On a host that is itself a container, disables AppArmor and restricts OOM
 * scores, because the host lacks the privileges for them.
 */
export const configureContainerd = `if ${containerdVersion} | grep -qE ${quote(tooOldContainerd.source)}; then
  echo "containerd $(${containerdVersion}) is too old: install 1.6 or newer" >&2
  exit 1
fi
driver=cgroupfs systemd=false
if [ "$(stat -f -c %T /sys/fs/cgroup)" = cgroup2fs ]; then driver=systemd systemd=true; fi
mkdir -p /etc/containerd /etc/systemd/system/kubelet.service.d
printf '[Service]\\nEnvironment="KUBELET_HOST_ARGS=--cgroup-driver=%s"\\n' "$driver" >/etc/systemd/system/kubelet.service.d/20-host.conf
contained=false
if systemd-detect-virt --quiet --container; then contained=true; fi
wanted=$(sed -E -e '/^ *#/d' -e "s/(SystemdCgroup) = .*/\\1 = $systemd/" -e "s/(disable_apparmor|restrict_oom_score_adj) = .*/\\1 = $contained/" ${configTemplate})
if [ ! -e ${appliedConfig} ]; then
  [ ! -e ${config} ] || [ -e ${ownersConfig} ] || mv ${config} ${ownersConfig}
  touch ${appliedConfig}
fi
if [ "$wanted" != "$(cat ${appliedConfig})" ]; then
  printf '%s\\n' "$wanted" >${config}
  systemctl daemon-reload
  systemctl restart containerd
  cp ${config} ${appliedConfig}
fi
systemctl start containerd`;

/** Restores the host's own containerd configuration. Changes nothing if Slipway has not replaced it. */
export const restoreContainerd = `if [ -e ${appliedConfig} ] || [ -e ${ownersConfig} ]; then
  rm -f ${config} ${appliedConfig}
  [ ! -e ${ownersConfig} ] || mv ${ownersConfig} ${config}
  systemctl try-restart containerd
fi`;

const ctr = 'ctr --namespace k8s.io';
/** Folder with the index of the images that Slipway has installed: their names and digests, without content. */
const imageIndex = '/usr/lib/slipway/images';
const imageNames = `$(grep -oE '"io.containerd.image.name": *"[^"]+' ${imageIndex}/index.json | sed 's/.*"//')`;
const imageDigests = `$(grep -soE 'sha256:[0-9a-f]{64}' ${imageIndex}/index.json)`;

/** Program that registers the installed images again if the kubelet has deleted one. */
export const restoreImages = '/usr/lib/slipway/restore-images';
export const restoreImagesTimer = 'slipway-images.timer';

const restoreImagesFiles: Readonly<Record<string, string>> = {
  [restoreImages]: `#!/bin/sh
set -eu
present=$(${ctr} images list --quiet)
for name in ${imageNames}; do
  echo "$present" | grep -qxF "$name" && continue
  tar -C ${imageIndex} -cf - oci-layout index.json | ${ctr} images import --no-unpack - >/dev/null
  break
done
`,
  '/etc/systemd/system/slipway-images.service': `[Unit]
Description=Restores Kubernetes' own images after the kubelet has deleted them (Slipway)
After=containerd.service

[Service]
Type=oneshot
TimeoutStartSec=2min
LogLevelMax=notice
SyslogLevel=warning
ExecStart=${restoreImages}
`,
  [`/etc/systemd/system/${restoreImagesTimer}`]: `[Timer]
OnActiveSec=10s
OnUnitInactiveSec=1min
AccuracySec=5s

[Install]
WantedBy=timers.target
`,
};

/**
 * Imports Kubernetes' images and protects them, instead of the previous version's, from deletion. A kubelet with a full disk deletes unused
 * images, even the sandbox image, and the host may have no registry access. Debian 12's containerd cannot pin images, so the script marks
 * their content as a garbage collection root, and a timer restores their names.
 */
export function importImages(archive: string): string {
  return `${ctr} images import --no-unpack ${archive} >/dev/null
for digest in ${imageDigests}; do ${ctr} content label "$digest" containerd.io/gc.root= >/dev/null 2>&1 || true; done
mkdir -p ${imageIndex}
tar -C ${imageIndex} -xmf ${archive} oci-layout index.json
for digest in ${imageDigests}; do ${ctr} content label "$digest" containerd.io/gc.root=slipway >/dev/null; done
${Object.entries(restoreImagesFiles)
  .map(([path, content]) => `printf '%s' ${quote(content)} >${path}`)
  .join('\n')}
chmod 0755 ${restoreImages}`;
}
