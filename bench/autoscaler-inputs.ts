import { randomUUID } from 'node:crypto';
import type { AutoscalerInput, NodeFacts, NodeGroup, PodRow } from '../domain/autoscaler/input.ts';
import type { KubernetesPod } from '../domain/autoscaler/read/kubernetes-pod.ts';
import { NO_MEMORY } from '../domain/autoscaler/memory.ts';
import type { PodClass } from '../domain/autoscaler/pod-class.ts';
import { DEFAULT_SETTINGS } from '../domain/autoscaler/settings.ts';

const now = Date.UTC(2026, 11, 20);
const hour = 3_600_000;
const MiB = 2 ** 20;
const zoneKey = 'topology.kubernetes.io/zone';

const nothing = {
  now,
  seed: 'bench',
  settings: DEFAULT_SETTINGS,
  nodes: [],
  budgets: [],
  daemonSets: [],
  claims: {},
  namespaces: {},
  memory: NO_MEMORY,
};

function group(name: string, capacity: NodeGroup['capacity'] & object, fields: Partial<NodeGroup> = {}): NodeGroup {
  return {
    namespace: 'default',
    name,
    minSize: 0,
    maxSize: 5000,
    target: 0,
    capacity,
    labels: {},
    taints: [],
    options: {},
    manifest: { labels: {}, taints: [] },
    unregistered: [],
    ...fields,
  };
}

const shapes = [
  { name: 'small', count: 50_000, cpu: 50, memory: 100 },
  { name: 'large', count: 1000, cpu: 95, memory: 190 },
];

/** Returns autoscaler input that reproduces the workload of Cluster Autoscaler's published benchmark. */
export function publishedCase(): AutoscalerInput {
  const classes = shapes.map(({ name, cpu, memory }): PodClass => ({
    namespace: 'default',
    labels: { app: name },
    owner: { kind: 'ReplicaSet', name },
    requests: { cpu, memory: memory * MiB },
  }));
  const pods = shapes.flatMap(({ name, count }, index) =>
    Array.from({ length: count }, (_, place): PodRow => [`${name}-${place}`, index, -1, now - hour]),
  );
  return {
    ...nothing,
    settings: { ...DEFAULT_SETTINGS, maxNodesPerScaleup: 5000 },
    nodeGroups: [group('md', { cpu: 1000, memory: 5000 * MiB, pods: 100 })],
    classes,
    pods,
  };
}

/** Returns the Pods of Cluster Autoscaler's published benchmark as Kubernetes API objects. */
export function publishedPods(): readonly KubernetesPod[] {
  return shapes.flatMap(({ name, count, cpu, memory }) =>
    Array.from({ length: count }, (_, place): KubernetesPod => ({
      metadata: {
        name: `${name}-${place}`,
        namespace: 'default',
        uid: randomUUID(),
        creationTimestamp: '2026-12-20T00:00:00Z',
        labels: { app: name, 'pod-template-hash': '5d8f7c' },
        ownerReferences: [{ kind: 'ReplicaSet', name, uid: name, controller: true }],
      },
      spec: {
        containers: [
          {
            resources: { requests: { cpu: `${cpu}m`, memory: `${memory}Mi` }, limits: { memory: `${memory}Mi` } },
            ports: [{ containerPort: 8080, protocol: 'TCP' }],
          },
        ],
        priority: 0,
        tolerations: ['not-ready', 'unreachable'].map((key) => ({
          key: `node.kubernetes.io/${key}`,
          operator: 'Exists' as const,
          effect: 'NoExecute',
        })),
        volumes: [{ name: `kube-api-access-${place}` }],
      },
      status: { phase: 'Pending', conditions: [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable' }] },
    })),
  );
}

/** Returns autoscaler input for a large cluster: ten node groups, a fifth of the Nodes almost unused, and 500 growing Deployments. */
export function busyCluster(): AutoscalerInput {
  const zones = ['a', 'b', 'c'];
  const capacity = { cpu: 16_000, memory: 64 * 1024 * MiB, pods: 110 };
  const nodeGroups = Array.from({ length: 10 }, (_, index) =>
    group(`md-${index}`, capacity, {
      target: 100,
      maxSize: 500,
      manifest: { labels: { [zoneKey]: zones[index % 3] ?? '', pool: `p-${Math.floor(index / 3)}` }, taints: [] },
    }),
  );
  const nodes = Array.from({ length: 1000 }, (_, index): NodeFacts => {
    const { name, manifest } = nodeGroups[index % 10] ?? group('', capacity);
    const node = `${name}-${index}`;
    return {
      name: node,
      group: name,
      labels: { ...manifest.labels, 'kubernetes.io/hostname': node },
      taints: [],
      allocatable: capacity,
      capacity,
      createdAt: now - hour,
      readySince: now - hour,
    };
  });
  const running = Array.from({ length: 1000 }, (_, index) => deployment(`run-${index}`, index));
  const waiting = Array.from({ length: 500 }, (_, index) => deployment(`new-${index}`, index, index % 5 === 0));
  const pods = nodes.flatMap((_node, index) =>
    Array.from({ length: index % 5 === 0 ? 10 : 35 }, (_, place): PodRow => [
      `run-${index}-${place}`,
      (index * 7 + place * 13) % 1000,
      index,
      now - hour,
    ]),
  );
  const pending = waiting.flatMap((_class, index) =>
    Array.from({ length: 10 }, (_, place): PodRow => [`new-${index}-${place}`, 1000 + index, -1, now - hour]),
  );
  return { ...nothing, nodeGroups, nodes, classes: [...running, ...waiting], pods: [...pods, ...pending] };
}

function deployment(name: string, index: number, isSpread = false): PodClass {
  const own = { matchLabels: { app: name } };
  return {
    namespace: `team-${index % 20}`,
    labels: { app: name },
    owner: { kind: 'ReplicaSet', name },
    requests: { cpu: 200 + (index % 17) * 25, memory: (512 + (index % 13) * 128) * MiB },
    antiAffinity: [{ topologyKey: 'kubernetes.io/hostname', pods: { labels: own, namespaces: [`team-${index % 20}`] } }],
    ...(isSpread && { spread: [{ topologyKey: zoneKey, maxSkew: 1, labels: own }] }),
  };
}
