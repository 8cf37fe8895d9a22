import { fieldOf, keyOf, type ApiResource, type StoredObject } from './api-resource.ts';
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

/** True for an object that a controller would make again. */
export function isMadeByController(resource: ApiResource, object: StoredObject): boolean {
  const { name, labels = {}, annotations = {}, ownerReferences = [] } = object.metadata;
  const owner = ownerReferences.find(({ controller }) => controller === true);
  // A StatefulSet or an operator would make an empty claim.
  if (resource.name === 'persistentvolumeclaims') return owner?.kind === 'Pod';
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

/** True for a Job or Pod that has ended, and that would run again if it were applied. */
export function hasRun({ name }: ApiResource, object: StoredObject): boolean {
  if (name === 'pods') return ['Succeeded', 'Failed'].includes(String(fieldOf(object, 'status.phase')));
  const conditions = name === 'jobs.batch' ? [fieldOf(object, 'status.conditions')].flat() : [];
  return conditions.some((each) => fieldOf(each, 'status') === 'True' && ['Complete', 'Failed'].includes(String(fieldOf(each, 'type'))));
}
