import { describe, expect, test } from 'vitest';
import { readNodeGroup } from '../../../api/node-group.ts';
import { set, writeManifest } from './support/small-manifest.ts';
import { problemsIn } from './support/parse-good.ts';

const sizes = (min: string, max: string) => ({
  'cluster.x-k8s.io/cluster-api-autoscaler-node-group-min-size': min,
  'cluster.x-k8s.io/cluster-api-autoscaler-node-group-max-size': max,
});
const capacity = (fields: Readonly<Record<string, string>>) =>
  Object.fromEntries(Object.entries(fields).map(([name, value]) => [`capacity.cluster-autoscaler.kubernetes.io/${name}`, value]));

describe('whether a MachineDeployment is a node group of the autoscaler', () => {
  test.each([
    ['without size annotations it is no node group', {}, undefined],
    [
      'with only a maximum size it is a node group with minimum 0',
      { 'cluster.x-k8s.io/cluster-api-autoscaler-node-group-max-size': '3' },
      { minSize: 0, maxSize: 3 },
    ],
    ['with a minimum and a maximum size it is a node group', sizes('1', '3'), { minSize: 1, maxSize: 3 }],
    ['with equal minimum and maximum sizes it is a node group', sizes('2', '2'), { minSize: 2, maxSize: 2 }],
    ['with a maximum size of 0 it is no node group', sizes('0', '0'), undefined],
    ['with a minimum above the maximum it is no node group', sizes('4', '3'), undefined],
  ])("a MachineDeployment's annotations decide whether it is autoscaled: %s", (_what, annotations, group) => {
    const { group: found } = readNodeGroup(annotations);
    expect(found && { minSize: found.minSize, maxSize: found.maxSize }).toEqual(group);
  });
});

describe('autoscaler annotations that describe the Nodes of a node group', () => {
  test("the autoscaler annotations give a node group's capacity, labels, taints, volume limits and options", () => {
    const annotations = {
      ...sizes('0', '5'),
      ...capacity({
        cpu: '3500m',
        memory: '16Gi',
        'ephemeral-disk': '100Gi',
        'gpu-type': 'nvidia.com/gpu',
        'gpu-count': '2',
        maxPods: '50',
        labels: 'disk=ssd,empty=',
        taints: 'gpu=yes:NoSchedule,spot:NoExecute',
        'csi-driver': 'ebs.csi.aws.com=25',
      }),
      'cluster.x-k8s.io/autoscaling-options-scaledownutilizationthreshold': '0.7',
      'cluster.x-k8s.io/autoscaling-options-scaledownunneededtime': '1h30m',
    };
    const { known, ...read } = readNodeGroup(annotations);
    expect(known).toEqual(expect.arrayContaining(Object.keys(annotations)));
    expect(read).toEqual({
      problems: [],
      notes: [],
      group: {
        minSize: 0,
        maxSize: 5,
        capacity: { cpu: 3500, memory: 16 * 2 ** 30, 'ephemeral-storage': 100 * 2 ** 30, 'nvidia.com/gpu': 2, pods: 50 },
        labels: { disk: 'ssd', empty: '' },
        taints: [
          { key: 'gpu', value: 'yes', effect: 'NoSchedule' },
          { key: 'spot', effect: 'NoExecute' },
        ],
        volumeLimits: { 'ebs.csi.aws.com': 25 },
        options: { scaleDownUtilizationThreshold: 0.7, scaleDownUnneededTime: 5_400_000 },
      },
    });
  });

  test.each([
    ['memory without cpu', capacity({ memory: '1Gi' }), /must both be set/],
    ['a device without its count', capacity({ cpu: '1', memory: '1Gi', 'gpu-type': 'nvidia.com/gpu' }), /gpu-count/],
  ])('%s in the capacity annotations causes a note but no error, and the node group is still autoscaled', (_what, annotations, note) => {
    const { group, notes, problems } = readNodeGroup({ ...sizes('0', '3'), ...annotations });
    expect([notes.map(({ message }) => message).join(), problems]).toEqual([expect.stringMatching(note), []]);
    expect(group).toMatchObject({ maxSize: 3, taints: [], options: {} });
  });
});

const size = 'cluster.x-k8s.io/cluster-api-autoscaler-node-group-';
const option = 'cluster.x-k8s.io/autoscaling-options-';
const ofNode = 'capacity.cluster-autoscaler.kubernetes.io/';

describe('an autoscaler annotation without the required number, quantity or duration', () => {
  test.each<readonly [annotation: string, value: string, expected: string]>([
    [`${size}min-size`, '3x', 'write a whole number such as "1"'],
    [`${size}min-size`, '', 'write a whole number such as "1"'],
    [`${size}min-size`, '-1', 'write a whole number such as "1"'],
    [`${size}min-size`, '4', 'use at most "3", or a larger max-size'],
    [`${size}max-size`, 'three', 'write a whole number such as "5"'],
    [`${ofNode}cpu`, 'four', 'write a quantity such as "4" or "16Gi"'],
    [`${ofNode}memory`, '16 GB', 'write a quantity such as "4" or "16Gi"'],
    [`${ofNode}ephemeral-disk`, 'large', 'write a quantity such as "4" or "16Gi"'],
    [`${ofNode}gpu-count`, 'one', 'write a quantity such as "4" or "16Gi"'],
    [`${ofNode}maxPods`, '1e2', 'write a whole number such as "110"'],
    [`${ofNode}taints`, 'a=b', 'write "key=value:Effect,…"'],
    [`${ofNode}labels`, 'ssd', 'write "key=value,…"'],
    [`${ofNode}csi-driver`, 'ebs.csi.aws.com', 'write "driver=limit,…"'],
    [`${option}scaledownutilizationthreshold`, '50', 'write a share from 0 to 1, such as "0.5"'],
    [`${option}scaledowngpuutilizationthreshold`, '50%', 'write a share from 0 to 1, such as "0.5"'],
    [`${option}scaledownunneededtime`, '10', 'write a duration such as "10m"'],
    [`${option}scaledownunreadytime`, 'soon', 'write a duration such as "10m"'],
    [`${option}maxnodeprovisiontime`, '15 min', 'write a duration such as "10m"'],
    [`${option}maxnodestartuptime`, '-1m', 'write a duration such as "10m"'],
  ])('a malformed autoscaler annotation is refused in a manifest: %s: "%s"', (annotation, value, expected) => {
    const annotations = { ...sizes('0', '3'), [annotation]: value };
    const problems = problemsIn(writeManifest(set('MachineDeployment', 'metadata.annotations', annotations)));
    expect(problems).toMatchObject([{ path: expect.stringContaining(annotation), expected }]);
  });

  test.each([sizes('3x', '5'), sizes('1', '5x')])(
    'a malformed annotation turns autoscaling off for a MachineDeployment that an older release has stored: %j',
    (annotations) => {
      expect(readNodeGroup(annotations).group).toBeUndefined();
    },
  );
});
