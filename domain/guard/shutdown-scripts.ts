import { CORDONED_ANNOTATION, FOR_SHUTDOWN } from '../node/cordon.ts';
import { quote } from '../kubeadm/quote.ts';
import { guardFolder } from '../hosts/guard-files.ts';
import { podsWhere } from './guard-library.ts';
import { podNetworkUnit } from '../kubeadm/scripts.ts';

/**
 * A host ends its Pods before it shuts down. The kubelet's own shutdownGracePeriod would need logind, a restart of each running kubelet,
 * and no other program that limits logind's delay, as Debian's unattended-upgrades does.
 */

/** Seconds for the Pods that the kubelet ends with their hooks, and then for all others. */
const [byKubelet, bySignal] = [60, 20];

const cordon = (isOn: boolean): string =>
  quote(
    JSON.stringify({ metadata: { annotations: { [CORDONED_ANNOTATION]: isOn ? FOR_SHUTDOWN : null } }, spec: { unschedulable: isOn } }),
  );

const replacedPods = podsWhere('not (eq $kind "" "DaemonSet" "Node")');

const shutdown = `. ${guardFolder}/library
is_shutting_down || exit 0
if answer=$(api "/api/v1/nodes/$node" --retry 2); then
  case $answer in *'"unschedulable":true'*) ;; *) touch cordoned; sync cordoned .; patch "/api/v1/nodes/$node" ${cordon(true)} ;; esac
  pods=$(list_pods ${replacedPods})
  echo "$pods" | while read -r uid namespace name; do
    [ -z "$uid" ] || api "/api/v1/namespaces/$namespace/pods/$name" --request DELETE >/dev/null || break
  done
  # A StatefulSet's Pod starts elsewhere only when the kubelet has confirmed its end.
  end=$(($(date +%s) + ${byKubelet}))
  while [ -n "$pods" ] && [ "$(date +%s)" -lt $end ] && systemctl is-active --quiet kubelet; do
    sleep 1
    list_pods ${podsWhere('true')} | grep -qxF "$pods" || break
  done
fi
# "systemctl stop" would wait for this script, because the kubelet's stop is queued behind it.
systemctl kill --kill-who=main kubelet
end_pods "$(pod_uids)" ${bySignal}`;

const uncordon = `. ${guardFolder}/library
while [ -e cordoned ]; do
  if answer=$(api "/api/v1/nodes/$node"); then
    [ "$(echo "$answer" | field ${CORDONED_ANNOTATION})" = ${FOR_SHUTDOWN} ] || { rm cordoned; break; }
    patch "/api/v1/nodes/$node" ${cordon(false)} && continue
  fi
  sleep 3
done`;

export const shutdownScripts = { shutdown, uncordon };

export const shutdownUnits = {
  // What starts after multi-user.target stops before all of its services, such as the kubelet, the endpoint and storage daemons.
  // containerd cannot end a Pod without its network's configuration.
  'slipway-shutdown.service': `[Unit]
Description=Ends the Pods before a shutdown
After=multi-user.target network-online.target remote-fs.target kubelet.service containerd.service ${podNetworkUnit}
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStop=/bin/sh ${guardFolder}/shutdown
TimeoutStopSec=${byKubelet + bySignal + 20}
[Install]
WantedBy=multi-user.target`,
  'slipway-uncordon.service': `[Unit]
Description=Takes back the cordon of the last shutdown
After=kubelet.service
[Service]
ExecStart=/bin/sh ${guardFolder}/uncordon
[Install]
WantedBy=multi-user.target`,
};
