import { LineCounter, type Document } from 'yaml';
import { defined } from '../defined.ts';
import { LIMITS } from '../limits.ts';
import type { SecretValue } from '../secrets/secret-value.ts';
import { findEncryption, findTemplateAction } from '../validation/foreign-text.ts';
import { findLookalikeInLine } from '../validation/lookalikes.ts';
import type { Wrong } from '../validation/wrong.ts';
import { isMap, type ManifestDocument, type Position } from './manifest-document.ts';
import type { ManifestProblem } from './manifest-problem.ts';
import { problemOfText } from './text-problem.ts';
import { describeSyntaxError } from './yaml-errors.ts';
import { composeDocuments } from './yaml-stream.ts';
import { toValues, type Budget, type Find } from './yaml-values.ts';

/**
 * Splits a Kubernetes list, such as `List` or `ClusterList`, into one document per item. Other documents are returned unchanged. The items
 * of a `ClusterList` may lack apiVersion and kind.
 */
const splitList = (document: ManifestDocument): readonly ManifestDocument[] => {
  const { kind, apiVersion } = document.value;
  // Programs in Go print an empty list as null.
  const items = document.value['items'] === null ? [] : document.value['items'];
  if (typeof kind !== 'string' || !kind.endsWith('List') || !Array.isArray(items)) return [document];
  const inherited = kind === 'List' ? {} : { apiVersion, kind: kind.slice(0, -'List'.length) };
  return (items as readonly unknown[]).flatMap((item, index) =>
    splitList({
      ...document,
      value: isMap(item) ? { ...inherited, ...item } : {},
      locate: (path) => document.locate(['items', index, ...path]),
      spellingAt: (path) => document.spellingAt?.(['items', index, ...path]),
      locateKey: (path) => document.locateKey(['items', index, ...path]),
    }),
  );
};

/** Text of a manifest file. `source` is the file's name, for messages. */
export type ManifestText = { readonly text: string; readonly source: string };

export type ReadDocuments = {
  readonly documents: readonly ManifestDocument[];
  readonly problems: readonly ManifestProblem[];
  readonly warnings: readonly ManifestProblem[];
  /** The DesiredCluster's field of this name, from the expansion of a topology. */
  readonly transitionVariables?: SecretValue;
};

export const TOO_LARGE: Wrong = {
  reason: 'Too long',
  message: 'the manifest is larger than 2 MiB',
  expected: 'use a smaller one, or split it into several files',
};
const NOT_A_MAP: Wrong = {
  reason: 'Syntax error',
  message: 'the document is not a map of fields',
  expected: 'begin it with apiVersion and kind',
};
const A_LIST: Wrong = {
  reason: 'Syntax error',
  message: 'the document is a list, which kubectl does not read either',
  expected: 'write each object as a document of its own, with --- between them',
};

/** Matches the YAML tags that kubectl validates, such as !!int. kubectl ignores other tags. */
const TYPE_TAG = /^!!(int|float|bool|null)$/;
const UNKNOWN_TAG: Wrong = { reason: 'Not used', message: 'the tag has no effect', expected: 'leave it out' };

/**
 * Parses YAML documents into plain values. Syntax errors and exceeded size limits are returned as problems instead of thrown, and the
 * affected documents are left out.
 */
export const readDocuments = (
  text: string,
  source?: string,
  budget: Budget = { nodes: LIMITS.yamlNodes, depth: LIMITS.yamlDepth },
): ReadDocuments => {
  const refuse = (wrong: Wrong, position?: Position): ReadDocuments => ({
    documents: [],
    warnings: [],
    problems: [problemOfText({ source, wrong, ...defined({ position }) })],
  });
  if (isTooLarge(text)) return refuse(TOO_LARGE);
  const lineCounter = new LineCounter();
  const toPosition = (offset: number): Position => {
    const { line, col } = lineCounter.linePos(offset);
    return { line: Math.max(line, 1), column: Math.max(col, 1) };
  };
  const unmarked = text.replace(LONE_RETURNS, '\n').replace(MARKS, '');
  const encryption = findEncryption(unmarked);
  if (encryption !== undefined) return refuse(encryption);
  const composed = composeDocuments(unmarked, lineCounter);
  if ('stopped' in composed) return refuse(composed.stopped.wrong, toPosition(composed.stopped.offset));

  const [documents, problems, warnings]: [ManifestDocument[], ManifestProblem[], ManifestProblem[]] = [[], [], []];
  let number = 0;
  for (const one of composed.documents) {
    if (isEmpty(one)) continue;
    number += 1;
    const found: ManifestProblem[] = [];
    const find: Find = (offset, wrong) => void found.push(problemOfText({ source, document: number, position: toPosition(offset), wrong }));
    const warn: Find = (offset, wrong) =>
      void warnings.push(problemOfText({ source, document: number, position: toPosition(offset), wrong }));
    const ignored = new Set(
      one.warnings.filter(({ code, pos }) => code === 'TAG_RESOLVE_FAILED' && !TYPE_TAG.test(unmarked.slice(pos[0], pos[1]))),
    );
    for (const { pos } of ignored) warn(pos[0], UNKNOWN_TAG);
    // Only the first error is reported, because the YAML library continues after it and later errors mostly follow from
    // it.
    const [first] = [...one.errors, ...one.warnings.filter((warning) => !ignored.has(warning))].toSorted((a, b) => a.pos[0] - b.pos[0]);
    if (first !== undefined) {
      const cause = findCause(unmarked, first.pos[0]);
      find(cause?.offset ?? first.pos[0], cause?.wrong ?? describeSyntaxError(first.code));
    }
    if (found.length === 0) {
      // An unquoted `{{ .Values.name }}` parses as a YAML map, but is reported as an unrendered Helm template.
      const findValue: Find = (offset, wrong) => find(offset, findTemplateAction(lineAt(unmarked, offset)) ?? wrong);
      const { value, ...places } = toValues({ parsed: one, toPosition, find: findValue, warn, budget });
      if (found.length === 0 && isMap(value)) documents.push(...splitList({ ...defined({ source }), number, value, ...places }));
      else if (found.length === 0 && value !== null) find(one.contents?.range?.[0] ?? 0, Array.isArray(value) ? A_LIST : NOT_A_MAP);
    }
    problems.push(...found);
  }
  return { documents, problems, warnings };
};

/** Parses several files. Each has its own limit on the number of values, and all together have a larger one. */
export const readFiles = (files: readonly ManifestText[]): ReadDocuments => {
  let left: number = LIMITS.allFilesNodes;
  const read = files.map(({ text, source }) => {
    const nodes = Math.min(left, LIMITS.yamlNodes);
    const budget: Budget = { nodes, depth: LIMITS.yamlDepth };
    const file = readDocuments(text, source, budget);
    left -= nodes - Math.max(0, budget.nodes);
    return file;
  });
  return {
    documents: read.flatMap(({ documents }) => documents),
    problems: read.flatMap(({ problems }) => problems),
    warnings: read.flatMap(({ warnings }) => warnings),
  };
};

const lineAt = (text: string, offset: number): string => {
  const [start, end] = [text.lastIndexOf('\n', offset - 1) + 1, text.indexOf('\n', offset)];
  return text.slice(start, end === -1 ? undefined : end);
};

/** Number of lines before a YAML syntax error that are searched for its cause, including comments and empty lines. */
const LINES_BEFORE = 50;

/**
 * Looks for a common cause of a YAML syntax error: a Unicode lookalike, a Markdown fence or a Helm template. Also searches the previous
 * line, because the parser often reports the error one line late.
 */
export const findCause = (text: string, offset: number): { readonly offset: number; readonly wrong: Wrong } | undefined => {
  let end = text.indexOf('\n', offset);
  if (end === -1) end = text.length;
  for (let [looked, lines] = [0, 0]; looked < LINES_BEFORE && lines < 2 && end >= 0; looked += 1) {
    const start = end === 0 ? 0 : text.lastIndexOf('\n', end - 1) + 1;
    const line = text.slice(start, end);
    const found = findLookalikeInLine(line);
    if (found !== undefined) return { offset: start + found.at, wrong: found.wrong };
    const action = findTemplateAction(line);
    if (action !== undefined) return { offset: start + line.indexOf('{{'), wrong: action };
    if (!/^\s*(#|$)/.test(line)) lines += 1;
    end = start - 1;
  }
  return undefined;
};

/** Matches a lone carriage return. It is a valid line end in YAML, but the `yaml` package does not recognise it. */
const LONE_RETURNS = /\r(?!\n)/g;

/** Byte order marks. A file that was joined from several can have one at the beginning of each part. */
const MARKS = /^\uFEFF/gm;

/** Returns whether a manifest is too large. Checks the string's length first, because that is cheap and never exceeds its UTF-8 size. */
const isTooLarge = (text: string): boolean =>
  text.length > LIMITS.manifestBytes || new TextEncoder().encode(text).length > LIMITS.manifestBytes;

/** Returns whether a document contains nothing but comments. */
const isEmpty = ({ contents, errors }: Document.Parsed): boolean =>
  errors.length === 0 && (contents === null || ('value' in contents && contents.value === null));
