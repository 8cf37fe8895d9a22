import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { KeyName } from '../../api/rotate-keys.ts';
import type { KeyPhase } from '../state/key-rotation.ts';
import type { Machine } from '../state/machine.ts';
import type { StaticPod } from '../rollout/template-parts.ts';
import { issuedCertificates, issuedKubeconfigs, renderCertificateConfig } from './certificate-scripts.ts';
import { removeEmptySuperAdmin, stopKubeVip } from './kube-vip.ts';
import { kubeadmOptions } from './kubeadm-options.ts';
import { clusterKeyPath } from './paths.ts';
import { changeOrRestore, putStaged } from './settings-script.ts';
import { quote } from './quote.ts';

/** Scripts that bring one Machine through one phase of a rotation of keys (ADR 55). */

const pki = '/etc/kubernetes/pki';
/** Names the last phase that the Machine has finished. It lies where `kubeadm reset` deletes it. */
export const markPath = `${pki}/slipway-keys`;
export const readKeyMarkScript = `cat ${markPath} 2>/dev/null || true`;

/** Files that the activity stages, besides those of the authorities. The script moves them to their places. */
export const stagedKeys = { crossCertificate: '/cross.crt', kubeletClient: '/kubelet-client.pem' } as const;

/** Files of each key below kubeadm's certificate folder. The second is secret. */
export const keyFiles = {
  ca: [`${pki}/ca.crt`, `${pki}/ca.key`],
  etcdCa: [`${pki}/etcd/ca.crt`, `${pki}/etcd/ca.key`],
  frontProxyCa: [`${pki}/front-proxy-ca.crt`, `${pki}/front-proxy-ca.key`],
  serviceAccount: [`${pki}/sa.pub`, `${pki}/sa.key`],
} as const;

export type KeyChange = {
  readonly desired: DesiredCluster;
  readonly machine: Machine;
  readonly phase: KeyPhase;
  readonly names: readonly KeyName[];
  /** Paths of the staged files of authorities and keys. */
  readonly written: readonly string[];
  /** Lines of authorized_keys. */
  readonly ssh: { readonly user: string; readonly trusted: readonly string[]; readonly retired: readonly string[] };
  readonly mark: string;
};

/** Returns the programs that must restart. etcd reads its own certificates for each connection, but its authorities only once. */
export function restartedForKeys({
  machine,
  phase,
  names,
}: Pick<KeyChange, 'machine' | 'phase' | 'names'>): readonly (StaticPod | 'kubelet')[] {
  // Restarting the kubelet makes it request new service-account tokens for all its Pods.
  if (phase === 'renew') return names.includes('ca') || names.includes('serviceAccount') ? ['kubelet'] : [];
  if (machine.role === 'worker') return names.includes('ca') ? ['kubelet'] : [];
  if (names.every((name) => name === 'ssh')) return [];
  return [
    ...(names.includes('etcdCa') && phase !== 'use' ? (['etcd'] as const) : []),
    'kube-apiserver',
    'kube-controller-manager',
    'kube-scheduler',
    'kubelet',
  ];
}

const kubeconfigs = [...issuedKubeconfigs, 'super-admin', 'kubelet'].map((name) => `/etc/kubernetes/${name}.conf`);
const controllerManager = '/etc/kubernetes/manifests/kube-controller-manager.yaml';

/** The controller manager refuses to sign with a file that has two authorities, so it then gets a copy of the first. */
export const chooseSigner = `signer=ca.crt
if [ "$(grep -c 'END CERTIFICATE' ${pki}/ca.crt)" -gt 1 ]; then signer=ca-signing.crt; sed '/END CERTIFICATE/q' ${pki}/ca.crt >${pki}/$signer; fi
if grep -qs "cluster-signing-cert-file=${pki}/ca" ${controllerManager} && ! grep -q "signing-cert-file=${pki}/$signer" ${controllerManager}; then
  sed -i "s|\\(cluster-signing-cert-file=${pki}/\\).*|\\1$signer|" ${controllerManager}
fi`;

/** kubeadm writes only the first authority into a kubeconfig. */
const trustInKubeconfigs = `for file in ${kubeconfigs.join(' ')}; do
  [ ! -s "$file" ] || sed -i "s|\\(certificate-authority-data:\\).*|\\1 $(base64 -w 0 ${pki}/ca.crt)|" "$file"
done`;

/** The old authority vouches for the new one until the last phase, so that clients which know only the old one keep working. */
const chainServingCertificate = `sed '/END CERTIFICATE/q' ${pki}/apiserver.crt >chain
[ ! -e new${stagedKeys.crossCertificate} ] || cat new${stagedKeys.crossCertificate} >>chain
cat chain >${pki}/apiserver.crt`;

export function keyScript(change: KeyChange): string {
  const { desired, machine, phase, names, written, mark } = change;
  const restarted = restartedForKeys(change);
  const isOfControlPlane = restarted.includes('kube-apiserver');
  const reissues = isOfControlPlane && phase === 'use' && names.some((name) => name !== 'ssh' && name !== 'serviceAccount');
  const issued = issuedCertificates.flatMap((name) => [`${pki}/${name}.crt`, `${pki}/${name}.key`]);
  return changeOrRestore(change, {
    mayVoidTokens: true,
    restarted,
    touched: [...written, ...kubeconfigs, ...(isOfControlPlane ? [...issued, controllerManager, `${pki}/ca-signing.crt`] : [])],
    handsOver: isOfControlPlane,
    files: [
      ...written.map(putStaged),
      ...(reissues
        ? [
            `printf '%s' ${quote(renderCertificateConfig(desired, machine))} >renew.yaml`,
            removeEmptySuperAdmin,
            'kubeadm certs renew all --config renew.yaml',
          ]
        : []),
      ...(restarted.length > 0 ? [trustInKubeconfigs] : []),
      ...(isOfControlPlane ? [chooseSigner, chainServingCertificate, stopKubeVip] : []),
      ...(phase === 'renew' && names.includes('ca') ? renewKubelet(change) : []),
    ],
    afterwards: [
      ...(restarted.length > 0 ? ['systemctl try-restart node-problem-detector 2>/dev/null || true'] : []),
      ...(names.includes('ssh') ? authorize(change) : []),
      // The mark must not outlive the files in a power failure.
      `sync -f ${pki}; echo ${quote(mark)} >${markPath}`,
    ],
  });
}

/** The kubelet insists on a symbolic link. It goes on renewing this certificate by itself, and requests a serving certificate that it lacks. */
function renewKubelet({ desired, machine }: KeyChange): readonly string[] {
  const { kubeletCertificates = '/var/lib/kubelet/pki' } = kubeadmOptions(desired, machine, 'join');
  return [
    `folder=${quote(kubeletCertificates)}; pem=$folder/kubelet-client-$(date +%Y-%m-%d-%H-%M-%S).pem`,
    `put new${stagedKeys.kubeletClient} "$pem"; sync "$pem"; ln -sfn "$pem" "$folder/kubelet-client-current.pem"`,
    `sed -i -E "s#(client-(certificate|key))-data:.*#\\1: $folder/kubelet-client-current.pem#" /etc/kubernetes/kubelet.conf`,
    ...(desired.controlPlane.safeguards?.kubeletServingCertificates === true ? ['rm -f "$folder/kubelet-server-current.pem"'] : []),
  ];
}

/** Adds the `trusted` keys to authorized_keys before it removes the `retired` ones, so that a failure cannot lock Slipway out. */
function authorize({ ssh: { user, trusted, retired } }: KeyChange): readonly string[] {
  return [
    `keys=$(getent passwd ${quote(user)} | cut -d: -f6)/.ssh/authorized_keys`,
    'exec 8<"${keys%/*}"; flock 8',
    '[ -z "$(tail -c 1 "$keys")" ] || echo >>"$keys"',
    ...trusted.map((line) => `grep -qxF ${quote(line)} "$keys" || echo ${quote(line)} >>"$keys"`),
    ...retired.map((line) => `sed -i --follow-symlinks ${quote(`\\|${line.split(' ')[1]}|d`)} "$keys"`),
    'sync "$keys"',
    `[ ! -e ${clusterKeyPath} ] || printf '%s\\n' ${trusted.map(quote).join(' ')} >${clusterKeyPath}`,
    'exec 8<&-',
  ];
}
