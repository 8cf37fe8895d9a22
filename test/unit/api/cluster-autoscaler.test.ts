import { describe, expect, test } from 'vitest';
import { AUTOSCALER_SETTINGS, GROUP_ANNOTATIONS } from '../../../api/autoscaler.ts';
import { readAutoscalerFields } from '../../../api/convert/autoscaler.ts';
import { cores, gibibytes } from '../../../api/quantity.ts';
import { usualReplicas } from '../../../api/usual-replicas.ts';
import { DEFAULT_SETTINGS } from '../../../domain/autoscaler/settings.ts';
import { settingsOf } from '../../../domain/autoscaler/read/settings-of.ts';
import { parseGood, problemsIn } from './support/parse-good.ts';
import { setSpec, writeManifest } from './support/small-manifest.ts';

const autoscaler = (spec: object): string => writeManifest(setSpec('ClusterAutoscaler', spec));
const { times, shares, counts, switches } = AUTOSCALER_SETTINGS;

const usual = {
  ...Object.fromEntries(Object.entries(times).map(([name, [value]]) => [name, value])),
  ...Object.fromEntries(Object.entries({ ...shares, ...counts }).map(([name, [value]]) => [name, Number(value)])),
  ...Object.fromEntries(Object.entries(switches).map(([name, [value]]) => [name, value === 'true'])),
  expander: ['least-waste'],
  coresTotal: '0:320000',
  memoryTotal: '0:6400000',
};

describe('ClusterAutoscaler', () => {
  test('a ClusterAutoscaler with all defaults written out gives the same cluster as none', () => {
    expect(parseGood(autoscaler(usual))).toEqual(parseGood(writeManifest()));
    for (const name of Object.keys(usual)) expect(Object.keys(DEFAULT_SETTINGS)).toContain(name);
  });

  test('every ClusterAutoscaler setting has its expected default', () => {
    const written = { ...usual, prices: {}, priorities: {}, balancingIgnoreLabel: [], startupTaint: [], statusTaint: [] };
    expect(Object.keys(written).toSorted()).toEqual(Object.keys(DEFAULT_SETTINGS).toSorted());
    for (const [name, [value]] of Object.entries({ ...shares, ...counts })) expect(DEFAULT_SETTINGS).toHaveProperty(name, Number(value));
  });

  test('the error for a duration without a unit, or a threshold written as a percentage, says what to write instead', () => {
    const problems = problemsIn(autoscaler({ scanInterval: 10, scaleDownUtilizationThreshold: '50%' }));
    expect(problems.map(({ expected }) => expected)).toEqual([
      'write a duration such as "90s", "10m" or "1h30m"',
      'write a share such as 0.5',
    ]);
  });

  test("each ClusterAutoscaler setting is read into the cluster's specification", () => {
    const asWritten = {
      expander: ['price', 'random'],
      prices: { 'demo-md': 0.25 },
      priorities: { '10': ['demo-md$'] },
      scaleDownEnabled: false,
      startupTaint: ['example.com/starting'],
    };
    const { cluster } = parseGood(autoscaler({ ...asWritten, scaleDownUnneededTime: '1m', coresTotal: '2:64', memoryTotal: '0:256' }));
    expect(settingsOf(cluster)).toEqual({
      ...DEFAULT_SETTINGS,
      ...asWritten,
      scaleDownUnneededTime: 60_000,
      coresTotal: { min: cores(2), max: cores(64) },
      memoryTotal: { min: gibibytes(0), max: gibibytes(256) },
    });
  });

  test.for<readonly [what: string, spec: object, path: string, expected: string]>([
    [
      'an unknown expander',
      { expander: ['cheapest'] },
      'spec.expander[0]',
      'use "random", "most-pods", "least-waste", "least-nodes", "price" or "priority"',
    ],
    ['a range whose minimum exceeds its maximum', { coresTotal: '64:2' }, 'spec.coresTotal', 'write "2:64"'],
    [
      'a priority pattern that only JavaScript can read',
      { priorities: { '10': ['(?i)spot', '\\u0041'] } },
      'spec.priorities.10[1]',
      "use Go's syntax (RE2)",
    ],
    [
      'a threshold written as a percentage',
      { scaleDownUtilizationThreshold: 50 },
      'spec.scaleDownUtilizationThreshold',
      'use a number from 0 to 1, such as 0.5',
    ],
  ])('in a ClusterAutoscaler, %s is refused', ([, spec, path, expected]) => {
    expect(problemsIn(autoscaler(spec))).toMatchObject([{ path, expected }]);
  });
});

test.for<readonly [what: string, fields: Readonly<Record<string, string>>, expected: object]>([
  ['splits a list of expanders at commas', { expander: 'price,random' }, { autoscaler: { expander: ['price', 'random'] } }],
  [
    'converts durations, numbers and booleans',
    { scaleDownUnneededTime: '1m', maxNodesTotal: '7', scaleDownEnabled: 'false' },
    { autoscaler: { scaleDownUnneededTime: 60_000, maxNodesTotal: 7, scaleDownEnabled: false } },
  ],
  ['refuses an unknown field', { expnder: 'price' }, { problem: 'expnder: a ClusterAutoscaler has no such field' }],
])('parsing autoscaler settings from the command line %s', ([, fields, expected]) => {
  expect(readAutoscalerFields(fields)).toEqual(expected);
});

test.for<readonly [sizes: Readonly<Record<string, string>>, replicas: number]>([
  [{ 'min-size': '0', 'max-size': '5' }, 0],
  [{ 'min-size': '2', 'max-size': '5' }, 2],
  [{ 'min-size': '7', 'max-size': '5' }, 1],
  [{ 'max-size': '5' }, 1],
  [{}, 1],
])('a MachineDeployment with the autoscaler annotations %j and no spec.replicas starts with a replica count of %d', ([sizes, replicas]) => {
  const annotations = Object.fromEntries(Object.entries(sizes).map(([bound, value]) => [`${GROUP_ANNOTATIONS.size}${bound}`, value]));
  expect(usualReplicas(annotations)).toBe(replicas);
});
