import { Document, Scalar, visit, type Tags } from 'yaml';

/** Texts that kubectl's YAML 1.1 and other programs' YAML 1.2 read alike without escapes. */
const harmless = /^[A-Za-z/][ -~]*$|^[!-~][ -~]*(?:\n[ -~]*)+(?<=[!-~]\n?)$/;

/** Characters that YAML forbids or takes for line ends, although JSON does not escape them. */
const unprintable = /[\u007F-\u009F\u2028\u2029\uFEFF\uFFFE\uFFFF]/g;

/** The library would write the key `<<` without quotes. */
const withoutMerge = (tags: Tags): Tags => tags.filter((tag) => typeof tag === 'string' || tag.tag !== 'tag:yaml.org,2002:merge');

/** Returns a YAML document from which kubectl reads exactly this object. */
export function writeYaml(object: object): string {
  const document = new Document(object, { version: '1.1', merge: false, customTags: withoutMerge, aliasDuplicateObjects: false });
  visit(document, {
    Scalar(_key, scalar) {
      if (typeof scalar.value === 'string' && !harmless.test(scalar.value)) scalar.type = Scalar.QUOTE_DOUBLE;
    },
  });
  const text = document.toString({ lineWidth: 0, doubleQuotedAsJSON: true, blockQuote: 'literal', indentSeq: false, directives: true });
  return text.replaceAll(unprintable, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
