import { assert, oneof, property, subarray } from 'fast-check';
import { describe, expect, test } from 'vitest';
import { formatPath } from '../../../api/validation/hidden.ts';
import { REMOVED_FIELDS, RENAMED_FIELDS } from '../../../api/validation/renamed-fields.ts';
import { readFixture } from './support/edit-manifest.ts';
import { isEverywhere, listFields } from './support/field-examples.ts';
import { bareCluster, parseFields, parseGood, parseGoodFields, problemsIn } from './support/parse-good.ts';
import { bare, makeManifest, set, withSettings, type Fields, type Setting } from './support/small-manifest.ts';
import { asDevKind, asV1Beta2, readValues } from './support/to-v1beta2.ts';
import { howMany, isFull } from '../../how-many.ts';

/** Functions that convert a v1beta1 document with Docker kinds to v1beta2, to the Dev kinds (such as DevCluster), or to both. */
const FORMS: Readonly<Record<string, (document: Fields) => Fields>> = {
  'v1beta2 with Docker kinds': asV1Beta2,
  'v1beta2 with Dev kinds': (document) => asDevKind(asV1Beta2(document)),
  'v1beta1 with Dev kinds': asDevKind,
};

/** To save time, `npm test` tries each example field in only one variant of the manifest (API version and kinds); the full run in all. */
const fieldsIn = (word: Parameters<typeof listFields>[0]) =>
  Object.entries(FORMS).flatMap(([form, convert], turn, forms) =>
    listFields(word)
      .filter(isEverywhere)
      .filter((_field, index) => isFull || index % forms.length === turn)
      .map((field) => [`${form}: ${field.kind} ${formatPath(field.path)}: ${JSON.stringify(field.value)}`, field, convert] as const),
  );

const adviceIn = (documents: readonly Fields[]): readonly string[] => {
  const result = parseFields(documents);
  const found = result.ok ? result.warnings : result.problems;
  // Warnings and errors name the object's kind, so "DevCluster" must become "DockerCluster" before they can be compared.
  return found.map(({ reason, message, expected }) => `${reason}: ${message}; ${expected}`.replaceAll('Dev', 'Docker')).toSorted();
};

/** Parses a manifest into a cluster, or returns "refused", because fields that are valid alone may be invalid together. */
const clusterIn = (documents: readonly Fields[]) => {
  const result = parseFields(documents);
  return result.ok ? result.cluster : 'refused';
};

describe('a manifest field has the same effect in v1beta2 and in a Dev kind as in v1beta1', () => {
  test.for(fieldsIn('honoured'))('a supported manifest field has the same effect in every API version (%s)', ([, field, convert]) => {
    const documents = makeManifest(field);
    expect(parseGoodFields(documents.map(convert))).toEqual(parseGoodFields(documents));
  });

  test.for(fieldsIn('agrees'))('a field with one allowed value refuses others in every API version (%s)', ([, field, convert]) => {
    expect(parseGoodFields(makeManifest(field).map(convert))).toEqual({ cluster: bareCluster(field.kind), warnings: [] });
    const spoilt = parseFields(makeManifest({ ...field, value: field.outcome }).map(convert));
    const problems = spoilt.ok ? [] : spoilt.problems;
    expect(problems).toHaveLength(1);
    expect(problems[0]?.reason).not.toBe('Unknown field');
  });

  test.for([...fieldsIn('warned'), ...fieldsIn('refused')])(
    'a manifest field causes the same warning or error in every API version (%s)',
    ([, field, convert]) => {
      const documents = makeManifest(field);
      const advice = adviceIn(documents);
      expect(advice).not.toEqual([]);
      expect(adviceIn(documents.map(convert))).toEqual(advice);
    },
  );

  test('any combination of supported fields has the same effect in v1beta2 and in Dev kinds as in v1beta1', async () => {
    const fields = listFields('honoured').filter(isEverywhere);
    // One manifest cannot mix Docker and SSH kinds, so each random choice of fields leaves one of the two out.
    const anyFields = ['Docker', 'SSH'].map((other) =>
      subarray(
        fields.filter(({ kind }) => !kind.startsWith(other)),
        { minLength: 2 },
      ),
    );
    const isSame = property(oneof(...anyFields), (some) => {
      const documents = makeManifest(...some);
      const cluster = clusterIn(documents);
      for (const convert of Object.values(FORMS)) expect(clusterIn(documents.map(convert))).toEqual(cluster);
    });
    await expect(assert(isSame, { numRuns: howMany(15) })).resolves.toBeUndefined();
  });

  test.for(['full.yaml', 'shape-e2e.yaml', 'shape-development.yaml'])('%s has the same effect in all API versions and kinds', (name) => {
    const { cluster } = parseGood(readFixture(name));
    const documents = readValues(readFixture(name));
    for (const convert of Object.values(FORMS)) expect(parseGoodFields(documents.map(convert)).cluster).toEqual(cluster);
  });
});

/** Sets a field on one object of a manifest, and returns the errors of that object. */
const problemsWith = (documents: readonly Fields[], setting: Setting) =>
  problemsIn(parseFields(documents.map((document) => withSettings(document, setting)))).filter(({ kind }) => kind === setting.kind);

const adviceFor = (documents: readonly Fields[], kind: string, field: string): readonly string[] =>
  problemsWith(documents, set(kind, field, 'any'))
    .filter(({ reason }) => reason === 'Unknown field')
    .map(({ expected }) => expected);

const RENAMED = RENAMED_FIELDS.flatMap(({ kinds, v1beta1, v1beta2 }) => kinds.map((kind) => [kind, v1beta1, v1beta2] as const));
const REMOVED = REMOVED_FIELDS.flatMap(({ kinds, v1beta1, instead }) => kinds.map((kind) => [kind, v1beta1, instead] as const));

describe('a field of the other API version is refused with its correct name', () => {
  const inV1Beta1 = makeManifest(bare('MachineHealthCheck'));
  const inV1Beta2 = inV1Beta1.map(asV1Beta2);

  test.for(RENAMED)('in a %s, the field %s is called %s in v1beta2', ([kind, older, newer]) => {
    expect(adviceFor(inV1Beta1, kind, newer)).toEqual([`in v1beta1 this is ${older}`]);
    expect(adviceFor(inV1Beta2, kind, older)).toEqual([`in v1beta2 this is ${newer}`]);
  });

  test.for(REMOVED)('in a %s, the field %s does not exist in v1beta2', ([kind, field, instead]) => {
    expect(adviceFor(inV1Beta2, kind, field)).toEqual([`${instead}: v1beta2 has no such field`]);
  });

  test('the error for a field that has moved between API versions names the new places of all its parts', () => {
    const strategy = { type: 'RollingUpdate', rollingUpdate: { deletePolicy: 'Oldest' }, remediation: { maxInFlight: 1 } };
    expect(problemsWith(inV1Beta2, set('MachineDeployment', 'spec.strategy', strategy))).toContainEqual(
      expect.objectContaining({
        path: 'spec.strategy',
        expected: 'in v1beta2 this is spec.rollout.strategy, spec.deletion.order and spec.remediation',
      }),
    );
  });
});
