import { isAlias, isMap, isScalar, isSeq, LineCounter, parseDocument, type Document, type Scalar } from 'yaml';
import { describeSyntaxError } from '../../../api/read/yaml-errors.ts';
import { showValue } from '../../../api/validation/hidden.ts';
import { findLookalikeInLine } from '../../../api/validation/lookalikes.ts';
import type { AnsibleStatement, AnsibleText, Variables } from './ansible-statement.ts';
import type { ListProblem } from './listed-host.ts';

/** Maximum nesting depth of Ansible groups. Deeper nesting is a mistake, or a YAML alias that contains itself. */
const deepest = 30;

type Entry = { readonly key: string; readonly value: unknown; readonly line: number };
/**
 * Reads the YAML values of an Ansible inventory. `entriesOf` returns the entries of a map; with `isListed`, also those of a list of names.
 */
type Reader = {
  readonly problems: ListProblem[];
  readonly entriesOf: (value: unknown, line: number, what: string, isListed?: boolean) => readonly Entry[];
  readonly isList: (value: unknown) => boolean;
  readonly textOf: (value: unknown) => string;
};

/**
 * Key with the variables of all hosts in the output of inventory scripts and `ansible-inventory --list`: `{"_meta":
 * {"hostvars": {…}}}`.
 */
const META = '_meta';

/**
 * Parses an Ansible inventory in YAML: groups with hosts, vars and children as maps. Also reads the JSON of inventory
 * scripts, where hosts and children are lists of names. Ignores tags such as !vault.
 */
export function readAnsibleYaml(text: string): AnsibleText {
  const lines = new LineCounter();
  const document = parseDocument(text, { lineCounter: lines, merge: true, prettyErrors: false, logLevel: 'silent' });
  // Reports Unicode characters that look like ASCII ones, because YAML would silently read them as part of a name.
  const lookalikes = text.split('\n').flatMap((line, index): readonly ListProblem[] => {
    const found = /^\s*#/.test(line) ? undefined : findLookalikeInLine(line);
    return found === undefined ? [] : [{ line: index + 1, message: found.wrong.message, expected: found.wrong.expected }];
  });
  if (lookalikes.length > 0) return { statements: [], problems: lookalikes };
  const problems: ListProblem[] = document.errors.slice(0, 1).map(({ pos, code }) => ({
    line: lines.linePos(pos[0]).line,
    message: `invalid YAML: ${describeSyntaxError(code).message}`,
    expected: 'fix this line, or the one before it',
  }));
  if (problems.length > 0) return { statements: [], problems };
  const reader = createReader(document, lines, problems);
  const entries = reader.entriesOf(document.contents, 1, 'an inventory');
  const hostVariables = readHostVariables(reader, entries);
  const statements = entries.filter(({ key }) => key !== META).flatMap((group) => readGroup(reader, group, 0));
  return {
    statements: statements.map((each) =>
      each.kind === 'host' ? { ...each, variables: { ...hostVariables.get(each.pattern), ...each.variables } } : each,
    ),
    problems,
  };
}

function readHostVariables(reader: Reader, entries: readonly Entry[]): ReadonlyMap<string, Variables> {
  const hosts = entries
    .filter(({ key }) => key === META)
    .flatMap(({ value, line }) => reader.entriesOf(value, line, META))
    .filter(({ key }) => key === 'hostvars')
    .flatMap(({ value, line }) => reader.entriesOf(value, line, 'hostvars'));
  return new Map(
    hosts.map(({ key, value, line }) => [key, toVariables(reader, reader.entriesOf(value, line, `the host ${key}`))] as const),
  );
}

function readGroup(reader: Reader, { key: group, value, line }: Entry, depth: number): readonly AnsibleStatement[] {
  if (depth > deepest) return [];
  // Older inventory scripts print only the list of hosts for a group.
  const written = reader.isList(value) ? [{ key: 'hosts', value, line }] : reader.entriesOf(value, line, `the group ${group}`);
  const parts = written.flatMap((part): readonly AnsibleStatement[] => {
    const entries = reader.entriesOf(part.value, part.line, `${part.key} of the group ${group}`, part.key !== 'vars');
    if (part.key === 'vars') return [{ kind: 'variables', group, variables: toVariables(reader, entries) }];
    if (part.key === 'hosts') {
      return entries.map((host) => ({
        kind: 'host',
        group,
        pattern: host.key,
        variables: toVariables(reader, reader.entriesOf(host.value, host.line, `the host ${host.key}`)),
        line: host.line,
      }));
    }
    if (part.key !== 'children') {
      reader.problems.push({
        line: part.line,
        message: `${showValue([], part.key)} is not a valid key of a group`,
        expected: 'use hosts, vars and children',
      });
      return [];
    }
    return entries.flatMap((child) => [
      { kind: 'child', group, child: child.key, line: child.line },
      ...readGroup(reader, child, depth + 1),
    ]);
  });
  return [{ kind: 'group', group }, ...parts];
}

function toVariables(reader: Reader, entries: readonly Entry[]): Variables {
  return Object.fromEntries(entries.map(({ key, value, line }) => [key.toLowerCase(), { text: reader.textOf(value), line }]));
}

function createReader(document: Document.Parsed, lines: LineCounter, problems: ListProblem[]): Reader {
  const follow = (value: unknown): unknown => (isAlias(value) ? value.resolve(document) : value);
  const textOf = (value: unknown): string => {
    const node = follow(value);
    // `ansible-inventory --list` wraps some values: {"__ansible_unsafe": "192.0.2.1"}.
    const [only] = isMap(node) && node.items.length === 1 ? node.items : [];
    if (only !== undefined && textOf(only.key).startsWith('__ansible_')) return textOf(only.value);
    return isScalar(node) ? writtenText(node) : '';
  };
  const lineOf = (node: unknown, otherwise: number): number =>
    isScalar(node) && node.range ? lines.linePos(node.range[0]).line : otherwise;
  return {
    problems,
    textOf,
    isList: (value) => isSeq(follow(value)),
    entriesOf: (value, line, what, isListed = false) => {
      const node = follow(value);
      if (isListed && isSeq(node) && node.items.every((item) => textOf(item) !== '')) {
        return node.items.map((item) => ({ key: textOf(item), value: undefined, line: lineOf(item, line) }));
      }
      if (isMap(node)) return node.items.map((pair) => ({ key: textOf(pair.key), value: pair.value, line: lineOf(pair.key, line) }));
      // Where the inventory should have a map, a single name counts as a map with one entry, and an empty value as an empty map.
      const text = textOf(node);
      if (text !== '') return [{ key: text, value: undefined, line: lineOf(node, line) }];
      if (node !== undefined && node !== null && !isScalar(node)) {
        problems.push({ line, message: `${what} is a list`, expected: 'write a map, with a colon after each name' });
      }
      return [];
    },
  };
}

/** Returns a YAML scalar as the user wrote it, because parsing would change 0022 to 22 and 1.10 to 1.1. */
function writtenText({ source, value }: Scalar): string {
  return value === null || value === undefined ? '' : (source ?? JSON.stringify(value));
}
