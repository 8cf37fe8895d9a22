import { stagedFolder, stagedInstallPath, stagedKubeadmPath, nextKubeadmPath } from '../kubeadm/paths.ts';
import { quote } from '../kubeadm/quote.ts';
import { installScript, unpackScript } from './install-script.ts';
import { hostFolder, softwarePath } from './machine-scripts.ts';

/** Scripts that copy the next Kubernetes version's software to a host while the current version keeps running. */

const archive = `${stagedFolder}/software.tgz`;
/** File with the ID of the staged software. It exists only if the archive is complete. */
const idPath = `${stagedFolder}/id`;

/** Prints the ID of the software staged for an upgrade, and whether Slipway installed the host's current Kubernetes software. */
export const lookForStagedScript = `echo "staged=$(cat ${idPath} 2>/dev/null)"
if [ -e ${softwarePath} ] || [ -e ${idPath} ]; then echo installed; fi`;

/** Stores the software archive of the next Kubernetes version on the host, from standard input, and extracts its kubeadm. */
export function receiveStagedScript({ id }: { readonly id: string }): string {
  // --occurrence stops tar after kubeadm. On a slow host, reading the whole archive would exceed the transfer's timeout for silence.
  // flock waits for a running upgrade script, which needs the folder that this script replaces.
  return `set -eu
[ ! -d ${stagedFolder} ] || flock ${stagedFolder} true
rm -rf ${stagedFolder} ${nextKubeadmPath}
mkdir -p /opt/slipway
install -d -m 0700 ${stagedFolder}
cat >${archive}
tar --extract --gzip --file=${archive} --to-stdout --occurrence usr/bin/kubeadm >${nextKubeadmPath}
chmod 0700 ${nextKubeadmPath}
ln -s ${nextKubeadmPath} ${stagedKubeadmPath}
printf '%s' ${quote(`set -eu\n{\n${unpackScript({ id })}} <${archive}\n${installScript()}`)} >${stagedInstallPath}
printf '%s' '${id}' >${idPath}
`;
}

/** Imports the images in a software file, or with "-" in the one on standard input. */
export function importImagesOf(file: string): string {
  return `tar --extract --gzip --file=${file} --to-stdout ${hostFolder.slice(1)}/images.tar |
  ctr --namespace k8s.io images import --no-unpack - >/dev/null`;
}

/** Imports the next Kubernetes version's images. Runs at each upgrade attempt, because a kubelet with a full disk deletes unused images. */
export const importStagedScript = importImagesOf(archive);
