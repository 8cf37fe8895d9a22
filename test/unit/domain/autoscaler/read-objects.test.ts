import { expect, test } from 'vitest';
import { whyNoPods, workloadSchema } from '../../../../api/schema/workloads.ts';
import { readClaims } from '../../../../domain/autoscaler/read/read-claims.ts';
import { readNode } from '../../../../domain/autoscaler/read/read-node.ts';
import { podsOf } from '../../../../domain/autoscaler/read/read-workloads.ts';

const claim = (name: string, spec: object) => ({ metadata: { name, namespace: 'default' }, spec });

const onlyOn = (key: string, value: string) => ({
  required: { nodeSelectorTerms: [{ matchExpressions: [{ key, operator: 'In' as const, values: [value] }] }] },
});

test('a volume claim can be used where its volume is, or where its StorageClass can create one', () => {
  const volumes = [
    { metadata: { name: 'pv-1', labels: { 'topology.kubernetes.io/zone': 'a__b' } }, spec: { csi: { driver: 'disk.example.com' } } },
    { metadata: { name: 'pv-2' }, spec: { nodeAffinity: onlyOn('kubernetes.io/hostname', 'node-1') } },
  ];
  const classes = [
    {
      metadata: { name: 'late' },
      provisioner: 'disk.example.com',
      volumeBindingMode: 'WaitForFirstConsumer',
      allowedTopologies: [{ matchLabelExpressions: [{ key: 'zone', values: ['a'] }] }],
    },
    { metadata: { name: 'early' }, volumeBindingMode: 'Immediate' },
  ];
  const claims = [
    claim('zoned', { volumeName: 'pv-1' }),
    claim('local', { volumeName: 'pv-2' }),
    claim('late', { storageClassName: 'late' }),
    claim('early', { storageClassName: 'early' }),
  ];
  expect(readClaims(claims, volumes, classes)).toEqual({
    'default/zoned': { state: 'Bound', driver: 'disk.example.com', zones: { 'topology.kubernetes.io/zone': ['a', 'b'] } },
    'default/local': {
      state: 'Bound',
      nodeAffinity: [{ expressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: ['node-1'] }] }],
    },
    'default/late': {
      state: 'WaitForFirstConsumer',
      driver: 'disk.example.com',
      nodeAffinity: [{ expressions: [{ key: 'zone', operator: 'In', values: ['a'] }] }],
    },
    'default/early': { state: 'Unbound' },
  });
});

const madeByHand = (zone: string, fields: object = {}) => {
  const nodeAffinity = onlyOn('zone', zone);
  return {
    metadata: { name: zone },
    spec: { storageClassName: 'by-hand', accessModes: ['ReadWriteOnce'], capacity: { storage: '10Gi' }, nodeAffinity, ...fields },
  };
};

test('a volume claim whose StorageClass has no provisioner can use volumes that are free, large enough and have its access mode', () => {
  const classes = [
    { metadata: { name: 'by-hand' }, provisioner: 'kubernetes.io/no-provisioner', volumeBindingMode: 'WaitForFirstConsumer' },
  ];
  const volumes = [
    madeByHand('a'),
    madeByHand('b', { claimRef: {} }),
    madeByHand('c', { capacity: { storage: '1Gi' } }),
    madeByHand('d', { accessModes: ['ReadOnlyMany'] }),
    madeByHand('e', { storageClassName: 'other' }),
    madeByHand('f'),
  ];
  const wanted = { storageClassName: 'by-hand', accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '5Gi' } } };
  expect(
    readClaims([claim('data', wanted), claim('large', { ...wanted, resources: { requests: { storage: '1Ti' } } })], volumes, classes),
  ).toEqual({
    'default/data': {
      state: 'WaitForFirstConsumer',
      nodeAffinity: ['a', 'f'].map((zone) => ({ expressions: [{ key: 'zone', operator: 'In', values: [zone] }] })),
    },
    'default/large': { state: 'Unbound' },
  });
});

test.each([
  ['has lost its volume', { spec: { volumeName: 'gone', storageClassName: 'late' } }],
  [
    'is being deleted',
    { metadata: { name: 'data', namespace: 'default', deletionTimestamp: '2026-12-20T10:00:00Z' }, spec: { volumeName: 'pv' } },
  ],
])('the autoscaler treats a volume claim that %s as unbound', (_what, fields) => {
  const classes = [{ metadata: { name: 'late' }, volumeBindingMode: 'WaitForFirstConsumer' }];
  expect(readClaims([{ ...claim('data', {}), ...fields }], [{ metadata: { name: 'pv' } }], classes)).toEqual({
    'default/data': { state: 'Unbound' },
  });
});

const spec = { containers: [{ name: 'a', image: 'a', resources: { limits: { cpu: '1', memory: '1Gi' }, requests: { cpu: '500m' } } }] };
const template = { metadata: { labels: { app: 'a' } }, spec };

test.each([
  ['Pod', { kind: 'Pod', metadata: { name: 'a' }, spec }, 1, undefined],
  ['Deployment', { kind: 'Deployment', metadata: { name: 'a' }, spec: { replicas: 3, template } }, 3, 'ReplicaSet'],
  ['Job', { kind: 'Job', metadata: { name: 'a' }, spec: { parallelism: 5, completions: 2, template } }, 2, 'Job'],
])(
  'the autoscaler derives count and requests of Pods from a %s manifest, using limits where requests are missing',
  (_kind, manifest, count, owner) => {
    const { podClass, ...pods } = podsOf(workloadSchema.parse(manifest));
    expect(pods).toEqual({ name: 'a', count });
    expect(podClass).toMatchObject({ namespace: 'default', requests: { cpu: 500, memory: 2 ** 30 } });
    expect(podClass.owner?.kind).toBe(owner);
  },
);

test('readNode reads a Node as the API returns it', () => {
  const node = {
    metadata: {
      name: 'n-1',
      creationTimestamp: '2026-12-20T10:00:00Z',
      labels: { zone: 'a' },
      annotations: { 'cluster-autoscaler.kubernetes.io/scale-down-disabled': 'true' },
    },
    spec: { unschedulable: true, taints: [{ key: 'spot', effect: 'NoSchedule' as const, timeAdded: '2026-12-20T10:00:00Z' }] },
    status: {
      allocatable: { cpu: '3900m', memory: '7Gi', pods: '110' },
      capacity: { cpu: '4' },
      conditions: [{ type: 'Ready', status: 'True', lastTransitionTime: '2026-12-20T10:01:00Z' }],
    },
  };
  expect(readNode(node)).toEqual({
    name: 'n-1',
    labels: { zone: 'a' },
    taints: [{ key: 'spot', effect: 'NoSchedule' }],
    allocatable: { cpu: 3900, memory: 7 * 2 ** 30, pods: 110 },
    capacity: { cpu: 4000 },
    createdAt: Date.UTC(2026, 11, 20, 10),
    readySince: Date.UTC(2026, 11, 20, 10, 1),
    cordoned: true,
    scaleDownDisabled: true,
  });
});

test.each([
  ['true', true],
  ['false', undefined],
  ['True', 'True'],
])('readNode reads the value %j of the annotation scale-down-disabled as %j', (value, disabled) => {
  const annotations = { 'cluster-autoscaler.kubernetes.io/scale-down-disabled': value };
  const node = { metadata: { name: 'n-1', creationTimestamp: '2026-12-20T10:00:00Z', annotations } };
  expect(readNode(node).scaleDownDisabled).toBe(disabled);
});

test.each([
  [{ kind: 'Service' }, 'it makes no Pods'],
  [{ kind: 'DaemonSet' }, 'its Pods run on existing Nodes and never cause a scale-up'],
  [{ kind: 'Pod', metadata: { annotations: { 'helm.sh/hook': 'test' } } }, 'only "helm test" makes it'],
  [{ kind: 'Job', metadata: { annotations: { 'helm.sh/hook': 'pre-install,pre-upgrade' } } }, undefined],
  [{ kind: 'Deployment' }, undefined],
  [{ kind: 'CronJob' }, undefined],
  [{}, undefined],
])('the autoscaler skips Helm chart objects that need no Node (%j, reason: %j)', (object, reason) => {
  expect(whyNoPods(object)).toBe(reason);
});

test('the autoscaler counts a CronJob as the Pods of one run', () => {
  const job = { parallelism: 3, template: { spec: { containers: [{ resources: { requests: { cpu: '1' } } }] } } };
  const cronJob = { kind: 'CronJob', metadata: { name: 'report' }, spec: { jobTemplate: { spec: job } } };
  expect(podsOf(workloadSchema.parse(cronJob))).toMatchObject({ count: 3, podClass: { owner: { kind: 'Job' }, requests: { cpu: 1000 } } });
});
