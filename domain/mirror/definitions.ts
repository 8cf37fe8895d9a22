import { machineFinalizer, mirrorKinds, pluralOf, type MirrorKind } from './mirror-object.ts';
import { mirrorDefinitionLabel, mirrorGroup } from '../../api/cluster-mirror.ts';

/** What makes an API server serve the mirror, and refuse the changes that Slipway would. It is the same in all clusters. */

const text = (name: string, jsonPath: string, priority = 0) => ({ name, jsonPath, priority, type: 'string' });
const count = (name: string, field: string) => ({ name, jsonPath: `.status.${field}`, type: 'integer' });
const ofCondition = (name: string, type = name, priority = 0) => text(name, `.status.conditions[?(@.type=="${type}")].status`, priority);

const [cluster, phase, available] = [text('Cluster', '.spec.clusterName'), text('Phase', '.status.phase'), ofCondition('Available')];
const replicas = [
  count('Desired', 'desiredReplicas'),
  count('Current', 'replicas'),
  count('Ready', 'readyReplicas'),
  count('Available', 'availableReplicas'),
  count('Up-to-date', 'upToDateReplicas'),
];
const ofPart = (short: string, part: string) => [
  count(`${short} Desired`, `${part}.desiredReplicas`),
  count(`${short} Available`, `${part}.availableReplicas`),
  count(`${short} Up-to-date`, `${part}.upToDateReplicas`),
];
const last = [
  ofCondition('Paused', 'Paused', 10),
  { name: 'Age', jsonPath: '.status.createdAt', type: 'date' },
  text('Version', '.spec.version'),
];

/** Validation rules also apply to `kubectl scale`. What Slipway itself writes may be out of bounds. */
const isOwn = 'self.spec.replicas == self.status.desiredReplicas';
const withinBounds = [
  {
    rule: `${isOwn} || has(self.status.maxReplicas)`,
    message: "is read-only, because the manifest's ClusterMirror allows no changes of it",
  },
  {
    rule: `${isOwn} || !has(self.status.maxReplicas) || (self.status.minReplicas <= self.spec.replicas && self.spec.replicas <= self.status.maxReplicas)`,
    messageExpression: `"the manifest's ClusterMirror allows %d to %d".format([self.status.minReplicas, self.status.maxReplicas])`,
  },
];
const odd = { rule: `${isOwn} || self.spec.replicas % 2 == 1`, message: 'must be odd, because etcd needs a majority' };

/** Short names and columns are Cluster API's. Kinds with `rules` can be scaled. */
const shapes: Readonly<
  Record<MirrorKind, { readonly short: string; readonly columns: readonly object[]; readonly rules?: readonly object[] }>
> = {
  Cluster: { short: 'cl', columns: [available, ...ofPart('CP', 'controlPlane'), ...ofPart('W', 'workers'), phase] },
  KubeadmControlPlane: {
    short: 'kcp',
    columns: [cluster, available, ...replicas, ofCondition('Initialized')],
    rules: [...withinBounds, odd],
  },
  MachineDeployment: { short: 'md', columns: [cluster, available, ...replicas, phase], rules: withinBounds },
  Machine: {
    short: 'ma',
    columns: [
      cluster,
      text('Node Name', '.status.nodeRef.name'),
      text('Failure domain', '.spec.failureDomain', 10),
      ofCondition('Ready'),
      available,
      ofCondition('Up-to-date', 'UpToDate'),
      text('Internal-IP', '.status.addresses[0].address', 10),
      phase,
    ],
  },
};

const withNumbers = (...names: readonly string[]) => ({
  type: 'object',
  'x-kubernetes-preserve-unknown-fields': true,
  properties: Object.fromEntries(names.map((name) => [name, { type: 'integer' }])),
});

const named = (name: string) => ({ name, labels: { [mirrorDefinitionLabel]: 'true' } });

/** The objects have no Namespace, so no tenant's role reaches them. They have no status subresource, so one write changes all of one. */
function defineKind(kind: MirrorKind) {
  const { short, columns, rules } = shapes[kind];
  const openAPIV3Schema = {
    type: 'object',
    description: `Slipway's view of this cluster's ${kind}.`,
    required: ['spec', 'status'],
    properties: { spec: withNumbers('replicas'), status: withNumbers('desiredReplicas', 'minReplicas', 'maxReplicas') },
    ...(rules && { 'x-kubernetes-validations': rules.map((rule) => ({ ...rule, fieldPath: '.spec.replicas' })) }),
  };
  const scaled = rules && { subresources: { scale: { specReplicasPath: '.spec.replicas', statusReplicasPath: '.status.replicas' } } };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: named(`${pluralOf(kind)}.${mirrorGroup}`),
    spec: {
      group: mirrorGroup,
      scope: 'Cluster',
      names: { kind, plural: pluralOf(kind), shortNames: [short], categories: ['slipway'] },
      versions: [
        {
          name: 'v1alpha1',
          served: true,
          storage: true,
          schema: { openAPIV3Schema },
          additionalPrinterColumns: [...columns, ...last],
          ...scaled,
        },
      ],
    },
  };
}

const unchanged = [
  'object.status == oldObject.status',
  'size(dyn(object.spec)) == size(dyn(oldObject.spec))',
  'dyn(object.spec).all(key, key in dyn(oldObject.spec) && (key == "replicas" || dyn(object.spec)[key] == dyn(oldObject.spec)[key]))',
  ...['labels', 'ownerReferences'].map((field) => `dyn(object.metadata).?${field} == dyn(oldObject.metadata).?${field}`),
  // Cluster API's annotations would look as if they had an effect.
  'dyn(object.metadata).?annotations.orValue({}).all(key, !key.contains("cluster.x-k8s.io/"))',
];

const policy = {
  matchConstraints: { resourceRules: [{ apiGroups: [mirrorGroup], apiVersions: ['*'], operations: ['*'], resources: ['*'] }] },
  matchConditions: [
    {
      name: 'not-slipway',
      // A control plane's admin.conf has the same user. A deletion names no field manager.
      expression:
        'request.userInfo.username != "kubernetes-admin" || (request.operation != "DELETE" && dyn(request.options).?fieldManager.orValue("") != "slipway")',
    },
  ],
  validations: [
    { expression: 'request.operation != "CREATE"', message: 'only Slipway makes these objects: change the manifest' },
    {
      expression: `request.operation != "UPDATE" || (${unchanged.join(' && ')})`,
      message: 'only spec.replicas can be changed here: change the manifest',
    },
    {
      expression: `request.operation != "DELETE" || "${machineFinalizer}" in dyn(oldObject.metadata).?finalizers.orValue([])`,
      message: "only Machines can be deleted, and only where the manifest's ClusterMirror allows changes",
    },
  ],
};

const admission = { apiVersion: 'admissionregistration.k8s.io/v1', metadata: named(mirrorGroup) };

export const mirrorDefinitions = [
  { ...admission, kind: 'ValidatingAdmissionPolicy', spec: policy },
  { ...admission, kind: 'ValidatingAdmissionPolicyBinding', spec: { policyName: mirrorGroup, validationActions: ['Deny'] } },
  ...mirrorKinds.map(defineKind),
];
