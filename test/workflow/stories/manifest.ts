import type { ApprovalGate } from '../../../api/approval-gates.ts';
import type { RotateKeys } from '../../../api/rotate-keys.ts';

export const versions = ['v1.36.8', 'v1.37.3'] as const;

/** A control plane or pool. `template` becomes the milliseconds that its Nodes need to start, so that a simulated Machine shows it. */
export type Group = { readonly name: string; readonly replicas: number; readonly template: number };

/** What a story's files say. All clusters of a fleet have the same. */
export type Manifest = {
  readonly version: string;
  readonly controlPlane: Group;
  readonly pools: readonly Group[];
  /** 1: workers are replaced without surge. */
  readonly maxUnavailable: 0 | 1;
  readonly isWindowClosed: boolean;
  readonly gate: ApprovalGate | undefined;
  readonly hasCheck: boolean;
  readonly hasMirror?: boolean;
  readonly nodeLabel: number;
  /** Log level of all kubelets. Once it is set, the manifest asks for changes in place. */
  readonly kubeletLevel?: number;
  /** Fields of the ClusterSafeguards. Undefined: the manifest has none. */
  readonly keys?: { readonly rotateKeys: RotateKeys; readonly secretsKey: number };
};

export const plainManifest: Manifest = {
  version: versions[0],
  controlPlane: { name: 'cp', replicas: 1, template: 1 },
  pools: [{ name: 'a', replicas: 2, template: 1 }],
  maxUnavailable: 0,
  isWindowClosed: false,
  gate: undefined,
  hasCheck: false,
  nodeLabel: 0,
};

/** Names each number, so that a revert lowers it. */
export const firstKeys = { rotateKeys: { all: 0, ca: 0, serviceAccount: 0, secrets: 0 }, secretsKey: 1 } as const;

/** The object that a manifest's ClusterCheck looks at. */
export const checkedObject = (ready: boolean) => ({
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  metadata: { namespace: 'shop', name: 'db' },
  status: { ready },
});

const startHour = new Date().getUTCHours();
const inHours = (hours: number): string => `${String((startHour + hours) % 24).padStart(2, '0')}:00`;

const [infrastructure, controlPlanes, bootstrap] = ['infrastructure', 'controlplane', 'bootstrap'].map(
  (part) => `${part}.cluster.x-k8s.io`,
);
const capi = (kind: string, name: string, spec: object, group = 'cluster.x-k8s.io') => ({
  apiVersion: `${group}/v1beta2`,
  kind,
  metadata: { name },
  spec,
});
const own = (kind: string, name: string, spec: object) => ({ apiVersion: 'slipway.dev/v1alpha1', kind, metadata: { name }, spec });
const machineRef = (name: string) => ({ infrastructureRef: { apiGroup: infrastructure, kind: 'DevMachineTemplate', name } });

export function renderCluster(clusterName: string, manifest: Manifest): string {
  const { version, controlPlane, pools, isWindowClosed, gate, hasCheck } = manifest;
  const name = `${clusterName}-${controlPlane.name}`;
  const cluster = capi('Cluster', clusterName, {
    clusterNetwork: { pods: { cidrBlocks: ['192.168.0.0/16'] } },
    infrastructureRef: { apiGroup: infrastructure, kind: 'DevCluster', name: clusterName },
    controlPlaneRef: { apiGroup: controlPlanes, kind: 'KubeadmControlPlane', name },
  });
  const changes = [controlPlane, ...pools].map((group) => ({ name: `${clusterName}-${group.name}`, minReplicas: 0, maxReplicas: 3 }));
  const check = { objects: { apiVersion: 'apps/v1', kind: 'StatefulSet' }, expression: 'object.status.ready', timeout: '10s' };
  return [
    { ...cluster, metadata: { name: clusterName, labels: { id: clusterName }, annotations: { 'slipway.dev/approve-before': gate } } },
    capi('DevCluster', clusterName, { backend: { inMemory: {} } }, infrastructure),
    capi(
      'KubeadmControlPlane',
      name,
      { replicas: controlPlane.replicas, version, machineTemplate: { spec: machineRef(name) }, kubeadmConfigSpec: kubeadmConfig(manifest) },
      controlPlanes,
    ),
    machineTemplate(name, controlPlane),
    ...pools.flatMap((pool) => poolDocuments(clusterName, pool, manifest)),
    ...(isWindowClosed
      ? [own('MaintenanceSchedule', clusterName, { clusterName, windows: [{ start: inHours(12), end: inHours(15) }] })]
      : []),
    ...(manifest.hasMirror === true ? [own('ClusterMirror', clusterName, { clusterName, changes })] : []),
    ...(manifest.keys ? [own('ClusterSafeguards', clusterName, { clusterName, ...manifest.keys })] : []),
    ...(hasCheck ? [own('ClusterCheck', clusterName, { clusterName, ...check })] : []),
  ]
    .map((document) => (manifest.kubeletLevel === undefined ? document : inPlace(document)))
    .map((document) => JSON.stringify(document))
    .join('\n---\n');
}

function inPlace(document: { readonly kind: string; readonly metadata: object }) {
  const metadata = { ...document.metadata, annotations: { 'slipway.dev/upgrade': 'in-place' } };
  return ['KubeadmControlPlane', 'MachineDeployment'].includes(document.kind) ? { ...document, metadata } : document;
}

function kubeadmConfig({ kubeletLevel }: Manifest) {
  return kubeletLevel === undefined
    ? {}
    : { joinConfiguration: { nodeRegistration: { kubeletExtraArgs: [{ name: 'v', value: String(kubeletLevel) }] } } };
}

function machineTemplate(name: string, { template }: Group) {
  const inMemory = { node: { provisioning: { startupDuration: `${template}ms` } } };
  return capi('DevMachineTemplate', name, { template: { spec: { backend: { inMemory } } } }, infrastructure);
}

function poolDocuments(clusterName: string, pool: Group, manifest: Manifest) {
  const { version, maxUnavailable, nodeLabel } = manifest;
  const name = `${clusterName}-${pool.name}`;
  const configRef = { apiGroup: bootstrap, kind: 'KubeadmConfigTemplate', name };
  return [
    capi('MachineDeployment', name, {
      clusterName,
      replicas: pool.replicas,
      selector: {},
      rollout: { strategy: { type: 'RollingUpdate', rollingUpdate: { maxUnavailable, maxSurge: 1 - maxUnavailable } } },
      template: {
        metadata: { labels: { 'node.cluster.x-k8s.io/story': `n${nodeLabel}` } },
        spec: { clusterName, version, bootstrap: { configRef }, ...machineRef(name) },
      },
    }),
    machineTemplate(name, pool),
    capi('KubeadmConfigTemplate', name, { template: { spec: kubeadmConfig(manifest) } }, bootstrap),
  ];
}

export function renderFleet(name: string, { approval }: { readonly approval: boolean }): string {
  const staging = { name: 'staging', clusterSelector: { matchLabels: { id: `${name}-staging` } }, soak: approval ? '1s' : '10s' };
  return JSON.stringify(own('Fleet', name, { waves: [staging, { name: 'production', approval }] }));
}
