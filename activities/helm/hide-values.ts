import { readEmbeddedYaml } from '../../api/read/embedded-yaml.ts';
import { HIDDEN } from '../../api/validation/hidden.ts';

/** Shorter values stay, because words such as "true" or "http" are also part of every message. */
const shortest = 6;

/** Matches where the check of a chart's schema, or the YAML parser, quotes a value. Such a value may be escaped or shortened. */
const quoted =
  /(?<=': )'.*'(?= does not match pattern| is not valid )|(?<=' is not valid [\w-]+: ).*|(?<=!!\w+ )`.*`|(?<=invalid map key: ).*|(?<=unknown anchor )'.*'/g;

/** Returns a function that removes a release's values from helm's messages, which quote the objects that the API server has refused. */
export function hideValues(values: string): (message: string) => string {
  const texts = readEmbeddedYaml(values)
    .values.flatMap(textsOf)
    .flatMap((text) => [text, ...text.split('\n').map((line) => line.trim())])
    .filter(({ length }) => length >= shortest);
  const forms = texts.flatMap((text) => [text, JSON.stringify(text).slice(1, -1), Buffer.from(text).toString('base64')]);
  // Replaces the longest first, because a value may contain another.
  const sorted = [...new Set(forms)].toSorted((a, b) => b.length - a.length);
  return (message) => sorted.reduce((rest, form) => rest.replaceAll(form, HIDDEN), message.replaceAll(quoted, HIDDEN));
}

function textsOf(value: unknown): readonly string[] {
  if (typeof value === 'object' && value !== null) return Object.values(value).flatMap(textsOf);
  return typeof value === 'string' || typeof value === 'number' ? [String(value)] : [];
}
