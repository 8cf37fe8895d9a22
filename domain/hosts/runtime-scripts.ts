import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { changeOrRestore, settingsPaths } from '../kubeadm/settings-script.ts';
import { staticPods } from '../rollout/template-parts.ts';
import type { Machine } from '../state/machine.ts';
import { runtimeFolder } from './containerd-scripts.ts';
import { hostFolder, softwarePath } from './machine-scripts.ts';
import { quote } from '../kubeadm/quote.ts';
import { RUNTIME_PARTS } from '../../api/runtime.ts';

/** Scripts that give a host another runc, containerd or CNI plugins than came with its Kubernetes. */

/** Has the software files of the releases that the manifest names, so that an upgrade can unpack them again, and their IDs. */
export const keptRuntime = `${hostFolder}/runtime`;
const staged = `${hostFolder}/runtime-new`;
const keptId = `${keptRuntime}/id`;

/** Prints the IDs of the kept files and their parts, and whether the host runs Slipway's containerd. */
export const lookForRuntimeScript = `echo "runtime=$(cat ${keptId} 2>/dev/null)"
ls ${keptRuntime} 2>/dev/null
if [ -e ${softwarePath} ] && [ -x ${runtimeFolder}/containerd ]; then echo installed; fi`;

export function beginStagingScript(id: string): string {
  return `set -eu
mkdir -p ${settingsPaths.staged}; flock ${settingsPaths.staged}/.. true
rm -rf ${staged}; mkdir -p ${staged}/named ${staged}/default
printf '%s' ${quote(id)} >${staged}/named/id`;
}

/** Keeps a part's archive, whose compression tar finds out itself. Slipway's default release is unpacked but not kept. */
export function stageRuntimeScript(part: string, which: 'named' | 'default', archive: string): string {
  return `ln -f ${archive} ${staged}/${which}/${part}.tgz`;
}

const forEach = (folder: string, command: string): string => `for file in ${folder}/*.tgz; do [ ! -e "$file" ] || ${command}; done`;
const unpack = 'tar --extract --file="$file" --directory=/ --no-same-owner --unlink-first';

export const unpackKeptRuntime = forEach(keptRuntime, unpack);

const unpackStaged = `rm -f ${keptId}
${forEach(`${staged}/*`, unpack)}
! command -v restorecon >/dev/null || restorecon -R /opt/slipway
rm -rf ${keptRuntime}; mv ${staged}/named ${keptRuntime}; rm -rf ${staged}`;

/** Puts the staged runtime in place on a host that runs no Pods yet. */
export const installRuntimeScript = `set -eu\n${unpackStaged}`;

const ctr = `${runtimeFolder}/ctr`;
const trial = '/opt/slipway/trial';

/** The container runs ctr, which is linked statically, so that it needs no image. */
const tryRuntime = `began=$(date +%s)
timeout 90 systemctl restart containerd 2>/dev/null || {
  printf 'containerd does not start: ' >&2
  journalctl --identifier=containerd --identifier='(containerd)' --output=cat --no-pager --since="@$began" | grep -v level=info | tail -n 3 >&2
  exit 1
}
said=$(${runtimeFolder}/runc --version 2>&1) || { echo "runc does not start: $said" >&2; exit 1; }
rm -rf ${trial}; mkdir ${trial}; ln ${ctr} ${trial}/
printf '[slipway] Starting a container\\n'
said=$(timeout 60 ${ctr} --namespace slipway run --rm --null-io --rootfs ${trial} "trial-$began" /ctr --version 2>&1) ||
  { echo "a container does not start: $said" >&2; exit 1; }
rm -rf ${trial}
said=$(echo '{"cniVersion":"1.0.0"}' | CNI_COMMAND=VERSION /opt/slipway/cni/bridge 2>&1) ||
  { echo "the CNI plugins do not start: $said" >&2; exit 1; }`;

/** Ends the containers that the drain has left, so that the kubelet starts them with the new shim and runc. */
const endContainers = `for signal in TERM KILL; do
  ${ctr} --namespace k8s.io tasks list --quiet | xargs -r -n 1 ${ctr} --namespace k8s.io tasks kill --signal "SIG$signal" 2>/dev/null || true
  for _ in $(seq 30); do [ -z "$(${ctr} --namespace k8s.io tasks list --quiet)" ] || sleep 1; done
done`;

/** Returns the script that switches a drained Machine to the staged runtime, or back if that does not work. */
export function switchRuntimeScript(on: { readonly desired: DesiredCluster; readonly machine: Machine }): string {
  const isControlPlane = on.machine.role === 'control-plane';
  return changeOrRestore(on, {
    restarted: [...(isControlPlane ? staticPods : []), 'kubelet'],
    touched: [keptId, ...Object.values(RUNTIME_PARTS).map((name) => `${keptRuntime}/${name}.tgz`)],
    findTouched: `${forEach(`${staged}/*`, 'tar --list --file="$file"')} | sed 's,^,/,'`,
    handsOver: isControlPlane,
    files: [unpackStaged, tryRuntime],
    whileDown: [endContainers],
    afterPutBack: [`rm -rf ${trial}; systemctl reset-failed containerd; systemctl restart containerd`],
    afterwards: [],
  });
}
