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
    ['a value among others', asks('size', 'In', '5', '10'), true],
    ['NotIn matches a missing key', asks('absent', 'NotIn', 'a'), true],
    ['DoesNotExist as well', asks('absent', 'DoesNotExist'), true],
    ['Exists does not', asks('absent', 'Exists'), false],
    ['a number above another', asks('size', 'Gt', '9'), true],
    ['numbers are not compared as texts', asks('size', 'Lt', '9'), false],
    ['what is no number is neither above nor below', asks(zoneKey, 'Gt', '1'), false],
    ['an empty term matches nothing', { nodeAffinity: [{}] }, false],
    ['one of several terms is enough', { nodeAffinity: [{}, ...asks('size', 'Exists').nodeAffinity] }, true],
    ['nodeSelector must hold as well', { nodeSelector: { size: '11' }, ...asks('size', 'Exists') }, false],
    [
      'a Pod for one Node by name fits no new one',
      { nodeAffinity: [{ fields: [{ key: 'metadata.name', operator: 'In', values: ['n-1'] }] }] },
      false,
    ],
  ])('%s', (_what, fields, fits) => {
    expect(refuse(fields) === undefined).toBe(fits);
  });
});

describe('taints', () => {
  const taint = { key: 'gpu', value: 'yes', effect: 'NoSchedule' } as const;

  test.each<readonly [string, Toleration | undefined, Taint, boolean]>([
    ['none', undefined, taint, false],
    ['none for a preference', undefined, { ...taint, effect: 'PreferNoSchedule' }, true],
    ['all, without a key', { operator: 'Exists' }, taint, true],
    ['any effect', { key: 'gpu', operator: 'Exists' }, taint, true],
    ['another effect', { key: 'gpu', operator: 'Exists', effect: 'NoExecute' }, taint, false],
    ['Equal, without an operator', { key: 'gpu', value: 'yes' }, taint, true],
    ['another value', { key: 'gpu', value: 'no' }, taint, false],
  ])('checks a toleration against a taint: %s', (_what, toleration, each, fits) => {
    expect(refuse(toleration === undefined ? {} : { tolerations: [toleration] }, { taints: [each] })).toEqual(
      fits ? undefined : { code: 'Taint', taint: 'gpu=yes:NoSchedule' },
    );
  });
});

describe('volumes', () => {
  test.each<readonly [string, Readonly<Record<string, VolumeClaim>>, string | undefined]>([
    ['in its zone', claim({ zones: { [zoneKey]: ['a', 'b'] } }), undefined],
    ['in another zone', claim({ zones: { [zoneKey]: ['c'] } }), 'VolumeZone'],
    ['in its zone, labelled as long ago', claim({ zones: { 'failure-domain.beta.kubernetes.io/zone': ['a'] } }), undefined],
    ['for one Pod, which has it not yet', claim({ forOnePod: true }), undefined],
    [
      'on a Node',
      claim({ nodeAffinity: [{ expressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: ['n-1'] }] }] }),
      'VolumeZone',
    ],
    ['made for its first Pod', claim({ state: 'WaitForFirstConsumer' }), undefined],
    [
      'made for its first Pod, elsewhere',
      claim({ state: 'WaitForFirstConsumer', nodeAffinity: [{ expressions: [{ key: zoneKey, operator: 'In', values: ['c'] }] }] }),
      'VolumeZone',
    ],
    ['not there', claim({ state: 'Unbound' }), 'VolumeUnbound'],
    ['a claim that is not there', {}, 'VolumeUnbound'],
  ])('%s', (_what, claims, code) => {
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

test('a Pod that uses ResourceClaims never fits, because they are not supported', () => {
  expect(refuse({ dynamicResources: true })).toEqual({ code: 'DynamicResources' });
});

describe('how many Pods share an existing Node', () => {
  const own = { matchLabels: { app: 'web' } };
  const hostname = 'kubernetes.io/hostname';
  const selected = { labels: own, namespaces: ['default'] };
  const two = [node('n-1', { labels: { [zoneKey]: 'a' } }), node('n-2', { labels: { [zoneKey]: 'b' } })];

  test.each<readonly [string, Partial<PodClass>, Partial<PodClass>, number]>([
    ['as many as there is room for', {}, {}, 8],
    ['one for a port of the host', port(), {}, 2],
    ['none beside one that has the port on all addresses', port('10.0.0.1'), port(), 1],
    ['one beside another address', port('10.0.0.1'), port('10.0.0.2'), 2],
    ['one apart from its like', { antiAffinity: [{ topologyKey: hostname, pods: selected }] }, {}, 2],
    ['none where another wants to be apart from it', {}, { antiAffinity: [{ topologyKey: hostname, pods: selected }] }, 4],
    ['none in the zone of such a one', {}, { antiAffinity: [{ topologyKey: zoneKey, pods: selected }] }, 4],
    ['a Node without the key keeps nobody apart', { antiAffinity: [{ topologyKey: 'rack', pods: selected }] }, {}, 8],
    ['and brings nobody together', { affinity: [{ topologyKey: 'rack', pods: selected }] }, {}, 0],
    ['the first of its kind decides where the others go', { affinity: [{ topologyKey: zoneKey, pods: selected }] }, {}, 4],
    [
      'all terms are about one Pod',
      {
        affinity: [
          { topologyKey: zoneKey, pods: selected },
          { topologyKey: zoneKey, pods: { labels: { matchLabels: { app: 'other' } }, namespaces: ['default'] } },
        ],
      },
      {},
      0,
    ],
    [
      'beside the one that it asks for',
      { affinity: [{ topologyKey: hostname, pods: { labels: { matchLabels: { app: 'other' } }, namespaces: [], namespaceLabels: {} } }] },
      {},
      4,
    ],
    ['spread with too few domains', { spread: [{ topologyKey: zoneKey, maxSkew: 1, minDomains: 3, labels: own }] }, {}, 2],
    [
      'spread over the Nodes that it may use, not over all like them',
      { ...asks(hostname, 'NotIn', 'n-1'), spread: [{ topologyKey: zoneKey, maxSkew: 1, minDomains: 2, labels: own }] },
      {},
      1,
    ],
    ['one for a volume that takes one Pod', { claims: ['data'] }, {}, 1],
    ['none while another has it', { claims: ['data'] }, { claims: ['data'] }, 0],
    ['an empty selector counts nobody', { spread: [{ topologyKey: zoneKey, maxSkew: 1 }] }, {}, 8],
  ])('%s', (_what, fields, others, count) => {
    const classes = [app('web', fields), app('other', { requests: {}, ...others })];
    const { waiting } = decideAutoscaling(
      input({ now, nodes: two, classes, claims: claim({ forOnePod: true }), pods: [...pods(0, -1, 9), ...pods(1, 0, 1)] }),
    );
    expect(waiting.find(({ reason }) => reason?.code === 'FitsNow')?.pods ?? 0).toBe(count);
  });
});
