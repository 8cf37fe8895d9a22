import type { Machine } from '../state/machine.ts';
import type { KubeadmOptions } from './kubeadm-options.ts';
import { quote } from './quote.ts';
import { restoreFolder } from './restore-data.ts';
import { ownKubectl, untilItSucceeds } from './set-webhooks-aside.ts';

/** Class of a clone's Services of type LoadBalancer. Cloud controllers, MetalLB and kube-vip ignore a Service with a foreign class. */
const detachedClass = 'slipway.dev/detached';

/** The Secret in kube-system in which a clone keeps the definitions of the original's PersistentVolumes. */
const volumesSecret = 'slipway-detached-volumes';

const merge = (patch: object): string => `--type merge --patch ${quote(JSON.stringify(patch))}`;
const unpin = `patch ${merge({ metadata: { finalizers: null } })}`;

const detachedService = {
  metadata: { finalizers: null, annotations: { 'loadbalancer.openstack.org/load-balancer-id': null } },
  spec: { loadBalancerClass: detachedClass },
};

/** Objects by which a controller finds something of the original, each as a resource and a condition of a Go template. */
const shared = {
  services: 'services \'eq .spec.type "LoadBalancer"\'',
  // A provisioner names a volume after its claim's UID, so it would return the volume that the original has made since the backup.
  claims: "persistentvolumeclaims 'not .spec.volumeName'",
  volumes: "persistentvolumes 'not (or .spec.local .spec.hostPath)'",
};

/**
 * Returns commands that remove from a restored snapshot everything by which the clone's controllers would
 * attach, change or delete the original's balancers, volumes and servers. They must succeed before the controller manager and the
 * scheduler start. They can run repeatedly, because they save each object before they delete it.
 */
export function detachCloneScript(machine: Pick<Machine, 'address'>, options: KubeadmOptions, backup: string): string {
  const folder = `${restoreFolder}/${backup}`;
  const reference =
    '{"apiVersion":"{{.apiVersion}}","kind":"{{.kind}}","metadata":{"name":"{{.metadata.name}}"{{with .metadata.namespace}},"namespace":"{{.}}"{{end}}}}';
  return `own_kubectl() { ${ownKubectl(machine, options)} "$@"; }
with_each() {
  resource=$1 condition=$2
  shift 2
  found=$(own_kubectl get "$resource" --all-namespaces --output 'go-template={{range .items}}{{if '"$condition"'}}${reference}{{end}}{{end}}') || return 1
  [ -z "$found" ] || printf '%s' "$found" | own_kubectl "$@" --filename -
}
save_and_delete() {
  if [ ! -e ${folder}/"$1" ]; then with_each "$1" "$2" get --output json >${folder}/saving && mv ${folder}/saving ${folder}/"$1" || return 1; fi
  with_each "$1" "$2" ${unpin} && with_each "$1" "$2" delete --wait=false --ignore-not-found
}
make_anew() {
  [ -s ${folder}/"$1" ] || return 0
  objects=$(own_kubectl patch --local --filename ${folder}/"$1" --type merge --patch "$2" --output json) || return 1
  said=$(printf '%s' "$objects" | own_kubectl create --filename - 2>&1 >/dev/null) && return 0
  ! printf '%s\\n' "$said" | grep -vE '^Warning:|because it is being terminated' >&2
}
keep_volumes() {
  [ -s ${folder}/persistentvolumes ] || return 0
  own_kubectl --namespace kube-system delete secret ${volumesSecret} --ignore-not-found &&
    gzip <${folder}/persistentvolumes | own_kubectl --namespace kube-system create secret generic ${volumesSecret} --from-file=volumes=/dev/stdin
}
keep_snapshots() {
  defined=$(own_kubectl get customresourcedefinition volumesnapshotcontents.snapshot.storage.k8s.io --ignore-not-found --output name) || return 1
  [ -z "$defined" ] || with_each volumesnapshotcontents.snapshot.storage.k8s.io true patch ${merge({ spec: { deletionPolicy: 'Retain' } })}
}
detach_clone() {
  with_each nodes .metadata.finalizers ${unpin} &&
    save_and_delete volumeattachments true &&
    save_and_delete ${shared.volumes} && keep_volumes && keep_snapshots &&
    # Quotas count the deleted objects until the controller manager runs, which also restores this field.
    with_each resourcequotas true patch --subresource status ${merge({ status: { hard: null } })} &&
    save_and_delete ${shared.services} && make_anew services ${quote(JSON.stringify(detachedService))} &&
    save_and_delete ${shared.claims} && make_anew persistentvolumeclaims '{}'
}
${untilItSucceeds('detach_clone', 'the clone could not be detached from the balancers and volumes of the original', options)}`;
}
