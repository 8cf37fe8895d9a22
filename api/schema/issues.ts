import { KUBELET_DROP_IN, adviseFixedField } from '../kubelet-settings.ts';
import { newestRelease } from '../kubernetes-releases.mjs';
import type { z } from 'zod';
import { isMap, problemAt, showValueAt, valueAt, type ManifestDocument, type Path } from '../read/manifest-document.ts';
import type { ManifestProblem } from '../read/manifest-problem.ts';
import { formatPath, HIDDEN, showKey } from '../validation/hidden.ts';
import { findLookalike } from '../validation/lookalikes.ts';
import { findOpenStackMove } from '../validation/openstack-moves.ts';
import { findOtherSpelling } from '../validation/renamed-fields.ts';
import { findNearest } from '../validation/suggestions.ts';
import { joinWords, missing, type Wrong } from '../validation/wrong.ts';

export type Issue = z.core.$ZodIssue;

const TYPES: Readonly<Record<string, readonly [article: string, expected: string]>> = {
  string: ['a string', 'write a string'],
  number: ['a number', 'write a number without quotes'],
  boolean: ['true or false', 'write true or false, without quotes'],
  array: ['a list', 'write a list, with "- " before each entry'],
  object: ['a map', 'write a map of fields'],
  record: ['a map', 'write a map of keys and values'],
};

const toPath = (path: readonly PropertyKey[]): Path => path.map((part) => (typeof part === 'number' ? part : String(part)));

/** Advice for fields where putting quotes around the given value would not make it valid. */
const EXAMPLES: Readonly<Record<string, string>> = {
  version: `write a version such as "${newestRelease}"`,
  kubernetesVersion: `write a version such as "${newestRelease}"`,
  // Users often leave `permissions` and `sudo` unquoted, and YAML then reads 0644 as a number and true as a boolean.
  permissions: 'write octal digits in quotes, such as "0644"',
  sudo: 'write a rule of sudoers, such as "ALL=(ALL) NOPASSWD:ALL"',
};

/** Advice for a user who wrote a list where Cluster API v1beta1 expects a map, or a map where v1beta2 expects a list. */
const OTHER_FORMS: Readonly<Record<string, { readonly record: string; readonly array: string }>> = {
  arguments: {
    record: 'write one "name: value" per line: only v1beta2 uses lists of name and value',
    array: 'write "- name:" and "value:" for each: only v1beta1 takes a map',
  },
  failureDomains: {
    record: 'write each as "name:" and its fields below: only v1beta2 takes a list',
    array: 'write each as "- name:" and its fields: only v1beta1 takes a map',
  },
};

const findOtherForm = (field: string, value: unknown, expected: string): string | undefined => {
  const forms = OTHER_FORMS[/[eE]xtraArgs$/.test(field) ? 'arguments' : field];
  const isOther = expected === 'record' ? isListOfNamed(value) : isMap(value);
  return isOther && (expected === 'record' || expected === 'array') ? forms?.[expected] : undefined;
};

const isListOfNamed = (value: unknown): boolean =>
  Array.isArray(value) && value.length > 0 && value.every((item) => isMap(item) && 'name' in item);

/** Matches zod's own messages. They contain no advice, so they are replaced. */
const builtInMessage = /^Invalid input/;

const describeType = ({ expected, message }: Issue & { code: 'invalid_type' }, document: ManifestDocument, path: Path): Wrong => {
  const value = valueAt(document, path);
  const field = String(path.at(-1));
  // A label may have a field's name, but not its meaning.
  const isLabel = /labels$|annotations$/i.test(String(path.at(-2)));
  const example = !isLabel && Object.hasOwn(EXAMPLES, field) ? EXAMPLES[field] : undefined;
  if (value === undefined || value === null) return missing(example ?? `add it: ${TYPES[expected]?.[0] ?? expected}`);
  const [article, instruction] = TYPES[expected] ?? [expected, `write a value of type ${expected}`];
  const otherForm = findOtherForm(field, value, expected);
  if (otherForm !== undefined) return { message: `must be ${article}`, expected: otherForm };
  if (!builtInMessage.test(message)) return { message: `must be ${article}`, expected: message };
  const isUnquoted =
    expected === 'string' && (typeof value === 'number' || typeof value === 'boolean') && showValueAt(document, path) !== HIDDEN;
  return {
    message: `must be ${article}`,
    expected: example ?? (isUnquoted ? `quote it: "${showValueAt(document, path)}"` : instruction),
  };
};

/** Converts an issue of zod to problems with their position in the file. Quotes no value that may be secret. */
export const toProblems = (document: ManifestDocument, issue: Issue): readonly ManifestProblem[] => {
  const path = toPath(issue.path);
  const at = (wrong: Wrong): ManifestProblem => problemAt(document, path, wrong);
  switch (issue.code) {
    case 'unrecognized_keys':
      return issue.keys.map((key) => describeUnknown(document, path, key, issue.message.match(/\S+/g) ?? []));
    case 'invalid_type': {
      const wrong = describeType(issue, document, path);
      return [at({ ...wrong, expected: findOpenStackMove(document, path) ?? wrong.expected })];
    }
    case 'invalid_value': {
      const values = joinWords(
        issue.values.filter((value) => value !== '').map((value) => JSON.stringify(value)),
        'or',
      );
      if (valueAt(document, path) === undefined) {
        return [at(missing(`add it: ${values}`))];
      }
      return [at({ reason: 'Unsupported value', message: 'is not an allowed value', expected: `use ${values}` })];
    }
    case 'invalid_key':
    case 'invalid_element':
      return issue.issues.flatMap((inner) => toProblems(document, { ...inner, path: [...issue.path, ...inner.path] }));
    case 'custom':
      return [at(toWrong(issue))];
    // The following issue codes never occur, because the schemas use their own checks instead of zod's.
    case 'invalid_format':
    case 'invalid_union':
    case 'not_multiple_of':
    case 'too_big':
    case 'too_small':
      break;
  }
  return [at({ message: 'is not valid', expected: 'correct the value' })];
};

const toWrong = (issue: Issue & { code: 'custom' }): Wrong => {
  const wrong: unknown = issue.params?.['wrong'];
  return isWrong(wrong) ? wrong : { message: issue.message, expected: 'correct the value' };
};

const isWrong = (value: unknown): value is Wrong =>
  isMap(value) && typeof value['message'] === 'string' && typeof value['expected'] === 'string';

const describeUnknown = (document: ManifestDocument, parent: Path, key: string, marked: readonly string[]): ManifestProblem => {
  const known = marked.map((name) => name.replace(/^!/, ''));
  const usable = marked.filter((name) => !name.startsWith('!'));
  const other = findOtherSpelling(document, [...parent, key]) ?? findOpenStackMove(document, [...parent, key]);
  const nearest = findNearest(key, known);
  const isKnown = other !== undefined || nearest !== undefined;
  // An unknown key is quoted in the message if it looks like a typo of a known field. Other keys under `files` or `users` are hidden,
  // because they may be part of a secret.
  const shown = isKnown ? key : showKey(parent, key);
  const choices = usable.length === 0 ? 'leave it out: nothing can be set here' : `use one of ${usable.join(', ')}`;
  const guess = nearest === undefined ? choices : `did you mean ${nearest}?`;
  const ofKubelet = adviseFixedField(key) ?? `for a field that kubeletConfiguration lacks, ${KUBELET_DROP_IN}; else ${guess}`;
  const advice = parent.at(-1) === 'kubeletConfiguration' ? ofKubelet : guess;
  const lookalike = findLookalike(key);
  const problem = problemAt(document, [...parent, key], {
    reason: 'Unknown field',
    message: lookalike === undefined ? `there is no field ${shown} here` : `its name holds ${lookalike.name}`,
    expected: lookalike?.expected ?? other ?? advice,
  });
  const written = document.originOf?.([...parent, key]).path.slice(0, -1) ?? parent;
  return { ...problem, path: formatPath([...written, shown]) };
};
