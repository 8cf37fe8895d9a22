import { expect, test } from 'vitest';
import { readFiles } from '../../../api/read/yaml-documents.ts';
import { unlessStuck } from '../../../api/topology/budget.ts';
import { expandTopologies } from '../../../api/topology/expand-topology.ts';
import { ruled } from '../../fixtures/ruled-manifest.ts';

/** Returns the problems of a class's only variable, each with its path from the value or from the schema. */
async function problemsOf(openAPIV3Schema: object, value: unknown): Promise<readonly string[]> {
  const head = { apiVersion: 'cluster.x-k8s.io/v1beta2', metadata: { name: 'shop' } };
  const topology = { classRef: { name: 'shop' }, variables: value === undefined ? [] : [{ name: 'it', value }] };
  const files = [
    { ...head, kind: 'Cluster', spec: { topology } },
    { ...head, kind: 'ClusterClass', spec: { variables: [{ name: 'it', schema: { openAPIV3Schema } }] } },
  ].map((document) => ({ source: document.kind, text: JSON.stringify(document) }));
  const { problems } = await expandTopologies(readFiles(files), async () => []);
  return problems
    .map(({ path, message }) => `${path}: ${message.replace('variable it: ', '')}`)
    .filter((line) => line.includes('.variables'))
    .map((line) => line.replace(/^.*variables\[0\]\.(schema\.openAPIV3Schema\.)?/, ''));
}

const disk = { type: 'object', properties: { size: { type: 'integer' }, tier: { type: 'string' } } };
const open = { 'x-kubernetes-preserve-unknown-fields': true };
const either = [{ required: ['size'] }, { required: ['tier'] }];

test.for<readonly [schema: object, good: unknown, bad: unknown, problem: string]>([
  [{ pattern: '^[[:alnum:]]+$' }, 'abc', 'a]', 'value: must match ^[[:alnum:]]+$'],
  [{ pattern: '^\\p{L}+$' }, 'süß', 'p{L}', 'value: must match'],
  [{ pattern: '(?i)^abc$' }, 'ABC', 'zzz', 'value: must match'],
  [{ pattern: '^(a+)+$' }, 'aa', `${'a'.repeat(50)}!`, 'value: must match'],
  [{ allOf: [{ pattern: 'a' }, { pattern: 'b' }] }, 'cab', 'a', 'value: must match b'],
  [{ minimum: 2, exclusiveMinimum: true }, 3, 2, 'value: must be more than 2'],
  [{ maximum: 2, exclusiveMaximum: false }, 2, 3, 'value: must be at most 2'],
  [{ maxLength: 1, format: 'unheard-of' }, '🚢', 'ab', 'value: must have a length of at most 1'],
  [{ type: 'string', enum: ['1'] }, '1', 1, 'value: must be of type string'],
  [{ 'x-kubernetes-int-or-string': true }, '5%', 0.5, 'value: must be of type integer or string'],
  [{ items: { type: 'string' } }, ['a'], ['a', null], 'value[1]: must be of type string'],
  [{ items: open, uniqueItems: true }, [{ valueOf: 1 }, { valueOf: 2 }], [{ a: 1 }, { a: 1 }], 'value: has an entry twice'],
  [{ ...open, required: ['constructor'] }, { constructor: 1 }, {}, 'value.constructor: '],
  [{ items: disk }, [{ size: null }], [{}, { sise: 1 }], 'value[1].sise: there is no field'],
  [{ ...disk, oneOf: either }, { size: 1 }, {}, 'value: must fit exactly one schema of oneOf'],
  [{ ...disk, not: { anyOf: either } }, {}, { size: 1 }, 'value: must not fit'],
  [{ ...disk, ...ruled('self.size > 1') }, { size: 2 }, {}, 'value: breaks the rule'],
  [{ ...disk, ...open, ...ruled('has(self.size) || self.more') }, { size: 2 }, { more: true }, 'value: breaks the rule'],
  [{ items: { properties: { if: {} } }, ...ruled('self[0].__if__') }, [{ if: true }], [{ if: false }], 'value: breaks the rule'],
  [ruled('self[1] > 0'), [0, 1], [1], 'value: breaks the rule'],
  [ruled('self.all(x, (x).matches("(?i)^matches$"))'), ['Matches'], ['other'], 'value: breaks the rule'],
])('the schema %j takes %j and refuses %j', async ([schema, good, bad, problem]) => {
  expect(await problemsOf(schema, good)).toEqual([]);
  expect(await problemsOf(schema, bad)).toEqual([expect.stringContaining(problem)]);
});

test.for<readonly [schema: object, problem: string]>([
  [{ pattern: '(?=a)', default: 'b' }, "pattern: uses syntax that Go's"],
  [{ pattern: 'a{2000}' }, 'pattern: is not a regular expression: invalid repeat count'],
  [{ minimum: 'two', default: 1 }, 'minimum: must be'],
  [{ maximum: 3, default: 4 }, 'default: must be at most 3'],
  [{ items: { maximum: 3, default: 4 } }, 'items.default: must be at most 3'],
  [{ ...disk, example: { size: 'big', note: 'is ignored' } }, 'example.size: must be of type integer'],
  [{ type: 'string', enum: ['a', 2] }, 'enum[1]: must be of type string'],
])('the schema %j is refused even if no cluster sets its variable', async ([schema, problem]) => {
  expect(await problemsOf(schema, undefined)).toEqual([expect.stringContaining(problem)]);
});

test('the checks of variables are limited by their number', async () => {
  const schema = { items: { allOf: Array.from({ length: 99 }, () => ({ minimum: 0 })) } };
  const items = Array.from({ length: 2000 }, () => 1);
  expect(await problemsOf(schema, items.slice(1))).toEqual([]);
  expect(await problemsOf(schema, items)).toEqual([expect.stringContaining('spec.variables: the class expands to more than')]);
});

const spin = (): void => {
  for (;;);
};

test('an expansion that does not end is an error of the command, not a problem of the manifest', () => {
  expect(() => unlessStuck(spin, 0.01)).toThrow('the manifest may be valid');
});
