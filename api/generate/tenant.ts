import { stringify } from 'yaml';
import { defined } from '../defined.ts';
import { KEEP_LABEL } from '../delivered-objects.ts';
import { apiVersionOf } from '../kinds.ts';
import { CLUSTER_LABEL } from '../machine-labels.ts';
import { POOL_KEY, TENANT_LABEL, tenantGroup } from '../tenant.ts';

export type TenantRequest = {
  readonly name: string;
  readonly cluster: string;
  /** Namespace of the generated ClusterResourceSet and ConfigMap. */
  readonly targetNamespace?: string;
  /** The tenant's Namespaces in the cluster. */
  readonly namespaces: readonly string[];
  /** Groups that administer the tenant besides its own, named as Kubernetes sees them, such as "oidc:team-red". */
  readonly adminGroups?: readonly string[];
  /** ResourceQuota of each of the tenant's Namespaces, as Kubernetes quantities. */
  readonly quota: Readonly<Record<'cpu' | 'memory' | 'storage' | 'pods', string>>;
  /** True if the tenant's Pods run only on Nodes that are dedicated to the tenant. */
  readonly hasPool: boolean;
};

/**
 * Taints that Kubernetes makes Pods tolerate automatically. A Namespace's toleration allowlist must include them, or no Pod is admitted.
 */
const USUAL_TAINTS = ['not-ready', 'unreachable', 'memory-pressure', 'disk-pressure', 'pid-pressure', 'unschedulable'];

const namespaceOf = (namespace: string, { name, hasPool }: TenantRequest) => {
  const pool = hasPool ? [{ key: POOL_KEY, operator: 'Equal', value: name, effect: 'NoSchedule' }] : [];
  const allowed = [...USUAL_TAINTS.map((taint) => ({ key: `node.kubernetes.io/${taint}`, operator: 'Exists' })), ...pool];
  return {
    apiVersion: 'v1',
    kind: 'Namespace',
    metadata: {
      name: namespace,
      labels: { [TENANT_LABEL]: name, 'pod-security.kubernetes.io/enforce': 'baseline', 'pod-security.kubernetes.io/warn': 'baseline' },
      annotations: {
        'scheduler.alpha.kubernetes.io/tolerationsWhitelist': JSON.stringify(allowed),
        ...(hasPool && {
          'scheduler.alpha.kubernetes.io/defaultTolerations': JSON.stringify(pool),
          'scheduler.alpha.kubernetes.io/node-selector': `${POOL_KEY}=${name}`,
        }),
      },
    },
  };
};

/** Resources whose number of objects a tenant's quota limits, because each object takes room in etcd. */
const COUNTED = [
  'configmaps',
  'secrets',
  'services',
  'serviceaccounts',
  'persistentvolumeclaims',
  'replicationcontrollers',
  'deployments.apps',
  'replicasets.apps',
  'statefulsets.apps',
  'daemonsets.apps',
  'jobs.batch',
  'cronjobs.batch',
];

/** Limits that the tenant's LimitRange gives a container that has none. */
export const DEFAULT_LIMITS = { cpu: '500m', memory: '512Mi', storage: '1Gi' } as const;

const limitsOf = (namespace: string, { quota }: TenantRequest) => [
  {
    apiVersion: 'v1',
    kind: 'ResourceQuota',
    metadata: { name: 'tenant', namespace },
    spec: {
      hard: {
        'limits.cpu': quota.cpu,
        'limits.memory': quota.memory,
        'limits.ephemeral-storage': quota.storage,
        'requests.storage': quota.storage,
        pods: quota.pods,
        'services.nodeports': '0',
        'services.loadbalancers': '0',
        ...Object.fromEntries(COUNTED.map((resource) => [`count/${resource}`, '200'])),
      },
    },
  },
  {
    apiVersion: 'v1',
    kind: 'LimitRange',
    metadata: { name: 'tenant', namespace },
    spec: {
      limits: [
        {
          type: 'Container',
          default: { cpu: DEFAULT_LIMITS.cpu, memory: DEFAULT_LIMITS.memory, 'ephemeral-storage': DEFAULT_LIMITS.storage },
          defaultRequest: { cpu: '100m', memory: '128Mi', 'ephemeral-storage': '100Mi' },
        },
      ],
    },
  },
];

const networkPolicyOf = (namespace: string, { name }: TenantRequest) => {
  const own = [{ namespaceSelector: { matchLabels: { [TENANT_LABEL]: name } } }];
  const dns = {
    to: [
      {
        namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'kube-system' } },
        podSelector: { matchLabels: { 'k8s-app': 'kube-dns' } },
      },
    ],
    ports: ['UDP', 'TCP'].map((protocol) => ({ protocol, port: 53 })),
  };
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: 'tenant', namespace },
    spec: { podSelector: {}, policyTypes: ['Ingress', 'Egress'], ingress: [{ from: own }], egress: [{ to: own }, dns] },
  };
};

const ADMINS = 'tenant-admins';

const adminsOf = (namespace: string, { name, adminGroups = [] }: TenantRequest) => ({
  apiVersion: 'rbac.authorization.k8s.io/v1',
  kind: 'RoleBinding',
  metadata: { name: ADMINS, namespace },
  roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'admin' },
  subjects: [tenantGroup(name), ...adminGroups].map((group) => ({ apiGroup: 'rbac.authorization.k8s.io', kind: 'Group', name: group })),
});

const IS_CLUSTER_ADMIN = "authorizer.group('').resource('resourcequotas').namespace(request.namespace).check('delete').allowed()";

/** Admission rules that restrict a tenant further than the ClusterRole `admin` does. A request must satisfy a rule's expressions. */
const RULES = [
  {
    rule: 'network',
    match: { apiGroups: ['networking.k8s.io'], resources: ['networkpolicies'], operations: ['CREATE', 'UPDATE', 'DELETE'] },
    validations: [
      { expression: IS_CLUSTER_ADMIN, message: "only the cluster's administrators may change the NetworkPolicies of a tenant" },
    ],
  },
  // Protects the RoleBinding of the tenant's admins. A tenant could otherwise recreate it with another role, and Slipway could not restore
  // it, because roleRef is immutable.
  {
    rule: 'admins',
    match: { apiGroups: ['rbac.authorization.k8s.io'], resources: ['rolebindings'], operations: ['UPDATE', 'DELETE'] },
    validations: [
      {
        expression: `oldObject.metadata.name != '${ADMINS}' || ${IS_CLUSTER_ADMIN}`,
        message: `only the cluster's administrators may change the RoleBinding ${ADMINS}`,
      },
    ],
  },
  {
    rule: 'pods',
    match: { apiGroups: [''], resources: ['pods'], operations: ['CREATE'] },
    validations: [
      {
        expression: '!has(object.spec.nodeName)',
        message: "a tenant's Pod may not set nodeName, because that bypasses the taints of Nodes",
      },
      {
        expression: "!object.spec.?priorityClassName.orValue('').startsWith('system-')",
        message: "a tenant's Pod may not have a system priority, because that evicts the Pods of others",
      },
    ],
  },
  {
    rule: 'services',
    match: { apiGroups: [''], resources: ['services'], operations: ['CREATE', 'UPDATE'] },
    validations: [
      {
        expression: '!has(object.spec.externalIPs)',
        message: "a tenant's Service may not have externalIPs, because they divert the traffic of others",
      },
    ],
  },
];

const admissionPoliciesOf = ({ name }: TenantRequest) =>
  RULES.flatMap(({ rule, match, validations }) => {
    const common = { apiVersion: 'admissionregistration.k8s.io/v1', metadata: { name: `tenant-${name}-${rule}` } };
    const matchConstraints = {
      namespaceSelector: { matchLabels: { [TENANT_LABEL]: name } },
      resourceRules: [{ apiVersions: ['*'], ...match }],
    };
    return [
      { ...common, kind: 'ValidatingAdmissionPolicy', spec: { matchConstraints, validations } },
      { ...common, kind: 'ValidatingAdmissionPolicyBinding', spec: { policyName: common.metadata.name, validationActions: ['Deny'] } },
    ];
  });

const kept = <Kept extends { readonly metadata: { readonly name: string; readonly labels?: object } }>(object: Kept) => ({
  ...object,
  metadata: { ...object.metadata, labels: { ...object.metadata.labels, [KEEP_LABEL]: 'true' } },
});

const write = (objects: readonly object[]): string =>
  objects
    .map((object) => stringify(object, { indentSeq: false, lineWidth: 0, compat: 'yaml-1.1', aliasDuplicateObjects: false }))
    .join('---\n');

const poolHelp = (name: string): string => `# Give the MachineDeployment of the tenant's pool this label and taint:
#   spec.template.metadata.labels: {${POOL_KEY}: ${name}}
#   spec.template.spec.taints: [{key: ${POOL_KEY}, value: ${name}, effect: NoSchedule, propagation: Always}]
`;

/** Returns a tenant's ClusterResourceSet and ConfigMap. RoleBindings come last, so that quotas and policies exist before admins get access. */
export const generateTenant = (request: TenantRequest): string => {
  const { name, cluster, targetNamespace, namespaces, hasPool } = request;
  const objects = [
    ...namespaces.flatMap((each) => [namespaceOf(each, request), ...limitsOf(each, request), networkPolicyOf(each, request)]),
    ...admissionPoliciesOf(request),
    ...namespaces.map((each) => adminsOf(each, request)),
  ];
  const metadata = { name: `tenant-${name}`, ...defined({ namespace: targetNamespace }) };
  const set = {
    apiVersion: apiVersionOf('ClusterResourceSet', 'v1beta2'),
    kind: 'ClusterResourceSet',
    metadata,
    spec: {
      strategy: 'Reconcile',
      clusterSelector: { matchLabels: { [CLUSTER_LABEL]: cluster } },
      resources: [{ kind: 'ConfigMap', name: metadata.name }],
    },
  };
  const head = `---\n# Tenant ${name}. Add these documents to the manifest of cluster ${cluster}, and apply it.\n${hasPool ? poolHelp(name) : ''}`;
  return head + write([set, { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { 'tenant.yaml': write(objects.map(kept)) } }]);
};
