import { describe, expect, test } from 'vitest';
import { parseQuantity } from '../../../../api/quantity.ts';
import { classifyPod } from '../../../../domain/autoscaler/read/classify-pod.ts';
import type { KubernetesContainer, KubernetesPod } from '../../../../domain/autoscaler/read/kubernetes-pod.ts';
import { PodTable } from '../../../../domain/autoscaler/read/pod-table.ts';
import { parseTime } from '../../../../domain/autoscaler/read/parse-time.ts';
import { kubernetesPod } from './support/pods.ts';

const asks = (cpu: string, restartPolicy?: string): KubernetesContainer => ({
  resources: { requests: { cpu } },
  ...(restartPolicy && { restartPolicy }),
});

const usual = { cpu: '100m', memory: '128Mi' };

describe('parseQuantity', () => {
  test.each([
    ['100m', 1000, 100],
    ['0.1', 1000, 100],
    ['1.5', 1000, 1500],
    ['100u', 1000, 1],
    ['1.0001', 1000, 1001],
    ['128Mi', 1, 134_217_728],
    ['1.5Gi', 1, 1_610_612_736],
    ['1e3', 1, 1000],
    ['5E', 1, 5e18],
    ['12E2', 1, 1200],
    ['100m', 1, 1],
    [2, 1000, 2000],
    ['', 1, undefined],
    ['-1', 1, undefined],
    ['1 Gi', 1, undefined],
    ['constructor', 1, undefined],
  ] as const)('parses the Kubernetes quantity %j, scaled by %i and rounded up, as %s', (text, scale, amount) => {
    expect(parseQuantity(text, scale)).toBe(amount);
  });
});

test.each([
  '2026-12-20T10:00:00Z',
  '2024-02-29T23:59:59Z',
  '1999-01-01T00:00:00Z',
  '2026-12-20T10:00:00.123456Z',
  '2026-12-20T10:00:00+01:00',
])('parseTime reads %s as Date.parse does', (text) => {
  expect(parseTime(text)).toBe(Date.parse(text));
});

describe('requests of a Pod', () => {
  test.each<readonly [string, Partial<KubernetesPod['spec']>, Readonly<Record<string, number>>]>([
    ['are the sum of its containers', { containers: [asks('100m'), asks('50m')] }, { cpu: 150 }],
    [
      'are those of an init container that needs more',
      { containers: [asks('100m')], initContainers: [asks('300m'), asks('200m')] },
      { cpu: 300 },
    ],
    [
      'include a sidecar, which runs beside the containers',
      { containers: [asks('100m')], initContainers: [asks('50m', 'Always')] },
      { cpu: 150 },
    ],
    [
      'include a sidecar only beside the init containers after it',
      { containers: [asks('100m')], initContainers: [asks('250m'), asks('50m', 'Always'), asks('220m')] },
      { cpu: 270 },
    ],
    ["include the Pod's overhead", { containers: [asks('100m')], overhead: { cpu: '10m', memory: '1Ki' } }, { cpu: 110, memory: 1024 }],
    [
      'are the Pod-level requests, if it has any, instead of those of its containers',
      { containers: [asks('100m'), asks('100m')], resources: { requests: { cpu: '150m' } } },
      { cpu: 150 },
    ],
    [
      'use the limit of a container without a request',
      { containers: [{ resources: { limits: { cpu: '1', memory: '1Mi' }, requests: { cpu: '500m' } } }] },
      { cpu: 500, memory: 2 ** 20 },
    ],
    [
      'include devices and storage',
      { containers: [{ resources: { limits: { 'nvidia.com/gpu': '2' }, requests: { 'ephemeral-storage': '1Gi' } } }] },
      { 'nvidia.com/gpu': 2, 'ephemeral-storage': 2 ** 30 },
    ],
  ])("a Pod's resource requests %s", (_what, spec, requests) => {
    expect(classifyPod(kubernetesPod({ spec })).requests).toEqual(requests);
  });
});

describe("the autoscaler's classes of equivalent Pods", () => {
  test('the autoscaler treats Pods as identical if they differ only in soft scheduling rules or projected volumes', () => {
    const plain = classifyPod(kubernetesPod());
    const spec = {
      affinity: { podAntiAffinity: {} },
      topologySpreadConstraints: [{ topologyKey: 'zone', maxSkew: 1, whenUnsatisfiable: 'ScheduleAnyway' }],
      volumes: [{ name: 'kube-api-access-x7f2p' }],
    };
    expect(classifyPod(kubernetesPod({ spec }))).toEqual(plain);
  });

  test("the autoscaler collects a Pod's host ports from containers and sidecars, not from ordinary init containers", () => {
    const spec = {
      containers: [{ ports: [{ hostPort: 80, hostIP: '0.0.0.0' }, { containerPort: 8080 }] }],
      initContainers: [{ ports: [{ hostPort: 81 }] }, { ports: [{ hostPort: 82, protocol: 'UDP' }], restartPolicy: 'Always' }],
    };
    expect(classifyPod(kubernetesPod({ spec })).hostPorts).toEqual([
      { protocol: 'TCP', port: 80 },
      { protocol: 'UDP', port: 82 },
    ]);
  });

  test("matchLabelKeys add the Pod's own label values, and keys that the Pod lacks are skipped", () => {
    const rule = { topologyKey: 'zone', maxSkew: 1 };
    const labelSelector = { matchLabels: { app: 'web' } };
    const topologySpreadConstraints = [{ ...rule, whenUnsatisfiable: 'DoNotSchedule', labelSelector, matchLabelKeys: ['app', 'absent'] }];
    expect(classifyPod(kubernetesPod({ spec: { topologySpreadConstraints } })).spread).toEqual([
      { ...rule, labels: { ...labelSelector, matchExpressions: [{ key: 'app', operator: 'In', values: ['web'] }] } },
    ]);
  });

  test("the autoscaler counts a Pod's local volumes as local storage unless safe-to-evict-local-volumes names them", () => {
    const volumes = [
      { name: 'cache', emptyDir: {} },
      { name: 'shared', emptyDir: { medium: 'Memory' } },
      { name: 'host', hostPath: {} },
    ];
    const annotations = { 'cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes': 'cache, other' };
    expect(classifyPod(kubernetesPod({ spec: { volumes } })).localVolumes).toEqual(['cache', 'host']);
    expect(classifyPod(kubernetesPod({ spec: { volumes }, metadata: { annotations } })).localVolumes).toEqual(['host']);
  });
});

describe("the autoscaler's table of Pods", () => {
  const nodes = [{ name: 'n-1' }, { name: 'n-2' }];
  const apart = { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: 'zone', labelSelector: {} }] };

  test('the autoscaler puts Pods with the same specification into one class, however many classes their owner has', () => {
    const table = new PodTable();
    const pods = Array.from({ length: 60 }, (_, index) => kubernetesPod({ spec: { containers: [asks(`${100 + (index % 20)}m`)] } }));
    for (const pod of pods) table.set(pod);
    expect(table.rowsFor(nodes).classes).toHaveLength(20);
    expect(table.rowsFor(nodes).pods).toHaveLength(60);
  });

  test.each<readonly [string, Parameters<typeof kubernetesPod>[0], boolean]>([
    ['get separate classes if they differ by a label', { metadata: { labels: { app: 'web', track: 'new' } } }, false],
    ['get separate classes if one lacks a label', { metadata: { labels: {} } }, false],
    ['get separate classes if they differ by a request', { spec: { containers: [asks('100m')] } }, false],
    [
      'get separate classes if they differ only by a GPU limit',
      { spec: { containers: [{ resources: { requests: usual, limits: { 'nvidia.com/gpu': '1' } } }] } },
      false,
    ],
    [
      'get separate classes if one has an extra container',
      { spec: { containers: [{ resources: { requests: usual } }, asks('1m')] } },
      false,
    ],
    ['get separate classes if they differ by an init container', { spec: { initContainers: [asks('2')] } }, false],
    [
      'get separate classes if they differ by a host port',
      { spec: { containers: [{ resources: { requests: usual }, ports: [{ containerPort: 80, hostPort: 80 }] }] } },
      false,
    ],
    ['get separate classes if they differ by a toleration', { spec: { tolerations: [{ key: 'gpu', operator: 'Exists' }] } }, false],
    ['get separate classes if they differ by a nodeSelector', { spec: { nodeSelector: { disk: 'fast' } } }, false],
    ['get separate classes if they differ by an anti-affinity', { spec: { affinity: { podAntiAffinity: apart } } }, false],
    ['get separate classes if they differ by a local volume', { spec: { volumes: [{ name: 'cache', emptyDir: {} }] } }, false],
    [
      'get separate classes if they differ by the annotation safe-to-evict',
      { metadata: { annotations: { 'cluster-autoscaler.kubernetes.io/safe-to-evict': 'false' } } },
      false,
    ],
    [
      'get separate classes if they differ by the annotation daemonset-pod',
      { metadata: { annotations: { 'cluster-autoscaler.kubernetes.io/daemonset-pod': 'true' } } },
      false,
    ],
    ['share a class if they differ only by the name of the token volume', { spec: { volumes: [{ name: 'kube-api-access-x7f2p' }] } }, true],
    [
      'share a class if they differ only by an annotation that the autoscaler does not read',
      { metadata: { annotations: { 'kubectl.kubernetes.io/restartedAt': 'now' } } },
      true,
    ],
  ])('for the autoscaler, two Pods of one owner %s', (_what, parts, isSame) => {
    const table = new PodTable();
    for (const pod of [kubernetesPod(), kubernetesPod(parts), kubernetesPod(parts), kubernetesPod()]) table.set(pod);
    expect(table.rowsFor(nodes).pods.map(([, podClass]) => podClass)).toEqual(isSame ? [0, 0, 0, 0] : [0, 1, 1, 0]);
  });

  test('the autoscaler lists a Pod on the Node where it runs or is nominated, and omits finished and unscheduled Pods', () => {
    const table = new PodTable();
    const pending = kubernetesPod();
    table.set(pending);
    table.set(kubernetesPod({ spec: { containers: [], nodeName: 'n-2' }, status: { phase: 'Running' } }));
    table.set(kubernetesPod({ status: { phase: 'Pending', nominatedNodeName: 'n-1' } }));
    table.set(kubernetesPod({ spec: { containers: [], nodeName: 'elsewhere' }, status: { phase: 'Running' } }));
    table.set(kubernetesPod({ status: { phase: 'Pending' } }));
    table.set(kubernetesPod({ spec: { containers: [], nodeName: 'n-1' }, status: { phase: 'Succeeded' } }));
    expect(table.rowsFor(nodes).pods.map(([, , node]) => node)).toEqual([-1, 1, 0]);
    table.set({ ...pending, status: { phase: 'Succeeded' } });
    expect(table.rowsFor(nodes).pods.map(([, , node]) => node)).toEqual([1, 0]);
  });

  test("the autoscaler's Pod table finds each of 2,500 Pods again when it changes or is deleted", () => {
    const table = new PodTable();
    const pods = Array.from({ length: 2500 }, () => kubernetesPod());
    for (const pod of pods) table.add(pod);
    for (const pod of pods) table.set({ ...pod, spec: { ...pod.spec, nodeName: 'n-1' } });
    expect(new Set(table.uids())).toEqual(new Set(pods.map(({ metadata }) => metadata.uid)));
    for (const { metadata } of pods.slice(0, 2499)) table.delete(metadata.uid);
    expect(table.rowsFor(nodes).pods).toEqual([[pods[2499]?.metadata.name, 0, 0, expect.any(Number)]]);
  });

  test("a deleted Pod leaves neither a row nor a class in the autoscaler's Pod table", () => {
    const table = new PodTable();
    const pod = kubernetesPod();
    table.set(pod);
    table.set(pod);
    table.delete(pod.metadata.uid);
    table.delete(pod.metadata.uid);
    expect(table.rowsFor(nodes)).toEqual({ classes: [], pods: [] });
    table.set(kubernetesPod({ metadata: { deletionTimestamp: '2026-12-20T10:00:30Z' } }));
    expect(table.rowsFor(nodes).pods).toEqual([[expect.any(String), 0, -1, Date.UTC(2026, 11, 20, 10), Date.UTC(2026, 11, 20, 10, 0, 30)]]);
  });
});
