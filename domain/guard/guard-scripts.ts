import type { Witness } from '../fencing/witnesses.ts';
import { quote } from '../kubeadm/quote.ts';
import { canonicalHash } from '../rollout/canonical-hash.ts';
import { endSelfFencing, guardFolder, type GuardUnit, guardUnits, unitFolder } from '../hosts/guard-files.ts';
import { guardLibrary } from './guard-library.ts';
import { hostFolder } from '../hosts/machine-scripts.ts';
import { selfFenceScripts, selfFenceUnits } from './self-fence-scripts.ts';
import { shutdownScripts, shutdownUnits } from './shutdown-scripts.ts';
import { writeLines } from '../hosts/system/linux.ts';

const { shutdown, uncordon, fence, stopPods, witness } = guardUnits;

const write = (folder: string, files: Readonly<Record<string, string>>): readonly string[] =>
  Object.entries(files).map(([name, text]) => writeLines(`${folder}/${name}`, [text]));

/**
 * Installs the scripts and units with which a host ends its Pods. Restarts nothing if it has them already.
 * @param witnesses undefined if the cluster's hosts do not fence themselves
 */
export function guardHostScript(node: string, witnesses: readonly Witness[] | undefined): string {
  const install = [
    ...write(guardFolder, { library: guardLibrary(node), ...shutdownScripts, ...selfFenceScripts }),
    ...write(unitFolder, { ...shutdownUnits, ...selfFenceUnits(node) } satisfies Record<GuardUnit, string>),
    `systemctl enable --quiet ${shutdown} ${uncordon}`,
    witnesses === undefined ? endSelfFencing : `systemctl enable --quiet ${fence} ${stopPods} ${witness}`,
    'systemctl daemon-reload',
    `systemctl start --no-block ${shutdown}`,
    ...(witnesses === undefined ? [] : [`systemctl start ${witness}`, `systemctl restart ${fence}`]),
  ].join('\n');
  const [installed, wanted] = [canonicalHash(install), (witnesses ?? []).map(({ name, address }) => `${name}@${address}`).join(' ')];
  return `# shellcheck disable=SC1003,SC2016
set -eu
umask 022
mkdir -p ${hostFolder}
# A host that has just been cleaned must stay clean.
exec 9>${hostFolder}/clean.lock
flock -w 20 9
[ -e /etc/kubernetes/kubelet.conf ] || { echo 'it is no Node at the moment' >&2; exit 1; }
mkdir -p ${guardFolder}
cd ${guardFolder}
touch orders
echo ${quote(wanted)} >witnesses.new; sync witnesses.new; mv witnesses.new witnesses
[ "$(cat installed 2>/dev/null)" != ${installed} ] || exit 0
${install}
sync --file-system . ${unitFolder}
echo ${installed} >installed`;
}
