import type { JsonSchema } from '../../api/generate/json-schema.ts';
import { isMap } from '../../api/read/manifest-document.ts';
import { makeManifestSchema } from '../../api/generate/manifest-schema.ts';
import { cell, code } from './markdown.ts';

export type SchemaRow = {
  /** Path of the field, for example "files[].path". */
  readonly path: string;
  /** The type or the allowed values, and the default, as Markdown. */
  readonly takes: string;
  readonly description: string;
  readonly refused: boolean;
};

const { definitions } = makeManifestSchema();

/** Returns the part of the manifests' JSON schema at a path. */
export function schemaAt(definition: string, path: readonly string[]): JsonSchema {
  const start = resolve({ $ref: `#/definitions/${definition}` });
  return path.reduce((schema, name) => {
    const field = isMap(schema['properties']) ? schema['properties'][name] : undefined;
    if (!isMap(field)) throw new Error(`the JSON schema of ${definition} has no ${path.join('.')}`);
    return resolve(field);
  }, start);
}

/** Returns a row of the field reference for each field of a JSON schema, except fields that only contain other fields. */
export function listSchemaRows(schema: JsonSchema, path = ''): readonly SchemaRow[] {
  return Object.entries(isMap(schema['properties']) ? schema['properties'] : {}).flatMap(([name, value]) => {
    const field = resolve(value);
    const at = path === '' ? name : `${path}.${name}`;
    const refused = field['doNotSuggest'] === true;
    if (refused) return [rowOf(at, field, refused)];
    const inner = field['type'] === 'array' ? listSchemaRows(resolve(field['items']), `${at}[]`) : listSchemaRows(field, at);
    const own = rowOf(at, field, refused);
    if (inner.length === 0) return [own];
    if (isReference(field)) return [{ ...own, takes: `a reference to a ${referredKinds(field)}` }];
    if (field['type'] !== 'array' && own.description === '') return inner;
    // Fields without a description are listed in the row of their parent.
    const [plain, told] = [inner.filter(isPlain), inner.filter((row) => !isPlain(row))];
    const names = plain.map((row) => code(row.path.slice(at.length).replace(/^(\[\])?\./, ''))).join(', ');
    return [names === '' ? own : { ...own, takes: `${own.takes} with ${names}` }, ...told];
  });
}

const isPlain = ({ description, takes, refused }: SchemaRow): boolean => !refused && description === '' && !takes.includes('unless set');

/** True for a reference to another document of the manifest by kind and name. */
const isReference = ({ properties }: JsonSchema): boolean => isMap(properties) && 'apiGroup' in properties;

function referredKinds({ properties }: JsonSchema): string {
  return describeType(resolve(isMap(properties) ? properties['kind'] : {})).replaceAll(', ', ' or ');
}

function rowOf(path: string, field: JsonSchema, refused: boolean): SchemaRow {
  const description = typeof field['description'] === 'string' ? field['description'] : '';
  if (refused) {
    return {
      path,
      takes: field['readOnly'] === true ? 'left out' : 'refused',
      description: description.replace(/^Refused: /, ''),
      refused,
    };
  }
  const usual = field['default'] === undefined ? '' : `; unless set ${code(showValue(field['default']))}`;
  return { path, takes: `${describeType(field)}${usual}`, description, refused };
}

/** Follows a schema's references, and removes the "or null" that every optional field has. */
function resolve(value: unknown): JsonSchema {
  if (!isMap(value)) return {};
  const { $ref, allOf, anyOf, ...own } = value;
  const name = typeof $ref === 'string' ? ($ref.split('/').at(-1) ?? '') : '';
  const referred = name !== '' && isMap(definitions) ? resolve(definitions[name]) : {};
  const all = Array.isArray(allOf) && own['doNotSuggest'] !== true ? allOf.map(resolve) : [];
  const choices = Array.isArray(anyOf) ? anyOf.filter((choice) => !isMap(choice) || choice['type'] !== 'null') : [];
  const chosen = choices.length === 1 ? resolve(choices[0]) : choices.length > 1 ? { anyOf: choices } : {};
  const merged: JsonSchema = Object.assign({}, referred, ...all, chosen, own);
  const type: unknown = Array.isArray(merged['type']) ? merged['type'].find((each) => each !== 'null') : merged['type'];
  return type === undefined ? merged : { ...merged, type };
}

function describeType(field: JsonSchema): string {
  const { type, enum: values, const: only, minimum, maximum, maxItems, anyOf } = field;
  if (only !== undefined) return code(showValue(only));
  if (Array.isArray(values)) {
    const shown = values.filter((value) => value !== null && value !== '');
    return shown.map((value) => code(showValue(value))).join(', ');
  }
  if (Array.isArray(anyOf)) return anyOf.map((choice) => describeType(resolve(choice))).join(', or ');
  switch (type) {
    case 'integer':
    case 'number':
      return maximum === undefined ? 'a number' : `${showValue(minimum)} to ${showValue(maximum)}`;
    case 'boolean':
      return 'true or false';
    case 'array':
      return typeof maxItems === 'number' ? `a list of at most ${maxItems}` : 'a list';
    case 'object':
      return 'a map';
    case 'string':
      return typeof field['pattern'] === 'string' ? `a text such as ${code(exampleOf(field['pattern']))}` : 'a text';
    default:
      return '';
  }
}

/** Maps regular expressions in the manifest schema to the example values that the field reference shows instead. */
const examples: Readonly<Record<string, string>> = {
  [String.raw`^v\d+\.\d+\.\d+`]: 'v1.34.4',
  [String.raw`^(v\d+\.\d+\.\d+|default)$`]: 'v2.3.7',
  [String.raw`^\d{1,3}%?$`]: '25%',
};

function exampleOf(pattern: string): string {
  const example = examples[pattern];
  if (example === undefined) throw new Error(`give docs/generate/schema-rows.ts an example of ${pattern}`);
  return example;
}

function showValue(value: unknown): string {
  return typeof value === 'string' ? value : cell(JSON.stringify(value) ?? '');
}
