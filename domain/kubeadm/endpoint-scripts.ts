import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { type HostAndPort, describeAddress } from '../network/reach.ts';
import type { Machine } from '../state/machine.ts';
import { issueCertificates, scratchPki } from './issue-certificates.ts';
import { quote } from './quote.ts';
import { renderCertificateConfig } from './certificate-scripts.ts';

/** Scripts that move a Machine to another endpoint. They do nothing on a Machine where kubeadm has not run. */

export const printServingCertificateScript = '[ ! -e /etc/kubernetes/pki/apiserver.crt ] || cat /etc/kubernetes/pki/apiserver.crt';

/** Gives the API server a certificate with these names. */
export function certifyScript(
  { desired, machine }: { readonly desired: DesiredCluster; readonly machine: Machine },
  certSANs: readonly string[],
): string {
  const { serviceCIDR: serviceSubnet, serviceDomain: dnsDomain } = desired.network;
  const config = renderCertificateConfig(desired, machine, {
    certificatesDir: scratchPki,
    networking: { serviceSubnet, dnsDomain },
    apiServer: { certSANs },
  });
  return [
    'set -eu',
    // The script of a killed worker may still run.
    'exec 9</etc/kubernetes/pki; flock 9',
    `config=$(mktemp); trap 'rm -f "$config"' EXIT`,
    `printf '%s' ${quote(config)} >"$config"`,
    ...issueCertificates(['apiserver'], '"$config"'),
  ].join('\n');
}

/** Seconds for which a new endpoint is tried. keepalived needs five, and a load balancer must first see its backends. */
export const answerWithinSeconds = 30;

/** Prints the address at which an API server of this cluster has answered, or fails with curl's words. */
export function tryEndpointScript(endpoint: HostAndPort): string {
  const url = quote(`https://${describeAddress(endpoint)}/livez`);
  return `[ -e /etc/kubernetes/pki/ca.crt ] || exit 0
deadline=$(($(date +%s) + ${answerWithinSeconds}))
until said=$(curl --silent --show-error --noproxy '*' --max-time 3 --cacert /etc/kubernetes/pki/ca.crt --output /dev/null --write-out '%{remote_ip}' ${url} 2>&1); do
  [ "$(date +%s)" -lt "$deadline" ] || { echo "$said" | head -n 1 >&2; exit 1; }
  sleep 0.5
done
echo "$said"`;
}

/** Writes the URLs into the Machine's kubeconfigs, and restarts its kubelet. */
export function moveKubeconfigsScript(servers: { readonly admin: string; readonly kubelet: string }): string {
  return `set -eu
point() { [ ! -s "/etc/kubernetes/$1.conf" ] || { sed -i -E "s#^( +server:) .*#\\\\1 $2#" "/etc/kubernetes/$1.conf"; sync "/etc/kubernetes/$1.conf"; }; }
for name in admin super-admin; do point $name ${quote(servers.admin)}; done
for name in kubelet bootstrap-kubelet; do point $name ${quote(servers.kubelet)}; done
! systemctl is-active --quiet kubelet || systemctl restart kubelet
! systemctl is-active --quiet node-problem-detector || systemctl restart node-problem-detector`;
}
