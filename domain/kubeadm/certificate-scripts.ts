import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { Machine } from '../state/machine.ts';
import { certificateSettings } from './cluster-configuration.ts';
import { criSocket } from './node-registration.ts';
import { makePrivate, privatePaths } from './private-files.ts';
import { quote } from './quote.ts';
import { renderDocuments } from './render-documents.ts';
import { removeEmptySuperAdmin, stopKubeVip } from './kube-vip.ts';
import { kubeadmOptions } from './kubeadm-options.ts';
import { waitForApiServer } from './wait-for-api-server.ts';
import { handOverAddress } from './virtual-address.ts';

/** Certificates that kubeadm issues for a control plane: paths below its certificate folder, without file extension. */
export const issuedCertificates = [
  'apiserver',
  'apiserver-kubelet-client',
  'apiserver-etcd-client',
  'front-proxy-client',
  'etcd/server',
  'etcd/peer',
  'etcd/healthcheck-client',
];
/** Kubeconfigs in /etc/kubernetes into which kubeadm embeds a client certificate. */
export const issuedKubeconfigs = ['admin', 'controller-manager', 'scheduler'];

export type CertificateOwner = 'control-plane' | 'kubelet';

/** Shell function that prints a kubeconfig's client certificate. It filters a file that the kubeconfig names, which may also hold the key. */
const printClientCertificate = `client() {
  sed -n 's/^ *client-certificate-data: *//p' "$1" | base64 -d
  sed -n 's/^ *client-certificate: *//p' "$1" | xargs -r sed -n '/-BEGIN CERTIFICATE-/,/-END CERTIFICATE-/p'
}`;

/** Scripts that print certificates as PEM. A missing file is left out, because people delete admin.conf. */
export const printCertificatesScripts: Readonly<Record<CertificateOwner, string>> = {
  'control-plane': `${printClientCertificate}
cat ${issuedCertificates.map((name) => `/etc/kubernetes/pki/${name}.crt`).join(' ')}
for name in ${issuedKubeconfigs.join(' ')}; do client "/etc/kubernetes/$name.conf"; done`,
  kubelet: `${printClientCertificate}\nclient /etc/kubernetes/kubelet.conf`,
};

/** `etcd` renews only etcd's certificates. `kubernetes` renews all, and restarts the components that use them. */
export type Renewal = { readonly part: 'etcd' | 'kubernetes'; readonly desired: DesiredCluster; readonly machine: Machine };

/** Returns as much of kubeadm's configuration as issuing a certificate needs. `more` has further fields of its ClusterConfiguration. */
export function renderCertificateConfig(desired: DesiredCluster, machine: Machine, more: object = {}): string {
  return renderDocuments([
    {
      apiVersion: 'kubeadm.k8s.io/v1beta4',
      kind: 'InitConfiguration',
      localAPIEndpoint: { advertiseAddress: machine.address },
      nodeRegistration: { name: machine.name, criSocket },
    },
    {
      apiVersion: 'kubeadm.k8s.io/v1beta4',
      kind: 'ClusterConfiguration',
      kubernetesVersion: machine.version,
      ...certificateSettings(desired),
      ...more,
    },
  ]);
}

/** Returns the script that renews a control plane's certificates. It needs no API server, so it also works after they have expired. */
export function renewalScript({ part, desired, machine }: Renewal): string {
  // Without a file kubeadm asks the API server for the validity period, and falls back to a year if that is down.
  const config = renderCertificateConfig(desired, machine);
  // etcd needs no restart, because it reads its certificates for each new connection. A renewal therefore never risks the quorum.
  const names = part === 'etcd' ? ['etcd-server', 'etcd-peer', 'etcd-healthcheck-client'] : ['all'];
  return [
    'set -eu',
    // Waits for the renewal of an earlier step that was terminated, because two at once could pair a key with the wrong certificate.
    'exec 9</etc/kubernetes/pki; flock 9',
    'config=$(mktemp)',
    `trap 'rm -f "$config"' EXIT`,
    `printf '%s' ${quote(config)} >"$config"`,
    removeEmptySuperAdmin,
    ...names.map((name) => `kubeadm certs renew ${name} --config "$config"`),
    ...makePrivate(privatePaths(desired)),
    ...(part === 'etcd'
      ? []
      : [restartComponents, waitForApiServer(machine, kubeadmOptions(desired, machine, 'join'), 'ready'), waitForControllers]),
    '',
  ].join('\n');
}

/**
 * Shell function that lists a component's processes. The kernel keeps 15 characters of their names. Processes outside of the host's network
 * are left out, because a Pod may run a control plane of its own.
 */
export const findProcesses = `processes() { pgrep --ns 1 --nslist net -x "$1"; }`;
const components = 'kube-apiserver|kube-controller|kube-scheduler';

/**
 * Ends the components, which the kubelet then starts again. Running requests get three seconds. The kubelet is restarted too, because it
 * would wait up to five minutes to start a component that has kept failing with its expired certificate. kube-vip is among them,
 * because it reads admin.conf only when it starts.
 */
const restartComponents = `${findProcesses}
${handOverAddress}
${stopKubeVip}
echo "[slipway] Restarting the API server, the controller manager and the scheduler"
old=$(processes '${components}' || true)
if [ -n "$old" ]; then kill -TERM $old || true; sleep 3; kill -KILL $old 2>/dev/null || true; fi
systemctl restart kubelet`;

const waitForControllers = `until processes kube-controller >/dev/null && processes kube-scheduler >/dev/null; do
  if [ "$(date +%s)" -ge "$deadline" ]; then echo "The controller manager or the scheduler has not started again" >&2; exit 1; fi
  sleep 0.2
done`;
