import { fieldOf, type StoredObject } from './api-resource.ts';
import { defined } from '../../../api/defined.ts';
import { isMap } from '../../../api/read/manifest-document.ts';

type Path = readonly string[];

const annotations = [
  'kubectl.kubernetes.io/last-applied-configuration',
  'deployment.kubernetes.io/revision',
  'deprecated.daemonset.template.generation',
  'kubernetes.io/service-account.uid',
  'pv.kubernetes.io/bind-completed',
  'pv.kubernetes.io/bound-by-controller',
  'volume.kubernetes.io/selected-node',
];
const jobLabels = ['controller-uid', 'batch.kubernetes.io/controller-uid'];

const inSpec = (...names: readonly string[]): readonly Path[] => names.map((name) => ['spec', name]);

/** Fields that Kubernetes has filled in, and that are wrong for a new object. Node ports stay, because others have been told of them. */
function assignedFields(object: StoredObject): readonly Path[] {
  switch (`${object.apiVersion} ${object.kind}`) {
    case 'v1 Service':
      return fieldOf(object, 'spec.clusterIP') === 'None' ? [] : inSpec('clusterIP', 'clusterIPs');
    case 'v1 Pod':
      return inSpec('nodeName', 'priority', 'ephemeralContainers');
    case 'v1 Secret':
      return object['type'] === 'kubernetes.io/service-account-token' ? [['data']] : [];
    case 'v1 PersistentVolume':
      return ['uid', 'resourceVersion'].map((name) => ['spec', 'claimRef', name]);
    case 'batch/v1 Job':
      return fieldOf(object, 'spec.manualSelector') === true
        ? []
        : [...inSpec('selector'), ...jobLabels.map((label) => ['spec', 'template', 'metadata', 'labels', label])];
    case 'rbac.authorization.k8s.io/v1 ClusterRole':
      return 'aggregationRule' in object ? [['rules']] : [];
    default:
      return [];
  }
}

/** Returns an object as a person would have written it. It loses its owners, whose new UIDs would get it collected as garbage. */
export function toApplicable(object: StoredObject): StoredObject {
  const { apiVersion, kind, metadata, status: _status, ...rest } = object;
  const { name, namespace } = metadata;
  const texts = defined({ namespace, labels: omit(metadata.labels, jobLabels), annotations: omit(metadata.annotations, annotations) });
  return { apiVersion, kind, metadata: { name, ...texts }, ...assignedFields(object).reduce(withoutField, rest) };
}

function omit(texts: Readonly<Record<string, string>> | undefined, names: readonly string[]) {
  const kept = Object.entries(texts ?? {}).filter(([name]) => !names.includes(name));
  return kept.length === 0 ? undefined : Object.fromEntries(kept);
}

function withoutField(fields: Readonly<Record<string, unknown>>, [first = '', ...deeper]: Path): Readonly<Record<string, unknown>> {
  const { [first]: value, ...rest } = fields;
  if (deeper.length === 0) return rest;
  return isMap(value) ? { ...fields, [first]: withoutField(value, deeper) } : fields;
}
