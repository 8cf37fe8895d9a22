import type { Machine } from '../state/machine.ts';
import type { KubeadmOptions } from './kubeadm-options.ts';

/** curl's flags for a client certificate, because the API server may refuse anonymous requests. */
const credentials =
  '--cacert /etc/kubernetes/pki/ca.crt --cert /etc/kubernetes/pki/apiserver-kubelet-client.crt --key /etc/kubernetes/pki/apiserver-kubelet-client.key';

/**
 * Returns commands that wait until the Machine's own API server answers or is ready, which comes about three seconds later. They use
 * kubeadm's timeout, and then print the last answer or error.
 */
export function waitForApiServer(
  { address }: Pick<Machine, 'address'>,
  { apiServerPort }: Pick<KubeadmOptions, 'apiServerPort'>,
  until: 'answers' | 'ready',
): string {
  // A starting API server returns HTTP errors at first. They count as success if the caller only waits for an answer.
  const wanted = until === 'answers' ? '' : ' --fail-with-body';
  const ask = `curl --silent --show-error${wanted} --max-time 5 ${credentials} https://${address}:${apiServerPort}/readyz`;
  return [
    'echo "[slipway] Waiting for the API server of this Machine"',
    'deadline=$(($(date +%s) + 240))',
    `until ${ask} >/dev/null 2>&1; do`,
    `  if [ "$(date +%s)" -ge "$deadline" ]; then ${ask}; exit 1; fi`,
    '  sleep 0.2',
    'done',
  ].join('\n');
}
