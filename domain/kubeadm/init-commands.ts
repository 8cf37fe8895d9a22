import type { Machine } from '../state/machine.ts';
import { initRuns } from './init-phases.ts';
import type { KubeadmOptions } from './kubeadm-options.ts';
import { kubeadmConfigPath } from './paths.ts';
import { quote } from './quote.ts';
import { waitForApiServer } from './wait-for-api-server.ts';
import { chooseSigner } from './key-scripts.ts';
import { publicClusterInfo } from './cluster-info.ts';

/**
 * Returns the commands for `kubeadm init`, split into three runs for speed. In a single run the controllers would start with the API server
 * and make its start 50 % slower, and kubeadm would configure the cluster only after all components are healthy.
 * @param flags for the run that includes the preflight checks
 * @param beforeWrites commands that run when the API server answers, before kubeadm writes to it
 */
export function initCommands(
  machine: Machine,
  options: KubeadmOptions,
  flags = '',
  beforeWrites: readonly string[] = [],
): readonly string[] {
  const { skipPhases, verbosity } = options;
  const run = (part: keyof typeof initRuns, more = ''): string => {
    const skip = [...new Set([...initRuns[part], ...skipPhases])].join(',');
    return `kubeadm init --config ${kubeadmConfigPath} --skip-phases=${skip} --skip-token-print --skip-certificate-key-print${verbosity === undefined ? '' : ` -v=${verbosity}`}${more}`;
  };
  return [
    run('start', flags),
    waitForApiServer(machine, options, 'answers'),
    ...beforeWrites,
    ...authorizeAdminConf(machine, options),
    run('configure'),
    hideClusterInfo(machine, options),
    chooseSigner,
    ...finalizeKubelet(options),
    ...registerEtcdPod(machine, options),
    ...(skipPhases.includes('wait-control-plane') ? [] : [run('check')]),
  ];
}

/**
 * Gives admin.conf its rights through the Machine's own API server, if the user has added static Pods. kube-vip needs these rights to bring
 * up the endpoint, and kubeadm v1.34.4 and others would grant them only through that endpoint.
 */
function authorizeAdminConf(machine: Machine, options: KubeadmOptions): readonly string[] {
  const [kubeconfig, name] = ['/etc/kubernetes/super-admin.conf', 'kubeadm:cluster-admins'];
  const kubectl = `kubectl --kubeconfig ${kubeconfig} --server https://${machine.address}:${options.apiServerPort} --request-timeout=10s`;
  return [
    `if [ -e ${kubeconfig} ] && [ -n "$(find /etc/kubernetes/manifests -mindepth 1 ! -name '.*' ! -name etcd.yaml ! -name kube-apiserver.yaml)" ]; then`,
    waitForApiServer(machine, options, 'ready'),
    `${kubectl} get clusterrolebinding ${name} >/dev/null 2>&1 ||`,
    `  ${kubectl} create clusterrolebinding ${name} --clusterrole=cluster-admin --group=${name}`,
    'fi',
  ];
}

/** Never fails, because the health watch deletes the binding too. */
function hideClusterInfo({ address }: Machine, { apiServerPort }: KubeadmOptions): string {
  const { namespace, name } = publicClusterInfo.metadata;
  const path = `/apis/${publicClusterInfo.apiVersion}/namespaces/${namespace}/rolebindings/${name}`;
  return `kubectl --kubeconfig /etc/kubernetes/admin.conf --server https://${address}:${apiServerPort} --request-timeout=10s delete --raw ${path} >/dev/null || true`;
}

/**
 * Points kubelet.conf at the client certificate that the kubelet rotates itself, in place of kubeadm's phase "kubelet-finalize". Takes
 * effect when the kubelet next starts.
 */
function finalizeKubelet({ skipPhases, kubeletCertificates = '/var/lib/kubelet/pki' }: KubeadmOptions): readonly string[] {
  if (skipPhases.some((phase) => phase.startsWith('kubelet-finalize'))) return [];
  const file = `${kubeletCertificates}/kubelet-client-current.pem`;
  return [
    `if [ -e ${quote(file)} ]; then`,
    `  sed -i -E ${quote(`s#(client-(certificate|key))-data:.*#\\1: ${file}#`)} /etc/kubernetes/kubelet.conf`,
    'fi',
  ];
}

/** kubectl with the credentials of the Machine's kubelet, which may read the Pods of its own Node. */
const kubectlAsKubelet = 'kubectl --kubeconfig /etc/kubernetes/kubelet.conf --namespace kube-system --request-timeout=10s';

/**
 * Restarts the kubelet if etcd's mirror Pod is missing from the API, because `kubeadm join` reads etcd's address from that Pod. A new API
 * server refuses the Pod until it has created its PriorityClasses, and the kubelet would retry only after 60 to 90 s.
 */
function registerEtcdPod(machine: Machine, options: KubeadmOptions): readonly string[] {
  return [
    `if ! ${kubectlAsKubelet} get pod ${quote(`etcd-${machine.name}`)} >/dev/null 2>&1; then`,
    waitForApiServer(machine, options, 'ready'),
    'systemctl restart kubelet',
    'fi',
  ];
}
