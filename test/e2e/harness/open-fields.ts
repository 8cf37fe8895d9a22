import { apiVersionOf, KIND_NAMES, KINDS } from '../../../api/kinds.ts';
import { makeManifestSchema } from '../../../api/generate/manifest-schema.ts';
import { isMap, valueIn, type Path } from '../../../api/read/manifest-document.ts';
import { schemaOf } from '../../../api/schema/manifests.ts';

const { definitions } = makeManifestSchema();

/** Stands for any key of a map whose keys the user chooses. */
const ANY_KEY = 'KEY';

/** Lists the paths below a JSON schema at which a text may stand. Refused fields are left out. */
function* listTexts(schema: unknown, path: Path): Generator<Path> {
  if (!isMap(schema) || schema['doNotSuggest'] === true) return;
  const { $ref, properties, items, additionalProperties, type } = schema;
  const cases = ['anyOf', 'allOf', 'oneOf'].flatMap((keyword): unknown => schema[keyword] ?? []);
  if (typeof $ref === 'string') cases.push(valueIn(definitions, $ref.split('/').slice(2)));
  for (const each of cases) yield* listTexts(each, path);
  for (const [name, field] of Object.entries(isMap(properties) ? properties : {})) yield* listTexts(field, [...path, name]);
  yield* listTexts(items, [...path, 0]);
  yield* listTexts(additionalProperties, [...path, ANY_KEY]);
  if ([type].flat().includes('string') || (type === undefined && cases.length === 0)) yield path;
}

/** Names a field by the last two names of its path, which are the same in most kinds and versions. */
export const nameField = (path: Path): string =>
  path
    .filter((part) => typeof part === 'string')
    .slice(-2)
    .join('.');

/** Returns a document for each field of each kind and version, which has only `text` in that field, and whether the field takes it. */
export const fillEachField = (text: string) =>
  KIND_NAMES.flatMap((kind) =>
    KINDS[kind].versions.flatMap((version) =>
      Array.from(listTexts(valueIn(definitions, [`${kind}.${version}`]), []), (path) => {
        const fields = path.reduceRight<unknown>((inner, key) => (key === 0 ? [inner] : { [key]: inner }), text);
        const document = Object.assign({ apiVersion: apiVersionOf(kind, version), kind }, fields);
        const issues = schemaOf(kind, version).safeParse(document).error?.issues ?? [];
        return { kind, path, document, isTaken: !issues.some((issue) => issue.path.join('.') === path.join('.')) };
      }),
    ),
  );

/** Lists the fields of a document that hold a canary, each by its name and as a key of a map. */
export function listPlanted(value: unknown, path: Path = []): readonly string[] {
  if (typeof value === 'string') return value.includes('canary') ? [nameField(path), nameField([...path.slice(0, -1), ANY_KEY])] : [];
  if (Array.isArray(value)) return value.flatMap((item) => listPlanted(item, path));
  return Object.entries(isMap(value) ? value : {}).flatMap(([key, inner]) => listPlanted(inner, [...path, key]));
}
