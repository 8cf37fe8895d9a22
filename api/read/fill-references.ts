/** Fills in `${VARIABLE}`, `${file:PATH}` and `${stored:ID}`, which keep the secrets of a manifest out of Git. */
import { isMap as isYamlMap, isNode, LineCounter } from 'yaml';
import { REFERENCES_ANNOTATION } from '../annotations.ts';
import { isKind } from '../kinds.ts';
import { isSecretName } from '../validation/hidden.ts';
import { notUsed } from '../validation/warning.ts';
import type { Wrong } from '../validation/wrong.ts';
import { isMap, problemAt, textAt, valueAt, valueIn, type ManifestDocument, type Path } from './manifest-document.ts';
import type { ManifestProblem } from './manifest-problem.ts';
import type { ReadDocuments } from './yaml-documents.ts';
import { composeDocuments } from './yaml-stream.ts';

const ANNOTATION_PATH: Path = ['metadata', 'annotations', REFERENCES_ANNOTATION];

export type Reference =
  | { readonly variable: string; readonly fallback?: string }
  | { readonly file: string }
  /** A secret of a cluster in the store, or one field of its JSON. */
  | { readonly stored: string; readonly field?: string };

const STORED = /\$\{stored:([a-z0-9.-]+\/[\w-]+)(?:#(\w+))?\}/g;

export const writeStoredReference = (id: string, field?: string): string => `\${stored:${id}${field === undefined ? '' : `#${field}`}}`;
export const listStoredIds = (text: string): readonly string[] => [...text.matchAll(STORED)].map(([, id = '']) => id);

export const fieldOfSecret = (text: string, field: string | undefined): string =>
  field === undefined ? text : String(valueIn(JSON.parse(text), [field]));

/** Returns the value of a reference in a document, or why there is none. */
export type ReadReference = (reference: Reference, document: ManifestDocument, path: Path) => string | Wrong;

export const readNoReference: ReadReference = () => ({
  reason: 'Forbidden',
  message: 'variables and files are not read here',
  expected: 'write the value itself',
});

/** The fields for secrets, except commands, whose variables belong to the Machine's shell. */
const FILLED =
  /^(data|stringData)\.|^spec\.(valuesTemplate|clientSecret)$|\.(files\.\d+\.content|users\.\d+\.passwd|(provisioner\.env|httpHeaders|extraEnvs)\.\d+\.value)$/;
const COMMAND = /Commands\.\d+$/;
const FOR_PROGRAM = /\.(parameters|power|reinstall|provisioner\.args)\./;

/** Matches a reference with its quotes. A variable may have a default, as for clusterctl. Flatcar fills in COREOS_… on the machine. */
const REFERENCE =
  /(?<quote>["']?)(?<escape>\$?)\$\{(?:file:(?<file>[^{}\n]{1,4096})| ?(?!COREOS_)(?<variable>[A-Za-z_]\w*) ?(?:(?::?=|:-)(?<fallback>[^{}\n]{0,4096}))?)\}\k<quote>/g;

const toReference = ({ groups: { file, variable = '', fallback } = {} }: RegExpExecArray): Reference =>
  file === undefined ? { variable, ...(fallback !== undefined && { fallback }) } : { file };

/** Returns the key whose whole value a match is in a YAML text, "" for an item of a list, and undefined if it is part of something else. */
const findYamlKey = ({ input, index, 0: { length }, groups }: RegExpExecArray): string | undefined => {
  const before = input.slice(Math.max(0, index - 500), index).replace(/^.*\n/s, '');
  const after = input.slice(index + length, index + length + 100);
  const inBlock = /^[ \t]*(\r?\n|$)|^ +#/.test(after) ? /^ *(?:- +)*(?:- +|["']?([\w./-]+)["']?: +)$/.exec(before) : null;
  const inFlow = groups?.['quote'] !== '' && /^\s*[,}\]]/.test(after) ? /(?:([\w./-]+)["']?:|[[,]) *$/.exec(before) : null;
  const found = inBlock ?? inFlow;
  return found === null ? undefined : (found[1] ?? '');
};

/** Returns where the values of the Secrets begin in a text that a ClusterResourceSet delivers. */
const findDeliveredValues = (text: string): readonly (number | undefined)[] => {
  const composed = /kind["']?: *["']?Secret\b/.test(text) ? composeDocuments(text, new LineCounter()) : { documents: [] };
  return ('documents' in composed ? composed.documents : [])
    .filter((document) => document.get('kind') === 'Secret')
    .flatMap((secret) => [secret.get('data'), secret.get('stringData')])
    .flatMap((data) => (isYamlMap(data) ? data.items : []))
    .map(({ value }) => (isNode(value) ? value.range?.[0] : undefined));
};

/** Quotes a value for YAML. It also escapes what YAML takes for a line's end, and the braces of a Go template. */
const quoteForYaml = (value: string): string =>
  JSON.stringify(value).replaceAll(
    /[{'\u007F-\u009F\u2028\u2029\uFEFF\uFFFE\uFFFF]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );

const NOT_FOR_PROGRAM: Wrong = {
  reason: 'Forbidden',
  message: "references are not filled in among a program's arguments and parameters",
  expected: "write the value itself; a secret goes into the provisioner's env, or into a file that the program reads",
};
const NOT_FOR_SECRETS = notUsed(
  'the reference stays text, because this field is not for secrets',
  'write the value itself, or take a secret from a Secret',
);
const STAYS_TEXT = notUsed(
  'a reference inside this text is not filled in',
  `to fill in whole YAML values, annotate the object with ${REFERENCES_ANNOTATION}: "true"; if the text is meant so, with "false"`,
);
const NOT_WHOLE: Wrong = {
  message: 'a reference inside this text is not a whole YAML value, so Slipway cannot quote it',
  expected: 'make it one, take the whole text from ${file:PATH}, or write $${…} for the text ${…}',
};
const UNKNOWN_MODE: Wrong = { reason: 'Unsupported value', message: 'Slipway does not know this value', expected: 'use "true" or "false"' };

type Filling = {
  readonly read: (reference: Reference) => string | Wrong;
  /** Takes an error, or with the reason "Not used" a warning. */
  readonly report: (wrong: Wrong) => void;
  readonly isAnnotated: boolean;
};

/** Returns a field's text with its references filled in. Other `${…}` stay, because scripts and configurations have their own. */
const fillText = (text: string, field: string, { read, report, isAnnotated }: Filling): string => {
  const matches = [...text.matchAll(REFERENCE)];
  const valueOf = (match: RegExpExecArray): string => {
    const value = read(toReference(match));
    if (typeof value !== 'string') report(value);
    return typeof value === 'string' ? value : '';
  };
  const whole = matches.find((match) => match[0] === text.trim() && match[0].startsWith('${'));
  if (!FILLED.test(field)) {
    if (whole !== undefined && !COMMAND.test(field)) report(FOR_PROGRAM.test(field) ? NOT_FOR_PROGRAM : NOT_FOR_SECRETS);
    return text;
  }
  if (whole !== undefined) return valueOf(whole);
  const delivered = new Set(matches.length > 0 && /^(data|stringData)\./.test(field) ? findDeliveredValues(text) : []);
  const replacements = matches.map((match): string => {
    const { escape, variable = '' } = match.groups ?? {};
    if (escape !== '') return isAnnotated ? match[0].replace('$', '') : match[0];
    const key = findYamlKey(match);
    if (key !== undefined && (isAnnotated || delivered.has(match.index))) return quoteForYaml(valueOf(match));
    if (isAnnotated) report(NOT_WHOLE);
    else if ((key !== undefined || !text.trim().includes('\n')) && [key ?? '', variable].some(isSecretName)) report(STAYS_TEXT);
    return match[0];
  });
  const next = replacements.values();
  return text.replace(REFERENCE, () => next.next().value ?? '');
};

const mapTexts = (value: unknown, path: Path, map: (text: string, path: Path) => string): unknown => {
  if (typeof value === 'string') return map(value, path);
  if (Array.isArray(value)) return value.map((item, index) => mapTexts(item, [...path, index], map));
  if (!isMap(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, mapTexts(inner, [...path, key], map)]));
};

const fillDocument = (document: ManifestDocument, read: ReadReference, found: ManifestProblem[]): ManifestDocument => {
  const mode = valueAt(document, ANNOTATION_PATH);
  const mayHaveAny = mode !== undefined || JSON.stringify(document.value).includes('${');
  if (!mayHaveAny || !isKind(textAt(document, ['kind']) ?? '')) return document;
  const reportAt = (path: Path, wrong: Wrong) => {
    // Replaces the advice, because problemAt takes a shown `${…}` for a variable of clusterctl's templates.
    found.push({ ...problemAt(document, path, wrong), expected: wrong.expected });
  };
  if (mode !== undefined && mode !== 'true' && mode !== 'false') reportAt(ANNOTATION_PATH, UNKNOWN_MODE);
  const value = mapTexts(document.value, [], (text, path) => {
    const [field, [[whole, stored, part] = []]] = [path.join('.'), [...text.matchAll(STORED)]];
    if (whole === text && stored !== undefined && (FILLED.test(field) || COMMAND.test(field))) {
      const secret = read({ stored, ...(part !== undefined && { field: part }) }, document, path);
      if (typeof secret !== 'string') reportAt(path, secret);
      return typeof secret === 'string' ? secret : '';
    }
    if (mode === 'false') return text;
    return fillText(text, field, {
      read: (reference) => read(reference, document, path),
      report: (wrong) => reportAt(path, wrong),
      isAnnotated: mode === 'true',
    });
  });
  return { ...document, value: isMap(value) ? value : {}, written: document.value };
};

/** Fills in the references of all documents. `unresolved` lists those that have no value; the documents are of no use then. */
export const fillReferences = (
  written: ReadDocuments,
  read: ReadReference,
): ReadDocuments & { readonly unresolved: readonly ManifestProblem[] } => {
  const found: ManifestProblem[] = [];
  const documents = written.documents.map((document) => fillDocument(document, read, found));
  const { warnings = [], unresolved = [] } = Object.groupBy(found, ({ reason }) => (reason === 'Not used' ? 'warnings' : 'unresolved'));
  return { ...written, documents, warnings: [...written.warnings, ...warnings], unresolved };
};
