import { describe, expect, test } from 'vitest';
import type { Taint } from '../../../../api/taint.ts';
import { decideAutoscaling } from '../../../../domain/autoscaler/decide/decide-autoscaling.ts';
import type { VolumeClaim } from '../../../../domain/autoscaler/input.ts';
import type { NodeSelectorRequirement, PodClass, Toleration } from '../../../../domain/autoscaler/pod-class.ts';
import { app, group, input, node, now, pods } from './support/inputs.ts';

const zoneKey = 'topology.kubernetes.io/zone';

/** Returns why a Pod does not fit on a new Node; undefined if the group grows for it. */
function refuse(
  fields: Partial<PodClass>,
  { taints = [], ...facts }: Parameters<typeof input>[0] & { readonly taints?: readonly Taint[] } = {},
) {
  const nodeGroups = [group('md', { manifest: { labels: { [zoneKey]: 'a', size: '10' }, taints } })];
  const { waiting } = decideAutoscaling(input({ nodeGroups, classes: [app('web', fields)], pods: pods(0, -1, 1), ...facts }));
  return waiting.find(({ podClass }) => podClass === 0)?.groups['md'];
}

const asks = (key: string, operator: NodeSelectorRequirement['operator'], ...values: readonly string[]) => ({
  nodeAffinity: [{ expressions: [{ key, operator, values }] }],
});

const claim = (fields: Partial<VolumeClaim>): Readonly<Record<string, VolumeClaim>> => ({ 'default/data': { state: 'Bound', ...fields } });

const port = (ip?: string) => ({ hostPorts: [{ protocol: 'TCP', port: 80, ...(ip !== undefined && { ip }) }] });

describe('node affinity', () => {
  test.each<readonly [string, Partial<PodClass>, boolean]>([
    ['In matches one of several values', asks('size', 'In', '5', '10'), true],
    ['NotIn matches a missing key', asks('absent', 'NotIn', 'a'), true],
    ['DoesNotExist matches a missing key', asks('absent', 'DoesNotExist'), true],
    ['Exists does not match a missing key', asks('absent', 'Exists'), false],
    ['Gt matches a larger number', asks('size', 'Gt', '9'), true],
    ['Gt and Lt compare numbers by value, not as strings', asks('size', 'Lt', '9'), false],
    ['a value that is not a number matches neither Gt nor Lt', asks(zoneKey, 'Gt', '1'), false],
    ['an empty term matches nothing', { nodeAffinity: [{}] }, false],
    ['a Node needs to match only one of several terms', { nodeAffinity: [{}, ...asks('size', 'Exists').nodeAffinity] }, true],
    ['a Node must match the nodeSelector as well as the affinity', { nodeSelector: { size: '11' }, ...asks('size', 'Exists') }, false],
    [
      'a Pod bound to one Node by name fits no new Node',
      { nodeAffinity: [{ fields: [{ key: 'metadata.name', operator: 'In', values: ['n-1'] }] }] },
      false,
    ],
  ])("in a Pod's node affinity, %s", (_what, fields, fits) => {
    expect(refuse(fields) === undefined).toBe(fits);
  });
});

describe("taints in the autoscaler's scheduling simulation", () => {
  const taint = { key: 'gpu', value: 'yes', effect: 'NoSchedule' } as const;

  test.each<readonly [string, Toleration | undefined, Taint, boolean]>([
    ['a Pod without a toleration does not fit', undefined, taint, false],
    ['PreferNoSchedule needs no toleration', undefined, { ...taint, effect: 'PreferNoSchedule' }, true],
    ['a toleration without a key matches all', { operator: 'Exists' }, taint, true],
    ['a toleration without an effect matches any', { key: 'gpu', operator: 'Exists' }, taint, true],
    ['a different effect does not match', { key: 'gpu', operator: 'Exists', effect: 'NoExecute' }, taint, false],
    ['the default operator is Equal', { key: 'gpu', value: 'yes' }, taint, true],
    ['a different value does not match', { key: 'gpu', value: 'no' }, taint, false],
  ])('the autoscaler checks a toleration against a taint: %s', (_what, toleration, each, fits) => {
    expect(refuse(toleration === undefined ? {} : { tolerations: [toleration] }, { taints: [each] })).toEqual(
      fits ? undefined : { code: 'Taint', taint: 'gpu=yes:NoSchedule' },
    );
  });
});

describe("volumes in the autoscaler's scheduling simulation", () => {
  test.each<readonly [string, Readonly<Record<string, VolumeClaim>>, string | undefined]>([
    ["fits a Node if its volume is in the Node's zone", claim({ zones: { [zoneKey]: ['a', 'b'] } }), undefined],
    ['does not fit a Node if its volume is in another zone', claim({ zones: { [zoneKey]: ['c'] } }), 'VolumeZone'],
    [
      "fits a Node if the deprecated zone label of its volume names the Node's zone",
      claim({ zones: { 'failure-domain.beta.kubernetes.io/zone': ['a'] } }),
      undefined,
    ],
    ['fits a Node if its volume is ReadWriteOncePod and unused', claim({ forOnePod: true }), undefined],
    [
      'does not fit a Node if its volume is local to another Node',
      claim({ nodeAffinity: [{ expressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: ['n-1'] }] }] }),
      'VolumeZone',
    ],
    ['fits a Node if its claim waits for the first consumer', claim({ state: 'WaitForFirstConsumer' }), undefined],
    [
      'does not fit a Node if its claim waits for the first consumer in another zone',
      claim({ state: 'WaitForFirstConsumer', nodeAffinity: [{ expressions: [{ key: zoneKey, operator: 'In', values: ['c'] }] }] }),
      'VolumeZone',
    ],
    ['does not fit a Node if its claim is unbound', claim({ state: 'Unbound' }), 'VolumeUnbound'],
    ['does not fit a Node if its claim does not exist', {}, 'VolumeUnbound'],
  ])('a Pod %s', (_what, claims, code) => {
    expect(refuse({ claims: ['data'] }, { claims })?.code).toBe(code);
  });

  test('a Node takes no more volumes than its CSI driver allows', () => {
    const facts = { classes: [app('web', { claims: ['data'] })], claims: claim({ driver: 'csi' }), pods: pods(0, -1, 4) };
    const grown = (volumeLimits?: Readonly<Record<string, number>>) =>
      decideAutoscaling(input({ ...facts, nodeGroups: [group('md', volumeLimits && { volumeLimits })] })).scaleUp?.groups;
    expect(grown({ csi: 2 })).toEqual([{ group: 'md', from: 0, to: 2 }]);
    expect(grown()).toEqual([{ group: 'md', from: 0, to: 1 }]);
  });
});

test('the autoscaler finds no Node for a Pod that uses ResourceClaims, because it does not support them', () => {
  expect(refuse({ dynamicResources: true })).toEqual({ code: 'DynamicResources' });
});

describe("placing identical pending Pods on existing Nodes in the autoscaler's simulation", () => {
  const own = { matchLabels: { app: 'web' } };
  const hostname = 'kubernetes.io/hostname';
  const selected = { labels: own, namespaces: ['default'] };
  const other = { labels: { matchLabels: { app: 'other' } }, namespaces: ['default'] };
  const two = [node('n-1', { labels: { [zoneKey]: 'a' } }), node('n-2', { labels: { [zoneKey]: 'b' } })];

  test.each<readonly [string, Partial<PodClass>, Partial<PodClass>, number]>([
    ['places as many Pods as there is room for', {}, {}, 8],
    ['places one Pod on each Node if they use a host port', port(), {}, 2],
    ['places none on a Node where a running Pod has their host port on all addresses', port('10.0.0.1'), port(), 1],
    ['places one on a Node where a running Pod has their host port on another address', port('10.0.0.1'), port('10.0.0.2'), 2],
    [
      'places one Pod on each Node if they have anti-affinity to each other',
      { antiAffinity: [{ topologyKey: hostname, pods: selected }] },
      {},
      2,
    ],
    [
      'places none on a Node where a running Pod has anti-affinity to them',
      {},
      { antiAffinity: [{ topologyKey: hostname, pods: selected }] },
      4,
    ],
    [
      'places none in the zone of a running Pod with anti-affinity to them',
      {},
      { antiAffinity: [{ topologyKey: zoneKey, pods: selected }] },
      4,
    ],
    ['anti-affinity does not apply on a Node without the topology key', { antiAffinity: [{ topologyKey: 'rack', pods: selected }] }, {}, 8],
    ['affinity cannot be met on a Node without the topology key', { affinity: [{ topologyKey: 'rack', pods: selected }] }, {}, 0],
    [
      'with affinity to each other, the first Pod decides where the others go',
      { affinity: [{ topologyKey: zoneKey, pods: selected }] },
      {},
      4,
    ],
    [
      'all affinity terms must match the same Pod',
      { affinity: [selected, other].map((each) => ({ topologyKey: zoneKey, pods: each })) },
      {},
      0,
    ],
    [
      'places them only beside the running Pod that their affinity asks for',
      { affinity: [{ topologyKey: hostname, pods: { ...other, namespaces: [], namespaceLabels: {} } }] },
      {},
      4,
    ],
    [
      'places only maxSkew Pods in each zone if there are fewer zones than minDomains',
      { spread: [{ topologyKey: zoneKey, maxSkew: 1, minDomains: 3, labels: own }] },
      {},
      2,
    ],
    [
      'a spread constraint counts only Nodes that the Pod may use',
      { ...asks(hostname, 'NotIn', 'n-1'), spread: [{ topologyKey: zoneKey, maxSkew: 1, minDomains: 2, labels: own }] },
      {},
      1,
    ],
    ['places only one Pod if they share a ReadWriteOncePod volume', { claims: ['data'] }, {}, 1],
    ['places none if a running Pod uses their ReadWriteOncePod volume', { claims: ['data'] }, { claims: ['data'] }, 0],
    ['a spread constraint without a label selector does not limit them', { spread: [{ topologyKey: zoneKey, maxSkew: 1 }] }, {}, 8],
  ])('on existing Nodes, the autoscaler %s', (_what, fields, others, count) => {
    const classes = [app('web', fields), app('other', { requests: {}, ...others })];
    const { waiting } = decideAutoscaling(
      input({ now, nodes: two, classes, claims: claim({ forOnePod: true }), pods: [...pods(0, -1, 9), ...pods(1, 0, 1)] }),
    );
    expect(waiting.find(({ reason }) => reason?.code === 'FitsNow')?.pods ?? 0).toBe(count);
  });
});
