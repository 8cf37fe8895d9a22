import { keyOf, type ApiResource, type StoredObject } from './api-resource.ts';
import { mirrorDefinitionLabel, mirrorGroup } from '../../../api/cluster-mirror.ts';

const records: ReadonlySet<string> = new Set([
  'events',
  'nodes',
  'leases.coordination.k8s.io',
  'leasecandidates.coordination.k8s.io',
  'certificatesigningrequests.certificates.k8s.io',
  'podcertificaterequests.certificates.k8s.io',
  'ipaddresses.networking.k8s.io',
  'csinodes.storage.k8s.io',
  'csistoragecapacities.storage.k8s.io',
  'volumeattachments.storage.k8s.io',
  'resourceslices.resource.k8s.io',
  // Network add-ons record the addresses of Pods and Nodes in these, and name no owner.
  'ciliumidentities.cilium.io',
  'ciliumendpointslices.cilium.io',
  'ipamblocks.crd.projectcalico.org',
  'ipamhandles.crd.projectcalico.org',
  'blockaffinities.crd.projectcalico.org',
  'ips.kubeovn.io',
  'overlappingrangeipreservations.whereabouts.cni.cncf.io',
  'servicel2statuses.metallb.io',
  'servicebgpstatuses.metallb.io',
]);

/** True for the resources in which Kubernetes or Slipway only records what is going on. */
export const isRecord = ({ name, group }: ApiResource): boolean => records.has(name) || group === mirrorGroup;

/** Labels and annotations that Kubernetes and Slipway give their own objects. */
const marks = [
  mirrorDefinitionLabel,
  'kubernetes.io/bootstrapping',
  'kube-aggregator.kubernetes.io/automanaged',
  'apf.kubernetes.io/autoupdate-spec',
  'endpoints.kubernetes.io/managed-by',
  'endpoints.kubernetes.io/last-change-trigger-time',
];

/** Keys of Kubernetes' own objects that have no mark. */
const unmarked: Readonly<Record<string, RegExp>> = {
  configmaps:
    /\/kube-root-ca\.crt$|^kube-public\/cluster-info$|^kube-system\/(?:extension-apiserver-authentication|kube-apiserver-legacy-.*)$/,
  secrets: /^kube-system\/bootstrap-token-/,
  services: /^default\/kubernetes$/,
  endpoints: /^default\/kubernetes$/,
  'endpointslices.discovery.k8s.io': /^default\/kubernetes$/,
  'servicecidrs.networking.k8s.io': /^kubernetes$/,
  'priorityclasses.scheduling.k8s.io': /^system-/,
  'clustertrustbundles.certificates.k8s.io': /^kubernetes\.io:/,
};

const isCustom = (apiVersion = 'v1'): boolean => apiVersion.split('/')[0]?.includes('.') === true;

export function mirrorsPodOrNode({ metadata: { ownerReferences = [] } }: StoredObject): boolean {
  return ownerReferences.some(({ kind, apiVersion }) => !isCustom(apiVersion) && (kind === 'Pod' || kind === 'Node'));
}

/** True for an object that a controller would make again. */
export function isMadeByController(resource: ApiResource, object: StoredObject): boolean {
  const { name, labels = {}, annotations = {}, ownerReferences = [] } = object.metadata;
  const owner = ownerReferences.find(({ controller }) => controller === true);
  if (mirrorsPodOrNode(object)) return true;
  // Their owner would make another: an empty claim, a new password or key. Only a SealedSecret has its Secret's content.
  const mayBeUnique =
    resource.name === 'configmaps' ? isCustom(owner?.apiVersion) : ['persistentvolumeclaims', 'secrets'].includes(resource.name);
  if (owner !== undefined && mayBeUnique) return owner.kind === 'SealedSecret';
  if (resource.name === 'serviceaccounts' && name === 'default') {
    const hasSettings = ['secrets', 'imagePullSecrets', 'automountServiceAccountToken'].some((field) => field in object);
    return !hasSettings && Object.keys({ ...labels, ...annotations }).length === 0;
  }
  return (
    owner !== undefined ||
    marks.some((mark) => mark in labels || mark in annotations) ||
    unmarked[resource.name]?.test(keyOf(object)) === true
  );
}
