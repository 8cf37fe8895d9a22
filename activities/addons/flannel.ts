import type { DeliveredObject } from '../../api/delivered-objects.ts';
import { clusterPorts } from '../../domain/hosts/reach-between.ts';

/**
 * Returns the objects of flannel, Slipway's network add-on, which routes Pod traffic over VXLAN or WireGuard. They omit flannel's CNI
 * plugin, because the machine image (`pod-network`) configures containerd's Pod networking from flannel's subnet lease.
 */
export function flannelObjects(request: {
  readonly podCIDR: string;
  readonly isEncrypted?: boolean;
  readonly image: string;
  /** Image of kube-network-policies, which runs as a sidecar of flannel. If undefined, NetworkPolicies have no effect. */
  readonly policiesImage?: string;
  /**
   * Address of the cluster's load balancer. With the address of the kubernetes Service, flannel would have to wait for
   * kube-proxy.
   */
  readonly apiServer: { readonly address: string; readonly port: number };
  /** True: flannel uses each Node's address. Otherwise it uses the interface of the default route. */
  readonly usesNodeAddress?: boolean;
}): readonly DeliveredObject[] {
  const role = request.policiesImage === undefined ? clusterRole : { ...clusterRole, rules: [...clusterRole.rules, ...policyRules] };
  return [...ownNodePolicy, namespace, serviceAccount, role, clusterRoleBinding, configMap(request), flannelDaemonSet(request)];
}

const name = 'flannel';
const labels = { app: name };
const inNamespace = { namespace: 'kube-flannel' };
/** Name and namespace of flannel's DaemonSet. */
export const flannelPlace = { name, ...inNamespace };
export const flannelContainers = { flannel: 'flanneld', policies: 'network-policies' } as const;

const namespace = {
  apiVersion: 'v1',
  kind: 'Namespace',
  metadata: { name: inNamespace.namespace, labels: { 'pod-security.kubernetes.io/enforce': 'privileged' } },
};

const serviceAccount = { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name, ...inNamespace } };

const clusterRole = {
  apiVersion: 'rbac.authorization.k8s.io/v1',
  kind: 'ClusterRole',
  metadata: { name },
  rules: [
    { apiGroups: [''], resources: ['pods'], verbs: ['get'] },
    { apiGroups: [''], resources: ['nodes'], verbs: ['get', 'list', 'watch'] },
    { apiGroups: [''], resources: ['nodes/status'], verbs: ['patch'] },
  ],
};

const policyRules = [
  { apiGroups: [''], resources: ['pods', 'namespaces'], verbs: ['list', 'watch'] },
  { apiGroups: ['networking.k8s.io'], resources: ['networkpolicies'], verbs: ['list', 'watch'] },
];

const clusterRoleBinding = {
  apiVersion: 'rbac.authorization.k8s.io/v1',
  kind: 'ClusterRoleBinding',
  metadata: { name },
  roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name },
  subjects: [{ kind: 'ServiceAccount', name, ...inNamespace }],
};

const policyName = 'slipway-flannel-own-node';
const sameField = (field: string): string => `object.metadata.?${field} == oldObject.metadata.?${field}`;

/**
 * Confines flannel's token, which lies on every Node, to the Node of its Pod. RBAC cannot say that. A patch of a Node's status also
 * changes its metadata, and a kubelet may not choose its own role, pool or owner either.
 */
export const ownNodePolicy = [
  {
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'ValidatingAdmissionPolicy',
    metadata: { name: policyName },
    spec: {
      matchConstraints: { resourceRules: [{ apiGroups: [''], apiVersions: ['*'], operations: ['UPDATE'], resources: ['nodes/status'] }] },
      matchConditions: [
        { name: 'flannel', expression: `request.userInfo.username == "system:serviceaccount:${inNamespace.namespace}:${name}"` },
      ],
      validations: [
        {
          expression: 'request.userInfo.?extra[?"authentication.kubernetes.io/node-name"].orValue([]) == [object.metadata.name]',
          message: 'flannel may change only the Node on which it runs',
        },
        {
          expression: ['labels', 'ownerReferences', 'finalizers'].map(sameField).join(' && '),
          message: "flannel may not change a Node's labels, owners or finalizers",
        },
      ],
    },
  },
  {
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'ValidatingAdmissionPolicyBinding',
    metadata: { name: policyName },
    spec: { policyName, validationActions: ['Deny'] },
  },
];

function configMap({ podCIDR, isEncrypted = false }: Parameters<typeof flannelObjects>[0]) {
  // WireGuard gets VXLAN's port, so that firewalls and checks need only one. Its own default may be taken by the owner's WireGuard.
  const backend = isEncrypted ? { Type: 'wireguard', ListenPort: clusterPorts.pods } : { Type: 'vxlan' };
  const network = { Network: podCIDR, EnableNFTables: false, Backend: backend };
  return {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: 'flannel', ...inNamespace, labels },
    data: { 'net-conf.json': JSON.stringify(network) },
  };
}

export function flannelDaemonSet({
  image,
  policiesImage,
  apiServer,
  usesNodeAddress = false,
}: Omit<Parameters<typeof flannelObjects>[0], 'podCIDR'>) {
  const api = [
    { name: 'KUBERNETES_SERVICE_HOST', value: apiServer.address },
    { name: 'KUBERNETES_SERVICE_PORT', value: String(apiServer.port) },
  ];
  const policies = {
    name: flannelContainers.policies,
    image: policiesImage,
    imagePullPolicy: 'IfNotPresent',
    command: ['/bin/netpol', '--hostname-override=$(NODE_NAME)', '--metrics-bind-address=127.0.0.1:9080'],
    resources: { requests: { cpu: '10m', memory: '30Mi' } },
    securityContext: { privileged: false, capabilities: { add: ['NET_ADMIN'] } },
    env: [{ name: 'NODE_NAME', ...fieldRef('spec.nodeName') }, ...api],
  };
  const container = {
    name: flannelContainers.flannel,
    image,
    imagePullPolicy: 'IfNotPresent',
    // flannel checks its iptables rules every 30 s, as kube-proxy does. Its default of 5 s causes 5 % of an idle Node's load.
    args: ['--ip-masq', '--kube-subnet-mgr', '--iptables-resync=30', ...(usesNodeAddress ? ['--iface=$(NODE_IP)'] : [])],
    resources: { requests: { cpu: '50m', memory: '50Mi' } },
    securityContext: { privileged: false, capabilities: { add: ['NET_ADMIN', 'NET_RAW'] } },
    env: [
      { name: 'POD_NAME', ...fieldRef('metadata.name') },
      { name: 'POD_NAMESPACE', ...fieldRef('metadata.namespace') },
      ...api,
      ...(usesNodeAddress ? [{ name: 'NODE_IP', ...fieldRef('status.hostIP') }] : []),
    ],
    volumeMounts: [
      { name: 'run', mountPath: '/run/flannel' },
      { name: 'config', mountPath: '/etc/kube-flannel/' },
      { name: 'xtables-lock', mountPath: '/run/xtables.lock' },
    ],
  };
  return {
    apiVersion: 'apps/v1',
    kind: 'DaemonSet',
    metadata: { name, ...inNamespace, labels },
    spec: {
      selector: { matchLabels: labels },
      template: {
        metadata: { labels },
        spec: {
          serviceAccountName: name,
          hostNetwork: true,
          priorityClassName: 'system-node-critical',
          // Nodes only become Ready through flannel, so it must tolerate all taints.
          tolerations: [{ operator: 'Exists' }],
          containers: policiesImage === undefined ? [container] : [container, policies],
          volumes: [
            { name: 'run', hostPath: { path: '/run/flannel', type: 'DirectoryOrCreate' } },
            { name: 'config', configMap: { name: 'flannel' } },
            { name: 'xtables-lock', hostPath: { path: '/run/xtables.lock', type: 'FileOrCreate' } },
          ],
        },
      },
    },
  };
}

function fieldRef(fieldPath: string) {
  return { valueFrom: { fieldRef: { fieldPath } } };
}
