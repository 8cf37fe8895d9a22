import { impatientControllers } from '../fencing/single-pods.ts';
import { quote } from '../kubeadm/quote.ts';
import { extendPath } from '../hosts/system/read-only-usr.ts';
import { guardFolder, guardRunFolder } from '../hosts/guard-files.ts';

/**
 * Returns a Go template that prints "UID NAMESPACE NAME" for the unfinished Pods that meet a condition on `$kind`, their controller's, and
 * `$claims`. It prints no other field, because a Pod's owner can put any text into those.
 */
export function podsWhere(condition: string): string {
  return quote(
    [
      '{{range .items}}{{$kind := ""}}{{$claims := false}}',
      '{{range .metadata.ownerReferences}}{{if .controller}}{{$kind = .kind}}{{end}}{{end}}',
      '{{range .spec.volumes}}{{if or .persistentVolumeClaim .ephemeral}}{{$claims = true}}{{end}}{{end}}',
      `{{if and (not (eq .status.phase "Succeeded" "Failed")) (${condition})}}`,
      '{{.metadata.uid}} {{.metadata.namespace}} {{.metadata.name}}{{"\\n"}}{{end}}{{end}}',
    ].join(''),
  );
}

/** The opposite of `mustRunOnce`. A host lists these Pods, so that it stops any Pod that it has not heard of. */
export const repeatablePods = podsWhere(
  `or (eq $kind "DaemonSet") (and (not $claims) (eq $kind "" ${impatientControllers.map((kind) => `"${kind}"`).join(' ')}))`,
);

/** Returns the shell functions that the scripts share. Pods are found by their cgroups, because containerd may hang. */
export function guardLibrary(node: string): string {
  return `${extendPath}
node=${quote(node)}
run=${guardRunFolder}
mkdir -p $run
cd ${guardFolder} || exit 1
kubeconfig=/etc/kubernetes/kubelet.conf

# Sends a request for the path $1, with curl's further arguments. curl costs a tenth of kubectl's time.
api() {
  path=$1; shift
  curl --silent --fail --noproxy '*' --max-time 4 --cacert /etc/kubernetes/pki/ca.crt --cert /var/lib/kubelet/pki/kubelet-client-current.pem \\
    "$@" "$(sed -n 's/^ *server: *//p' $kubeconfig | head -n 1)$path?pretty=false"
}
patch() { api "$1" --request PATCH --header 'Content-Type: application/merge-patch+json' --data "$2" >/dev/null; }
# Prints the value of the key $1 in the JSON on standard input.
field() { grep -o "\\"$1\\":\\"[^\\"]*" | head -n 1 | cut -d '"' -f 4; }
list_pods() {
  kubectl --kubeconfig $kubeconfig --cache-dir $run/cache --request-timeout=4s get pods --all-namespaces \\
    --field-selector "spec.nodeName=$node" --output "go-template=$1"
}
is_shutting_down() { [ "$(systemctl is-system-running)" = stopping ]; }

# Prints the UIDs of the Pods that the kubelet has set up since the boot. Those of static Pods have no hyphens, and are left out.
pod_uids() {
  find /sys/fs/cgroup/ -type d -name '*pod????????[-_]????[-_]????[-_]????[-_]*' -prune 2>/dev/null |
    sed -E 's/.*pod([0-9a-f_-]{36}).*/\\1/; y/_/-/' | sort -u
}
any_of() { echo "$1" | sed 's/-/[-_]/g' | paste -s -d '|'; }
processes_of() { [ -z "$1" ] || grep -lE "pod($(any_of "$1"))" /proc/[0-9]*/cgroup 2>/dev/null | cut -d / -f 3; }
# Asks the processes of the Pods $1 to end, and kills them after $2 seconds. Returns once none is left.
end_pods() {
  processes_of "$1" | xargs -r kill -TERM 2>/dev/null
  left=$2
  while [ -n "$(processes_of "$1")" ]; do
    [ "$left" -gt 0 ] || processes_of "$1" | xargs -r kill -KILL 2>/dev/null
    left=$((left - 1))
    sleep 1
  done
}`;
}
