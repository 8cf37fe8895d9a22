import { expect, test } from 'vitest';
import { decideNodeUpdate } from '../../../../domain/node/node-update.ts';

const brought = (labels: string, taints: string) => ({
  'cluster.x-k8s.io/labels-from-machine': labels,
  'cluster.x-k8s.io/annotations-from-machine': '',
  'cluster.x-k8s.io/taints-from-machine': taints,
});
const notReady = { key: 'node.kubernetes.io/not-ready', effect: 'NoSchedule', timeAdded: 'then' };
const own = { key: 'example.com/own', value: 'yes', effect: 'NoExecute' } as const;
const node = {
  labels: { 'kubernetes.io/hostname': 'w-1', 'node.cluster.x-k8s.io/pool': 'a', 'node.cluster.x-k8s.io/old': 'x' },
  annotations: {
    'example.com/note': 'theirs',
    ...brought('node.cluster.x-k8s.io/old,node.cluster.x-k8s.io/pool', 'example.com/own:NoExecute'),
  },
  taints: [notReady, own],
};
const same = {
  labels: { 'node.cluster.x-k8s.io/pool': 'a', 'node.cluster.x-k8s.io/old': 'x' },
  annotations: node.annotations,
  taints: [own],
};

test('a Node with the wanted labels, annotations and taints is not updated', () => {
  expect(decideNodeUpdate(node, same)).toBeUndefined();
});

test('a Node update removes labels that Slipway had set and the Machine no longer wants, but keeps labels that others have set', () => {
  const wanted = { labels: { 'node.cluster.x-k8s.io/pool': 'b' }, annotations: brought('node.cluster.x-k8s.io/pool', ''), taints: [] };
  expect(decideNodeUpdate(node, wanted)).toEqual({
    labels: { 'node.cluster.x-k8s.io/pool': 'b', 'node.cluster.x-k8s.io/old': null },
    annotations: { 'cluster.x-k8s.io/labels-from-machine': 'node.cluster.x-k8s.io/pool', 'cluster.x-k8s.io/taints-from-machine': '' },
    taints: [notReady],
  });
});

test.each([
  { name: 'a new value replaces the old one', wanted: [{ ...own, value: 'no' }], taints: [notReady, { ...own, value: 'no' }] },
  {
    name: 'the same key with another effect is another taint',
    wanted: [{ ...own, effect: 'NoSchedule' }],
    taints: [notReady, { ...own, effect: 'NoSchedule' }],
  },
  {
    name: 'a new taint is added',
    wanted: [own, { key: 'a', effect: 'NoSchedule' }],
    taints: [notReady, own, { key: 'a', effect: 'NoSchedule' }],
  },
] as const)("Slipway updates a Node's taints by key and effect: $name", ({ wanted, taints }) => {
  expect(decideNodeUpdate(node, { ...same, taints: wanted })?.taints).toEqual(taints);
});

test('a wanted taint that the Node already has needs no update', () => {
  const untracked = { ...node, annotations: { 'example.com/note': 'theirs' } };
  expect(decideNodeUpdate(untracked, { labels: {}, annotations: {}, taints: [own] })).toBeUndefined();
});

test("a Node update that specifies no taints leaves the Node's taints unchanged", () => {
  const annotations = brought('node.cluster.x-k8s.io/old,node.cluster.x-k8s.io/pool', 'example.com/own:NoExecute');
  expect(decideNodeUpdate(node, { labels: same.labels, annotations })).toBeUndefined();
});

test('a manifest without taints removes those that an earlier one has set', () => {
  const { 'cluster.x-k8s.io/taints-from-machine': _list, ...annotations } = node.annotations;
  expect(decideNodeUpdate(node, { ...same, annotations, taints: [] })).toEqual({
    labels: {},
    annotations: { 'cluster.x-k8s.io/taints-from-machine': null },
    taints: [notReady],
  });
});
