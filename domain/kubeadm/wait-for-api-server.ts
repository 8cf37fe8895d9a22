import type { Machine } from '../state/machine.ts';
import type { KubeadmOptions } from './kubeadm-options.ts';
import { quote } from './quote.ts';
import { defaultWaitSeconds } from './time-limits.ts';

/** curl's flags for a client certificate, because the API server may refuse anonymous requests. */
const credentials =
  '--cacert /etc/kubernetes/pki/ca.crt --cert /etc/kubernetes/pki/apiserver-kubelet-client.crt --key /etc/kubernetes/pki/apiserver-kubelet-client.key';

/**
 * Returns commands that wait until the Machine's own API server answers or is ready, which comes about three seconds later. They use
 * kubeadm's timeout, and then print the last answer or error.
 */
export function waitForApiServer(
  { address }: Pick<Machine, 'address'>,
  { apiServerPort, waitSeconds = defaultWaitSeconds }: Pick<KubeadmOptions, 'apiServerPort' | 'waitSeconds'>,
  until: 'answers' | 'ready',
): string {
  // A starting API server returns HTTP errors at first. They count as success if the caller only waits for an answer.
  const wanted = until === 'answers' ? '' : ' --fail-with-body';
  const ask = `curl --silent --show-error${wanted} --max-time 5 ${credentials} https://${address}:${apiServerPort}/readyz`;
  return [
    'echo "[slipway] Waiting for the API server of this Machine"',
    `deadline=$(($(date +%s) + ${waitSeconds}))`,
    `until ${ask} >/dev/null 2>&1; do`,
    `  if [ "$(date +%s)" -ge "$deadline" ]; then ${ask}; exit 1; fi`,
    // Asks less often after half a minute, because on a slow Machine each curl takes processor time from the API server.
    `  if [ $((deadline - $(date +%s))) -gt ${waitSeconds - 30} ]; then sleep 0.2; else sleep 3; fi`,
    'done',
  ].join('\n');
}

/** Seconds to wait for an API server to load a changed file. It reads its files at least once a minute. */
export const loadedWithinSeconds = 150;

/**
 * Returns a script that waits until the API server at `server` is ready, and has started after the file at `path` was written or has
 * reloaded it. `controller` names the reloading controller in the API server's metrics; undefined: only a start counts.
 */
export function waitForReloadScript(request: {
  readonly server: string;
  readonly path: string;
  readonly controller: string | undefined;
}): string {
  const { server, path, controller } = request;
  const reload = `|^apiserver_${controller}_config_controller_automatic_reload_last_timestamp_seconds.*"success"`;
  const get = `kubectl --kubeconfig /etc/kubernetes/admin.conf --server ${quote(server)} --request-timeout=10s get --raw`;
  return `written=$(stat -c %.3Y ${path})
deadline=$(($(date +%s) + ${loadedWithinSeconds}))
until ${get} /metrics |
  awk -v written="$written" '/^process_start_time_seconds${controller === undefined ? '' : reload}/ && $NF + 0 > written + 0 { loaded = 1 } END { exit !loaded }' &&
  ${get} /readyz >/dev/null; do
  [ "$(date +%s)" -lt "$deadline" ] || exit 1
  sleep 2
done`;
}
