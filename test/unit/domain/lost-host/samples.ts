import type { DesiredCluster } from '../../../../api/desired-cluster.ts';
import { generateManifest } from '../../../../api/generate/manifest.ts';
import { parseManifest } from '../../../../api/read/parse-manifest.ts';
import type { WatchedNode } from '../../../../domain/health/judge-nodes.ts';
import type { DnsFacts } from '../../../../domain/lost-host/spread-dns.ts';

export function onHosts(controlPlaneMachineCount: number, workerMachineCount: number): DesiredCluster {
  const options = { name: 'demo', kubernetesVersion: 'v1.37.3', infrastructure: 'ssh', virtualAddress: '192.0.2.100' } as const;
  const parsed = parseManifest(generateManifest({ ...options, controlPlaneMachineCount, workerMachineCount }));
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return parsed.cluster;
}

const key = 'node-role.kubernetes.io/control-plane';
export const workerNode = (name: string): WatchedNode => ({ name, labels: {}, annotations: {}, taints: [], conditions: [] });
export const controlPlaneNode = (name: string): WatchedNode => ({
  ...workerNode(name),
  labels: { [key]: '' },
  taints: [{ key, effect: 'NoSchedule' }],
});

export const named = (name: string, annotations = {}) => ({ metadata: { name, uid: `uid-${name}`, annotations } });

/** Returns kubeadm's Deployment of CoreDNS, with changes of its Pod's specification. */
export function coreDns(changes: object = {}, { replicas = 2, annotations = {} } = {}) {
  const spec = {
    serviceAccountName: 'coredns',
    containers: [{ image: 'coredns:v1', resources: { limits: { memory: '170Mi' }, requests: { cpu: '100m' } }, ports: [{}] }],
    volumes: [{ configMap: { name: 'coredns' } }],
    affinity: { podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [] } },
    ...changes,
  };
  return { ...named('coredns'), spec: { replicas, template: { metadata: { labels: { 'k8s-app': 'kube-dns' }, annotations }, spec } } };
}

export const afterKubeadm: DnsFacts = {
  namespace: named('kube-system'),
  deployment: coreDns(),
  service: { spec: {} },
  daemonSets: [named('kube-proxy')],
  budgets: [],
};
