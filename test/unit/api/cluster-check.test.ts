import { describe, expect, test } from 'vitest';
import { compileExpression } from '../../../api/cel-expression.ts';
import { compareDesired } from '../../../api/compare/compare-desired.ts';
import { LIMITS } from '../../../api/limits.ts';
import { parseManifest } from '../../../api/read/parse-manifest.ts';
import { parseGoodFields, problemsIn } from './support/parse-good.ts';
import { makeManifest, writeDocuments, type Fields } from './support/small-manifest.ts';

const objects = { apiVersion: 'longhorn.io/v1beta2', kind: 'Volume' };
const expression = 'object.status.robustness == "healthy"';

const check = (spec: object = {}, name = 'longhorn'): Fields => ({
  apiVersion: 'slipway.dev/v1alpha1',
  kind: 'ClusterCheck',
  metadata: { name },
  spec: { clusterName: 'demo', objects, expression, ...spec },
});
const clusterWith = (...checks: readonly Fields[]) => parseGoodFields([...makeManifest(), ...checks]).cluster;

describe('ClusterCheck in a manifest', () => {
  test('checks are sorted by name, wait ten minutes by default, and change nothing else', () => {
    const selected = { ...objects, namespace: 'storage', selector: { matchLabels: { tier: 'db' } } };
    const { checks, ...rest } = clusterWith(check({ objects: selected, timeout: '90s' }, 'b'), check({}, 'a'));
    expect(checks).toEqual([
      { name: 'a', objects, expression, timeoutMs: 600_000 },
      { name: 'b', objects: selected, expression, timeoutMs: 90_000 },
    ]);
    expect(rest).toStrictEqual(clusterWith());
  });

  test('an added or changed check is only recorded', () => {
    expect(compareDesired(clusterWith(), clusterWith(check()))).toMatchObject([{ field: 'ClusterCheck/longhorn', effect: 'record' }]);
    expect(compareDesired(clusterWith(check()), clusterWith(check({ timeout: '1h' })))).toMatchObject([
      { field: 'ClusterCheck/longhorn.spec.timeout', from: '10m', to: '1h', effect: 'record' },
    ]);
  });

  test.for([
    ['object.status.phase = "Bound"', 'is not valid CEL at character 21'],
    ['', 'is not valid CEL'],
    ['self.status.ready', 'Unknown variable: self'],
    ['object.status.isHealthy()', 'isHealthy'],
    ['size(object.spec.replicas)', 'gives int, not a bool'],
    ['object.?status.?ready', 'not a bool'],
    [`true${' '.repeat(LIMITS.expressionLength)}`, 'has 2052 characters'],
  ])('a wrong expression is refused with its file and line (%$)', ([wrong, message = '']) => {
    const text = writeDocuments([...makeManifest(), check({ expression: wrong })]);
    const line = text.split('\n').findIndex((each) => each.startsWith('  expression:')) + 1;
    expect(problemsIn(parseManifest(text, { source: 'demo.yaml' }))).toMatchObject([
      { source: 'demo.yaml', line, path: 'spec.expression', message: expect.stringContaining(message) },
    ]);
  });

  test.for<[string, object]>([
    ['spec.clusterName', { clusterName: 'other' }],
    ['spec.timeout', { timeout: '0' }],
    ['spec.objects.apiVersion', { objects: { ...objects, apiVersion: 'apps/v1/deployments' } }],
    ['spec.objects.kind', { objects: { ...objects, kind: 'volumes.longhorn.io' } }],
    ['spec.objects.name', { objects: { ...objects, name: 'storage/a' } }],
    ['spec.objects.selector', { objects: { ...objects, name: 'a', selector: { matchLabels: { a: 'b' } } } }],
  ])('a wrong %s is refused', ([path, spec]) => {
    expect(problemsIn(writeDocuments([...makeManifest(), check(spec)]))).toMatchObject([{ path }]);
  });
});

describe('evaluation of an expression', () => {
  const object = {
    metadata: { name: 'web-1', labels: { 'example.com/tier': 'db', constructor: 'x' } },
    data: { password: 'canary' },
    spec: { replicas: 3, share: 0.5, paused: null },
    status: { readyReplicas: 2, conditions: [{ type: 'Progressing' }, { type: 'Available', status: 'True' }] },
  };

  test.for([
    'object.status.readyReplicas >= object.spec.replicas - 1',
    'object.spec.replicas == 3 && object.spec.share < 1 && object.spec.replicas > 2.5 && object.spec.paused == null',
    'has(object.status.readyReplicas) && !has(object.status.unavailableReplicas)',
    'object.status.conditions.exists(c, c.status == "True" && c.type == "Available")',
    'object.status.conditions.all(c, has(c.type)) && size(object.status.conditions.filter(c, has(c.status))) == 1',
    'object.metadata.name.startsWith("web") && object.metadata.name.matches("(?i)B-[[:digit:]]$") && object.metadata.name.replace("-", "") == "web1"',
    'object.metadata.labels["example.com/tier"] in ["db", "cache"] && object.metadata.labels.all(key, key != "")',
    'object.status.?unavailableReplicas.orValue(0) == 0 && object.?status.?readyReplicas.orValue(0) == 2',
  ])('%s is accepted and true', (text) => {
    expect(clusterWith(check({ expression: text })).checks).toHaveLength(1);
    expect(compileExpression(text)(object)).toBeUndefined();
  });

  test.for([
    ['object.spec.replicas == 2', 'the expression is false'],
    ['object.data.password', 'the expression gives no bool'],
    ['object.status.robustness == "healthy"', 'it has no field robustness'],
    ['object.spec[object.data.password] == 1', 'it has no field object.spec[object.data.password]'],
    ['int(object.data.password) == 1', 'int(object.data.password) cannot be evaluated (int conversion error)'],
    ['"a".matches(object.data.password + "(")', '"a".matches(object.data.password + "(") cannot be evaluated (invalid regular expression)'],
  ])('%s fails with a reason that has no value of the object', ([text = '', reason]) => {
    expect(compileExpression(text)(object)).toBe(reason);
  });
});
