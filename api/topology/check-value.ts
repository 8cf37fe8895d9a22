/** Validates the values of a class's variables with ajv, and finds the place at which each wrong one was written. */
import type * as Ajv from 'ajv';
import type { Traced } from '../read/traced.ts';
import { loadRe2 } from '../validation/go-patterns.ts';
import { showKey } from '../validation/hidden.ts';
import { choose } from '../validation/suggestions.ts';
import { missing, type Wrong } from '../validation/wrong.ts';
import { readPointer } from './json-patch.ts';
import { FORMATS, toJsonSchema } from './variable-schema.ts';

export type Finding = readonly [at: Traced, wrong: Wrong];
export type CheckValue = (value: Traced, schema: Traced) => readonly Finding[];

/** Loads the library on first use, so that a command without a class does not pay for it. */
const loadAjv = (): typeof Ajv => process.getBuiltinModule('node:module').createRequire(import.meta.url)('ajv');

/** Largest number of times that a value is checked against a schema. Lists and alternatives multiply it. */
const MOST_CHECKS = 200_000;

/**
 * Returns a function that validates values, and adds the CEL rules that it cannot evaluate to `skipped`. That function throws a RangeError
 * once all its calls together pass MOST_CHECKS.
 */
export const createValueCheck = (skipped: Set<Traced>): CheckValue => {
  let checks = 0;
  const count = (): boolean => {
    if ((checks += 1) > MOST_CHECKS) throw new RangeError('the variables need too many checks');
    return true;
  };
  const ajv = new (loadAjv().Ajv)({
    allErrors: true,
    verbose: true,
    ownProperties: true,
    strict: false,
    meta: false,
    validateSchema: false,
    logger: false,
    formats: FORMATS,
    code: { optimize: false, regExp: Object.assign((pattern: string) => loadRe2().RE2JS.compile(pattern), { code: 're2js' }) },
    keywords: [
      // Every translated schema has a role, so this keyword sees each check.
      { keyword: 'role', errors: false, validate: count },
      { keyword: 'satisfies', errors: false, validate: (test: (value: unknown) => boolean, value: unknown) => test(value) },
    ],
  });
  const compiled = new Map<unknown, Ajv.ValidateFunction>();
  return (value, schema) => {
    if (!value.isSet || !schema.isSet) return [];
    const validate = compiled.get(schema.content) ?? ajv.compile(toJsonSchema(schema, skipped));
    compiled.set(schema.content, validate);
    return validate(value.value) ? [] : selectErrors(validate.errors ?? []).map((error) => toFinding(value, error));
  };
};

/** Leaves out why each alternative does not fit, and the further errors of a value that has the wrong type. */
const selectErrors = (all: readonly Ajv.ErrorObject[]): readonly Ajv.ErrorObject[] => {
  const errors = all.filter(({ parentSchema }) => parentSchema?.['role'] !== 'alternative');
  const mistyped = new Set(errors.filter(({ keyword }) => keyword === 'type').map(({ instancePath }) => instancePath));
  return errors.filter(({ keyword, instancePath }) => keyword === 'type' || !mistyped.has(instancePath));
};

/** Messages by keyword. "%" stands for the keyword's value. */
const MESSAGES: Readonly<Record<string, string>> = {
  minimum: 'must be at least %',
  maximum: 'must be at most %',
  exclusiveMinimum: 'must be more than %',
  exclusiveMaximum: 'must be less than %',
  minLength: 'must have a length of at least %',
  maxLength: 'must have a length of at most %',
  minItems: 'must have a length of at least %',
  maxItems: 'must have a length of at most %',
  minProperties: 'must have a size of at least %',
  maxProperties: 'must have a size of at most %',
  pattern: 'must match %',
  format: 'must have the format %',
  anyOf: 'must fit a schema of anyOf',
  oneOf: 'must fit exactly one schema of oneOf',
  not: 'must not fit the schema of not',
};

const toFinding = (root: Traced, { keyword, instancePath, params, schema, parentSchema }: Ajv.ErrorObject): Finding => {
  const at = readPointer(instancePath).reduce((outer, key) => outer.at(Array.isArray(outer.content) ? Number(key) : key), root);
  if (keyword === 'required') return [at.at(String(params['missingProperty'])), missing('add it')];
  if (keyword === 'additionalProperties') {
    const name = String(params['additionalProperty']);
    const expected = choose(name, Object.keys(parentSchema?.['properties']));
    return [at.at(name), { reason: 'Unknown field', message: `there is no field ${showKey([], name)} here`, expected }];
  }
  if (keyword === 'type') {
    const expected = schema === 'string' ? 'write a string, in quotes' : 'write one';
    return [at, { message: `must be of type ${[schema].flat().join(' or ')}`, expected }];
  }
  const message = MESSAGES[keyword]?.replace('%', () => String(schema)) ?? String(parentSchema?.['description']);
  return [at, { message, expected: "correct it, or the variable's schema in the class" }];
};
