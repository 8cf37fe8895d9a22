import { expect, test } from 'vitest';
import { compareDesired } from '../../../api/compare/compare-desired.ts';
import { checkTransitions } from '../../../api/topology/transitions.ts';
import { parseRuled, ruled, ruledManifest } from '../../fixtures/ruled-manifest.ts';

async function stored(manifest: string): Promise<string> {
  const { transitionVariables } = (await parseRuled(manifest)).desired;
  if (transitionVariables === undefined || !('plain' in transitionVariables)) throw new Error('no variables are stored');
  return transitionVariables.plain;
}

const change = async (before: string, after: string) => checkTransitions(await stored(before), await stored(after));
const fixed = ruled('self == oldSelf');
const open = { 'x-kubernetes-preserve-unknown-fields': true };

test.for<readonly [schema: object, former: unknown, good: unknown, bad: unknown, path: string]>([
  [ruled('self >= oldSelf'), 20, 20.5, 0, 'it'],
  [{ ...fixed, default: false }, undefined, false, true, 'it'],
  [ruled('oldSelf.all(x, x in self)'), ['a'], ['b', 'a'], ['b'], 'it'],
  [{ properties: { zone: fixed, rack: fixed } }, { zone: 'a' }, { rack: 'b' }, { zone: 'b' }, 'it.zone'],
  [{ additionalProperties: fixed }, { key: 1 }, { key: 1, constructor: 2 }, { key: 2 }, 'it.*'],
  [{ ...fixed, ...open, properties: { a: {} } }, { a: 1, b: 'x' }, { b: 'x', a: 1 }, { a: 1, b: 'y' }, 'it'],
  [{ properties: { 'a-b': {} }, ...ruled('self.a__dash__b == oldSelf.a__dash__b') }, { 'a-b': 1 }, { 'a-b': 1 }, {}, 'it'],
])('the schema %j lets %j become %j, but not %j', async ([schema, former, good, bad, path]) => {
  const before = ruledManifest(schema, former);
  expect(await change(before, ruledManifest(schema, good))).toEqual({ reasons: [], warnings: [] });
  expect((await change(before, ruledManifest(schema, bad))).reasons).toEqual([`cluster variable ${path}: breaks the rule`]);
});

test("an override is compared only with the same pool's override", async () => {
  const { reasons } = await change(ruledManifest(fixed, 1, { a: 2, b: 3, c: undefined }), ruledManifest(fixed, 1, { b: 3, a: 4, c: 5 }));
  expect(reasons).toEqual(['machineDeployment/a variable it: breaks the rule']);
});

test('only a transition rule makes Slipway store a variable, which changes no Machine', async () => {
  const [before, after] = [await parseRuled(ruledManifest(ruled('self != "oldSelf"'), 'a')), await parseRuled(ruledManifest(fixed, 'a'))];
  expect(compareDesired(before.desired, after.desired)).toMatchObject([{ effect: 'record', from: undefined, to: '(hidden)' }]);
  expect(after.warnings).toEqual([]);
});

test('a cluster in a fleet stores the same variables as alone, also beside an unused document', async () => {
  const alone = ruledManifest(fixed, 'a');
  const fleet = '{apiVersion: slipway.dev/v1alpha1, kind: Fleet, metadata: {name: shop}, spec: {waves: [{name: all}]}}';
  const unused = '{apiVersion: cluster.x-k8s.io/v1beta2, kind: ClusterClass, metadata: {name: spare}}';
  expect(await stored([alone, fleet, unused].join('\n---\n'))).toBe(await stored(alone));
});

test.for<readonly [schema: object, value: unknown, warning: string]>([
  [ruled('isQuantity(self)'), '1Gi', 'cannot evaluate'],
  [ruled('self < duration("1h")'), '5m', 'cannot evaluate'],
  [{ items: fixed }, ['a'], 'there is no oldSelf'],
])('the rule in %j gives a warning', async ([schema, value, warning]) => {
  expect((await parseRuled(ruledManifest(schema, value))).warnings).toEqual([expect.stringContaining(warning)]);
});
