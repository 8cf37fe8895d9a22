import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { Machine } from '../state/machine.ts';
import { quote } from './quote.ts';

/** Checks that a cluster serves after a Machine's change as it did before. A check that failed before does not count. */

const [podsWithinSeconds, othersWithinSeconds] = [120, 45];

/** Returns a DNS query for the API server's Service, as printf's escapes. */
function renderQuery(domain: string): string {
  const labels = `kubernetes.default.svc.${domain}`.split('.').flatMap((label) => [label.length, ...new TextEncoder().encode(label)]);
  // bash sends a line at a time, so the query goes over TCP, after its length.
  const query = [0, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, ...labels, 0, 0, 1, 0, 1];
  return [query.length >> 8, query.length % 256, ...query].map((byte) => `\\${byte.toString(8).padStart(3, '0')}`).join('');
}

/**
 * Returns two shell functions. `note_serving` runs before the change. `still_serves` fails with what has stopped working; its argument is
 * the number of seconds for which the static Pods must be Ready, because the kubelet reports a changed one late.
 */
export function servingFunctions({
  desired: { network },
  machine,
}: {
  readonly desired: DesiredCluster;
  readonly machine: Machine;
}): string {
  const isWorker = machine.role === 'worker';
  const mirrors = `{range .items[?(@.metadata.ownerReferences[0].kind=="Node")]}{.status.conditions[?(@.type=="Ready")].status} {.metadata.name} {.status.containerStatuses[*].state.waiting.message}{"\\n"}{end}`;
  return `ask() { config=/etc/kubernetes/$1.conf; shift; kubectl --kubeconfig "$config" --request-timeout=5s get "$@" 2>/dev/null; }
static_pods() { ask kubelet pods --all-namespaces --field-selector ${quote(`spec.nodeName=${machine.name}`)} --output ${quote(`jsonpath=${mirrors}`)}; }
count_pods() {
  listed=$(static_pods) || return 1
  files=$(find /etc/kubernetes/manifests -mindepth 1 -maxdepth 1 ! -name '.*' | wc -l)
  unready=$((files - $(echo "$listed" | grep -c ^True))) surplus=$(($(echo "$listed" | grep -c .) - files))
}
has_pods() { count_pods && [ "$unready" -le "$unready_before" ] && [ "$surplus" -le "$surplus_before" ]; }
has_endpoint() { ask ${isWorker ? 'kubelet' : 'admin'} --raw /livez >/dev/null; }
has_dns() {
  server=$({ grep -oE 'cluster-dns=[0-9.]+' /var/lib/kubelet/kubeadm-flags.env || true; grep -hsA 1 ^clusterDNS /var/lib/kubelet/config.yaml; } | grep -oE '[0-9]+([.][0-9]+){3}' | head -n 1)
  # The tenth byte counts the answers.
  answers=$(timeout 3 bash -c 'exec 3<>"/dev/tcp/$0/53"; printf "$1" >&3; od -An -tu1 -j9 -N1 <&3' "$server" '${renderQuery(network.serviceDomain)}' 2>/dev/null)
  [ "\${answers:-0}" -gt 0 ]
}
has_token() {
  [ -e "$token_file" ] || return 0
  echo "Authorization: Bearer $token" | curl --silent --fail --noproxy '*' --max-time 5 --cacert /etc/kubernetes/pki/ca.crt --header @- --output /dev/null https://${machine.address}:${network.apiServerPort}/api
}
note_serving() {
  served='' token_file='' token=''
  ${isWorker ? '' : `token_file=$(find /var/lib/kubelet/pods -path '*/kube-api-access-*/token' -type f -printf '%T@ %p\\n' 2>/dev/null | sort -n | sed -nE '1s|^[^ ]* (.*)/[^/]*/token|\\1/token|p')`}
  [ -z "$token_file" ] || token=$(cat "$token_file") || true
  if count_pods; then served=pods unready_before=$((unready > 0 ? unready : 0)) surplus_before=$((surplus > 0 ? surplus : 0)); fi
  for check in endpoint token dns; do ! "has_$check" || served="$served $check"; done
}
still_serves() {
  for check in $served; do
    echo "[slipway] Checking that the cluster serves: $check"
    [ "$check" = pods ] && limit=${podsWithinSeconds} lasts=$1 || limit=${othersWithinSeconds} lasts=0
    began=$(date +%s); good=$began
    while :; do
      if "has_$check"; then [ "$(date +%s)" -lt $((good + lasts)) ] || break
      elif [ "$(date +%s)" -lt $((began + limit)) ]; then good=$(date +%s)
      else
        case $check in
          pods) echo "a static Pod does not come back: $(static_pods | sed -n '/^True/!s/^[^ ]* //p' | head -c 600)" ;;
          endpoint) echo "the cluster's endpoint no longer answers" ;;
          token) echo "the API server no longer accepts the token of a running Pod" ;;
          dns) echo "the cluster's DNS no longer answers at $server" ;;
        esac >&2
        exit 1
      fi
      sleep 1
    done
  done
}`;
}
