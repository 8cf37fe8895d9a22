import { stopKubeVip } from './kube-vip.ts';
import { findProcesses } from './certificate-scripts.ts';

/** pgrep pattern for the control plane's processes. The names are cut to 15 characters, because the kernel stores no more. */
export const controlPlaneProcesses = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'etcd']
  .map((name) => name.slice(0, 15))
  .join('|');

/**
 * Seconds after which the processes of an abandoned control plane are killed. The wait is short, because their data is discarded, and an
 * API server without quorum would wait a minute for its requests.
 */
const graceSeconds = 3;

export const waitUntilGone = (seconds: number): string => `deadline=$(($(date +%s) + ${seconds}))
while pgrep -x "${controlPlaneProcesses}" >/dev/null && [ "$(date +%s)" -lt "$deadline" ]; do sleep 0.1; done`;

/**
 * Stops an abandoned control plane. Its static Pods and its kubelet do not start again, even after a restart of the Machine. Keeps the
 * data. Can be run repeatedly. Uses the clock for timeouts, because each check can be slow on a busy Machine.
 */
export const stopControlPlaneScript = `set -eu
systemctl disable --now kubelet >/dev/null 2>&1 || true
mkdir -p /etc/kubernetes/manifests.stopped
find /etc/kubernetes/manifests -maxdepth 1 -name "*.yaml" -exec mv -f {} /etc/kubernetes/manifests.stopped/ \\; 2>/dev/null || true
${stopKubeVip}
pkill -TERM -x "${controlPlaneProcesses}" || exit 0
${waitUntilGone(graceSeconds)}
pkill -KILL -x "${controlPlaneProcesses}" || exit 0
${waitUntilGone(2 * graceSeconds)}
! pgrep -x "${controlPlaneProcesses}" >/dev/null
`;

/**
 * Stops the API server with SIGTERM and gives running requests three seconds to finish. Idempotent. Does not wait for watches, which could
 * take half a minute; clients reopen them on another API server. Stops kube-vip first, because it needs this API server to give up its
 * lease.
 */
export const stopApiServerScript = `set -eu
grep -lsE 'image"?: *[^ ]*kube-vip[^/ ]*[:@]' /etc/kubernetes/manifests/* | xargs -r -d '\\n' rm -f
${stopKubeVip}
rm -f /etc/kubernetes/manifests/kube-apiserver.yaml
pkill -TERM -x kube-apiserver || exit 0
tries=0
while pgrep -x kube-apiserver >/dev/null && [ "$tries" -lt 15 ]; do sleep 0.2; tries=$((tries + 1)); done
`;

/** Minutes after which a paused control plane starts again by itself, so that an interrupted command leaves no cluster down. */
export const pauseMinutes = 15;
export const endPause = 'systemctl stop slipway-resume.timer 2>/dev/null || true';
export const resumeControlPlaneScript = `${endPause}\nsystemctl start kubelet`;

/** Stops a control plane for a while. etcd gets the time to record all that it has committed. */
export const pauseControlPlaneScript = `set -eu
${findProcesses}
${endPause}
systemd-run --quiet --collect --unit=slipway-resume --on-active=${pauseMinutes}min systemctl start kubelet
systemctl stop kubelet
processes kube-apiserver | xargs -r kill -KILL
processes etcd | xargs -r kill -TERM
for _ in $(seq 100); do processes etcd >/dev/null || exit 0; sleep 0.1; done
processes etcd | xargs -r kill -KILL
`;
