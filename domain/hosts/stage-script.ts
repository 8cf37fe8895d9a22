import { networkPoliciesImage, upstreamPoliciesImage } from '../../api/versions.mjs';
import { stagedFolder, stagedInstallPath, stagedKubeadmPath, nextKubeadmPath } from '../kubeadm/paths.ts';
import { quote } from '../kubeadm/quote.ts';
import { installScript, unpackScript } from './install-script.ts';
import { hostFolder, softwarePath } from './machine-scripts.ts';
import { importArchive } from './containerd-scripts.ts';

/** Scripts that copy the next Kubernetes version's software to a host while the current version keeps running. */

const archive = `${stagedFolder}/software.tgz`;
/** File with the ID of the staged software. It exists only if the archive is complete. */
const idPath = `${stagedFolder}/id`;

/** Prints the ID of the software staged for an upgrade, and whether Slipway installed the host's current Kubernetes software. */
export const lookForStagedScript = `echo "staged=$(cat ${idPath} 2>/dev/null)"
if [ -e ${softwarePath} ] || [ -e ${idPath} ]; then echo installed; fi`;

/** Keeps the archive of the next Kubernetes version for the upgrade, and extracts its kubeadm. */
export function stageScript({ id, archive: from }: { readonly id: string; readonly archive: string }): string {
  // flock waits for a running upgrade script, which needs the folder that this script replaces.
  return `set -eu
[ ! -d ${stagedFolder} ] || flock ${stagedFolder} true
rm -rf ${stagedFolder} ${nextKubeadmPath}
mkdir -p /opt/slipway
install -d -m 0700 ${stagedFolder}
ln ${from} ${archive}
tar --extract --file=${archive} --to-stdout --occurrence usr/bin/kubeadm >${nextKubeadmPath}
chmod 0700 ${nextKubeadmPath}
ln -s ${nextKubeadmPath} ${stagedKubeadmPath}
printf '%s' ${quote(`${unpackScript({ id, archive })}${installScript()}`)} >${stagedInstallPath}
printf '%s' '${id}' >${idPath}
`;
}

/** Imports the images in an archive of software. */
export function importImagesOf(file: string): string {
  return `tar --extract --file=${file} --to-stdout ${hostFolder.slice(1)}/images.tar | ${importArchive('-')}`;
}

/** Imports Slipway's kube-network-policies, also under upstream's name, which the cluster's other Nodes may run. */
export function replacePoliciesScript(file: string): string {
  return `set -eu
${importImagesOf(file)}
ctr --namespace k8s.io images tag --force ${networkPoliciesImage} ${upstreamPoliciesImage} >/dev/null`;
}

/** Imports the next Kubernetes version's images. Runs at each upgrade attempt, because a kubelet with a full disk deletes unused images. */
export const importStagedScript = importImagesOf(archive);
