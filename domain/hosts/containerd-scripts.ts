import { quote } from '../kubeadm/quote.ts';
import { hostFolder } from './machine-scripts.ts';
import { extendPath, findUsr } from './system/read-only-usr.ts';

const config = '/etc/containerd/config.toml';
const unit = '/etc/systemd/system/containerd.service';
const setAside = (path: string): string => `${path}.before-slipway`;
/** Folder with containerd, ctr and runc from the software file. */
export const runtimeFolder = '/opt/slipway/bin';
/** Path of the machine image's containerd configuration, from which Slipway derives the configuration for a host. */
const configTemplate = '"$usr/lib/slipway/containerd.toml"';
/**
 * Marker file that exists while Slipway's containerd configuration replaces the host's own. Once containerd has started with Slipway's
 * configuration, the file contains a copy of what Slipway has written.
 */
const appliedConfig = `${hostFolder}/containerd.toml`;

/** It needs no [Install] section, because the kubelet's unit wants it. */
const unitText = `[Unit]
Description=containerd (Slipway)
After=network.target local-fs.target dbus.service

[Service]
Type=notify
Environment=PATH=${runtimeFolder}:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
ExecStart=${runtimeFolder}/containerd
Restart=always
RestartSec=1
# Containers outlive containerd, and their cgroups are its own to manage.
KillMode=process
Delegate=yes
TasksMax=infinity
LimitNPROC=infinity
# Pods inherit this. systemd's default of 1024 is too low for many programs.
LimitNOFILE=1048576
OOMScoreAdjust=-999`;
const hasOwnUnit = `grep -qsF 'ExecStart=${runtimeFolder}/' ${unit}`;

/**
 * Moves the host's unit and configuration of containerd aside, and starts Slipway's containerd. Idempotent. Passes the cgroup driver to the
 * kubelet as a flag, because older kubelets do not ask containerd for it. On a host that is itself a container, disables AppArmor and restricts OOM
 * scores, because the host lacks the privileges for them. A configuration that the owner has changed since stays, except for
 * Slipway's sandbox image.
 */
export const configureContainerd = `${findUsr}
driver=cgroupfs systemd=false
if [ "$(stat -f -c %T /sys/fs/cgroup)" = cgroup2fs ]; then driver=systemd systemd=true; fi
mkdir -p /etc/containerd /etc/systemd/system/kubelet.service.d
printf '[Service]\\nEnvironment="KUBELET_HOST_ARGS=--cgroup-driver=%s"\\n' "$driver" >/etc/systemd/system/kubelet.service.d/20-host.conf
contained=false
if systemd-detect-virt --quiet --container; then contained=true; fi
wanted=$(sed -E -e '/^ *#/d' -e "s/(SystemdCgroup) = .*/\\1 = $systemd/" -e "s/(disable_apparmor|restrict_oom_score_adj) = .*/\\1 = $contained/" ${configTemplate})
if [ ! -e ${appliedConfig} ]; then
  [ ! -e ${config} ] || [ -e ${setAside(config)} ] || mv ${config} ${setAside(config)}
  touch ${appliedConfig}
fi
[ ! -e ${unit} ] || ${hasOwnUnit} || mv ${unit} ${setAside(unit)}
# The path of a program that an upgrade has replaced ends with "(deleted)".
running=$(readlink "/proc/$(systemctl show --property=MainPID --value containerd)/exe" || true)
if [ "$wanted" != "$(cat ${appliedConfig})" ] || [ "$running" != ${runtimeFolder}/containerd ]; then
  printf '%s\\n' ${quote(unitText)} >${unit}
  if $contained; then sed -i -E '/^(Limit|OOMScoreAdjust)/d' ${unit}; fi
  chmod 0644 ${unit}
  if [ -s ${appliedConfig} ] && [ -s ${config} ] && ! cmp -s ${config} ${appliedConfig} && [ "$wanted" != "$(cat ${config})" ]; then
    pause() { grep -oE '[^"]+/pause:[^"]+'; }
    sed -i "s|$(pause <${appliedConfig})|$(echo "$wanted" | pause)|" ${config}
  else printf '%s\\n' "$wanted" >${config}; fi
  systemctl daemon-reload
  systemctl restart containerd
  printf '%s\\n' "$wanted" >${appliedConfig}
fi`;

/**
 * Restores the host's own unit and configuration of containerd, and restarts the host's containerd if it has one. Changes nothing if Slipway
 * has not replaced them.
 */
export const restoreContainerd = `if [ -e ${appliedConfig} ] || [ -e ${setAside(config)} ]; then
  rm -f ${config} ${appliedConfig}
  ! ${hasOwnUnit} || rm ${unit}
  for file in ${config} ${unit}; do [ ! -e "${setAside('$file')}" ] || mv "${setAside('$file')}" "$file"; done
  systemctl daemon-reload
  if [ "$(systemctl show --property=LoadState --value containerd)" = loaded ]; then systemctl try-restart containerd
  else systemctl stop containerd; fi
fi`;

const ctr = 'ctr --namespace k8s.io';
/**
 * Imports the images of a tar, and leaves unpacking to the first Pod that needs one. Upstream's index lists architectures whose content a
 * host lacks. Only a local import skips those, which ctr 1 makes by default; it also takes a third of the processor time.
 */
export const importArchive = (archive: string): string =>
  `{
  case $(ctr --version </dev/null) in *' 1.'* | *' v1.'*) mode= ;; *) mode=--local ;; esac
  ${ctr} images import \${mode:+"$mode"} --no-unpack --platform "linux/$(uname -m)" ${archive} >/dev/null
}`;
/** Folder with the index of the images that Slipway has installed: their names and digests, without content. */
const imageIndex = '"$usr/lib/slipway/images"';
const imageNames = `$(grep -oE '"io.containerd.image.name": *"[^"]+' ${imageIndex}/index.json | sed 's/.*"//')`;
const imageDigests = `$(grep -soE 'sha256:[0-9a-f]{64}' ${imageIndex}/index.json)`;

/** Program that registers the installed images again if the kubelet has deleted one. A script must run `findUsr` before it. */
export const restoreImages = '"$usr/lib/slipway/restore-images"';
export const restoreImagesUnit = '/etc/systemd/system/slipway-images.service';
export const restoreImagesTimer = 'slipway-images.timer';

const restoreImagesFiles: Readonly<Record<string, string>> = {
  [restoreImages]: `#!/bin/sh
set -eu
${findUsr}
${extendPath}
present=$(${ctr} images list --quiet)
for name in ${imageNames}; do
  echo "$present" | grep -qxF "$name" && continue
  tar -C ${imageIndex} -cf - oci-layout index.json | ${importArchive('-')}
  break
done
`,
  [restoreImagesUnit]: `[Unit]
Description=Restores Kubernetes' own images after the kubelet has deleted them (Slipway)
After=containerd.service

[Service]
Type=oneshot
TimeoutStartSec=2min
LogLevelMax=notice
SyslogLevel=warning
ExecStart=/usr/lib/slipway/restore-images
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
 * images, even the sandbox image, and the host may have no registry access. The host's own ctr may be too old to pin images, so the script marks
 * their content as a garbage collection root, and a timer restores their names.
 */
export function importImages(archive: string): string {
  return `${findUsr}
(PATH=${runtimeFolder}:$PATH; ${importArchive(archive)})
for digest in ${imageDigests}; do ${ctr} content label "$digest" containerd.io/gc.root= >/dev/null 2>&1 || true; done
mkdir -p ${imageIndex}
tar -C ${imageIndex} -xmf ${archive} oci-layout index.json
for digest in ${imageDigests}; do ${ctr} content label "$digest" containerd.io/gc.root=slipway >/dev/null; done
${Object.entries(restoreImagesFiles)
  .map(([path, content]) => `printf '%s' ${quote(content)} >${path}`)
  .join('\n')}
chmod 0755 ${restoreImages}`;
}
