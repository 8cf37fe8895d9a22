import { readFileSync, statSync } from 'node:fs';
import { isMap, isScalar, isSeq, LineCounter, parse, Scalar, visit, YAMLMap, YAMLSeq, type Document, type ParsedNode } from 'yaml';
import { decodeText } from '../../api/decode-text.mjs';
import { composeDocuments } from '../../api/read/yaml-stream.ts';
import { errnoOf, GeneralError } from '../../client/errors.ts';

/** Maps each list in a kubeconfig, such as "clusters", to the field that holds an entry's content, such as "cluster". */
export const sections = { clusters: 'cluster', users: 'user', contexts: 'context' } as const;
export type Section = keyof typeof sections;

/** A kubeconfig that can be edited while keeping its comments, order and unknown fields. */
export type KubeconfigDocument = {
  readonly path: string;
  /** Text of the kubeconfig file; "" if it does not exist. */
  readonly text: string;
  /** The kubeconfig serialised before any edit, used to skip writing the file if nothing has changed. */
  readonly unchanged: string;
  readonly document: Document<ParsedNode>;
};

/** Largest size of a kubeconfig. It is enough for thousands of clusters with their certificates. */
const LARGEST_BYTES = 16 * 1024 * 1024;
/**
 * Options for parsing a kubeconfig's YAML. The failsafe schema reads every value as text, so that values such as 0600 and 1.10 are written
 * back unchanged.
 */
const CONTENT = { depth: 64, values: 100_000, schema: 'failsafe' } as const;

const emptyKubeconfig = 'apiVersion: v1\nkind: Config\npreferences: {}\nclusters: []\ncontexts: []\nusers: []\ncurrent-context: ""\n';

/**
 * Reads a kubeconfig.
 * @throws GeneralError if it is not valid; the message does not quote the file, which contains keys
 */
export function readKubeconfig(path: string): KubeconfigDocument {
  return parseKubeconfig(path, readText(path));
}

export function parseKubeconfig(path: string, text: string): KubeconfigDocument {
  const composed = composeDocuments(text.trim() === '' ? emptyKubeconfig : text, new LineCounter(), CONTENT);
  if ('stopped' in composed) {
    throw malformed(path, `it is too large for a kubeconfig (line ${lineOf(text, composed.stopped.offset)})`);
  }
  const [document, ...more] = composed.documents;
  if (document === undefined) throw malformed(path, 'it contains only comments');
  if (more.length > 0) throw malformed(path, 'it has more than one document');
  const [error] = document.errors;
  if (error !== undefined) throw malformed(path, `it is not valid YAML (${error.code}, line ${lineOf(text, error.pos[0])})`);
  const repeated = findRepeatedKey(document);
  if (repeated !== undefined) throw malformed(path, `it is not valid YAML (DUPLICATE_KEY, line ${lineOf(text, repeated)})`);
  if (!isMap(document.contents)) throw malformed(path, 'it is not a mapping');
  const kind = textOf(document.get('kind'));
  if (kind !== undefined && kind !== 'Config') throw malformed(path, 'its kind is not Config');
  for (const section of Object.keys(sections)) {
    const list = document.get(section, true);
    if (!isSeq(list) && !isNothing(list)) throw malformed(path, `its ${section} are not a list`);
  }
  return { path, text, document, unchanged: printKubeconfig({ text, document }) };
}

/** Serialises an edited kubeconfig in the style of its original file. */
export function printKubeconfig({ text, document }: Pick<KubeconfigDocument, 'text' | 'document'>): string {
  const asJson = text.trimStart().startsWith('{');
  return document.toString({
    lineWidth: 0,
    flowCollectionPadding: false,
    // Indents lists as the user's kubeconfig does; kubectl does not indent them.
    indentSeq: !/^(clusters|contexts|users):\s*(#.*)?\n-/m.test(text) && text.trim() !== '',
    ...(asJson ? { defaultStringType: 'QUOTE_DOUBLE', defaultKeyType: 'QUOTE_DOUBLE' } : {}),
  });
}

export function listEntries({ document }: KubeconfigDocument, section: Section): readonly YAMLMap[] {
  const list = document.get(section, true);
  return isSeq(list) ? list.items.filter((item) => isMap(item)) : [];
}

export function nameOfEntry(entry: YAMLMap): string | undefined {
  return textOf(entry.get('name'));
}

export function findEntry(kubeconfig: KubeconfigDocument, section: Section, name: string): YAMLMap | undefined {
  return listEntries(kubeconfig, section).find((entry) => nameOfEntry(entry) === name);
}

/** Returns the text at a path in a kubeconfig's entry, for example ["cluster", "server"]. */
export function entryText(entry: YAMLMap, path: readonly string[]): string | undefined {
  return textOf(entry.getIn(path));
}

/**
 * Sets fields of a kubeconfig's cluster, user or context entry, or appends the entry if it does not exist. `replace` also removes fields
 * that are not in `content`.
 */
export function putEntry(
  kubeconfig: KubeconfigDocument,
  put: { readonly section: Section; readonly name: string; readonly content: Readonly<Record<string, unknown>>; readonly replace: boolean },
): void {
  const { section, name, content, replace } = put;
  const field = sections[section];
  const before = findEntry(kubeconfig, section, name);
  const existing = before?.get(field, true);
  const list = kubeconfig.document.get(section, true);
  if (isMap(existing) && !replace) {
    for (const [key, value] of Object.entries(content)) existing.set(key, makeNode(value));
  } else if (before !== undefined) {
    before.set(field, makeNode(content));
  } else if (isSeq(list) && list.items.length > 0) {
    list.add(makeNode({ [field]: content, name }));
  } else {
    kubeconfig.document.set(section, makeNode([{ [field]: content, name }]));
  }
}

export function removeEntries({ document }: KubeconfigDocument, section: Section, remove: (entry: YAMLMap) => boolean): void {
  const list = document.get(section, true);
  if (!isSeq(list) || list.items.length === 0) return;
  list.items = list.items.filter((item) => !isMap(item) || !remove(item));
  if (list.items.length === 0) list.flow = true;
}

export function currentContext({ document }: KubeconfigDocument): string {
  return textOf(document.get('current-context')) ?? '';
}

export function setCurrentContext({ document }: KubeconfigDocument, context: string): void {
  document.set('current-context', makeNode(context));
}

/** Converts a value to YAML. Quotes texts that YAML would read as another type. */
function makeNode(value: unknown): Scalar | YAMLMap | YAMLSeq {
  if (Array.isArray(value)) {
    const list = new YAMLSeq();
    for (const item of value) list.add(makeNode(item));
    return list;
  }
  if (typeof value === 'object' && value !== null) {
    const map = new YAMLMap();
    for (const [key, inner] of Object.entries(value)) map.set(new Scalar(key), makeNode(inner));
    return map;
  }
  const text = new Scalar(String(value));
  if (text.value === '' || parse(text.value) !== text.value) text.type = Scalar.QUOTE_DOUBLE;
  return text;
}

function textOf(value: unknown): string | undefined {
  if (isScalar(value)) return textOf(value.value);
  return typeof value === 'string' ? value : undefined;
}

/** True if a YAML node is missing, empty or null. kubectl reads all three as an empty list, for example of `clusters`. */
function isNothing(node: unknown): boolean {
  return node === undefined || (isScalar(node) && ['', 'null', '~'].includes(String(node.value)));
}

function readText(path: string): string {
  try {
    if (statSync(path).size <= LARGEST_BYTES) return decodeText(readFileSync(path));
  } catch (cause) {
    if (errnoOf(cause) === 'ENOENT') return '';
    throw new GeneralError({
      what: `the kubeconfig ${path} cannot be read: ${errnoOf(cause) ?? 'unknown error'}`,
      where: path,
      unchanged: 'no kubeconfig was changed',
      cause,
    });
  }
  throw malformed(path, `it is larger than ${LARGEST_BYTES / 1024 / 1024} MiB`);
}

function lineOf(text: string, offset: number): number {
  return text.slice(0, offset).split('\n').length;
}

function malformed(path: string, why: string): GeneralError {
  return new GeneralError({
    what: `the kubeconfig ${path} cannot be changed: ${why}`,
    where: path,
    unchanged: 'no kubeconfig was changed',
    next: ['fix the file or move it away, or remove it from $KUBECONFIG'],
  });
}

/** Returns the offset of a duplicate key in a YAML mapping. The YAML library's own check is not used, because it takes quadratic time. */
function findRepeatedKey(document: Document.Parsed): number | undefined {
  let found: number | undefined;
  visit(document, {
    Map: (_, { items }) => {
      const keys = new Set<unknown>();
      for (const { key } of items) {
        const name = isScalar(key) ? key.value : key;
        if (keys.has(name)) {
          found = isScalar(key) ? key.range?.[0] : undefined;
          return visit.BREAK;
        }
        keys.add(name);
      }
      return undefined;
    },
  });
  return found;
}
