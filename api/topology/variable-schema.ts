/** Translates the OpenAPI schema of a class's variable into a JSON Schema for ajv. */
import type { SchemaObject } from 'ajv';
import ipaddr from 'ipaddr.js';
import { isMap } from '../read/manifest-document.ts';
import type { Traced } from '../read/traced.ts';
import { checkGoPattern } from '../validation/go-patterns.ts';
import { quoteAll } from '../validation/wrong.ts';
import { readRules, RULES } from './rules.ts';

/** The formats of strings that are checked. */
export const FORMATS = {
  uri: (text: string) => /^(\/|[a-z][a-z\d+.-]*:)/i.test(text),
  ipv4: (text: string) => ipaddr.IPv4.isValidFourPartDecimal(text),
  ipv6: (text: string) => ipaddr.IPv6.isValid(text),
  cidr: (text: string) => ipaddr.IPv4.isValidCIDRFourPartDecimal(text) || ipaddr.IPv6.isValidCIDR(text),
};

const TYPES = new Set(['object', 'array', 'string', 'integer', 'number', 'boolean']);
const SIZES = ['minLength', 'maxLength', 'minItems', 'maxItems', 'minProperties', 'maxProperties'];

/** A `whole` schema names all fields of its value. A `part` lies below allOf, and an `alternative` below anyOf, oneOf or not. */
type Role = 'whole' | 'part' | 'alternative';

/**
 * Leaves out malformed keywords, which the schema of a ClusterClass reports. The result has two keywords of Slipway's: `role`, and
 * `satisfies`, a function whose failure `description` explains. It adds the CEL rules that it cannot evaluate to `skipped`.
 */
export const toJsonSchema = (schema: Traced, skipped: Set<Traced>, role: Role = 'whole'): SchemaObject => {
  const isOn = (name: string): boolean => schema.at(name).content === true;
  const number = (name: string, keyword = name) => Number.isFinite(schema.at(name).content) && { [keyword]: schema.at(name).content };
  const inner = (name: string, as = role) => schema.at(name).isSet && { [name]: toJsonSchema(schema.at(name), skipped, as) };
  const parts = (name: string, as: Role) => schema.at(name).items.map((each) => toJsonSchema(each, skipped, as));
  const alternatives = (name: string) => schema.at(name).items.length > 0 && { [name]: parts(name, 'alternative') };
  const [type, format, pattern] = [schema.at('type').text, schema.at('format').text, schema.at('pattern').text];
  return {
    role,
    ...(TYPES.has(type) && { type }),
    ...(isOn('x-kubernetes-int-or-string') && { type: ['integer', 'string'] }),
    ...(Object.hasOwn(FORMATS, format) && { format }),
    ...(pattern !== '' && checkGoPattern(pattern) === undefined && { pattern }),
    ...Object.assign({}, ...SIZES.map((name) => number(name))),
    ...number('minimum', isOn('exclusiveMinimum') ? 'exclusiveMinimum' : 'minimum'),
    ...number('maximum', isOn('exclusiveMaximum') ? 'exclusiveMaximum' : 'maximum'),
    required: schema.at('required').items.map(({ text }) => text),
    properties: Object.fromEntries(
      Object.entries(schema.at('properties').fields).map(([name, each]) => [name, toJsonSchema(each, skipped, role)]),
    ),
    additionalProperties: role !== 'whole' || isOn('x-kubernetes-preserve-unknown-fields'),
    ...inner('additionalProperties'),
    ...inner('items'),
    ...inner('not', 'alternative'),
    ...alternatives('anyOf'),
    ...alternatives('oneOf'),
    allOf: [
      ...parts('allOf', role === 'whole' ? 'part' : role),
      ...[...listComparisons(schema), ...listRules(schema, skipped)].map((condition) => ({ ...condition, role })),
    ],
  };
};

type Condition = { readonly description: string; readonly satisfies: (value: unknown) => boolean };

/** Replaces ajv's enum and uniqueItems, whose comparison throws for a map with the key "valueOf" or "toString". */
const listComparisons = (schema: Traced): readonly Condition[] => {
  const allowed = schema.at('enum').items.map(({ value }) => value);
  const texts = new Set(allowed.map(canonical));
  const isAllowed = (value: unknown): boolean => texts.has(canonical(value));
  return [
    ...(allowed.length > 0 ? [{ description: `must be ${quoteAll(allowed)}`, satisfies: isAllowed }] : []),
    ...(schema.at('uniqueItems').content === true ? [{ description: 'has an entry twice', satisfies: hasUniqueItems }] : []),
  ];
};

const hasUniqueItems = (value: unknown): boolean => !Array.isArray(value) || new Set(value.map(canonical)).size === value.length;

/** Returns JSON with sorted keys. */
export const canonical = (value: unknown): string =>
  JSON.stringify(value, (_, inner: unknown) =>
    isMap(inner) ? Object.fromEntries(Object.entries(inner).toSorted(([a], [b]) => (a < b ? -1 : 1))) : inner,
  );

const listRules = (schema: Traced, skipped: Set<Traced>): readonly Condition[] =>
  (schema.at(RULES).isSet ? readRules(schema.value, 'value') : []).map(({ index, message, isKept }) => {
    const rule = schema.at(RULES, index, 'rule');
    const satisfies = (value: unknown): boolean => {
      const result = isKept(value);
      if (result === undefined) skipped.add(rule);
      return result !== false;
    };
    return { description: message, satisfies };
  });
