import type { ProblemReason } from '../read/manifest-problem.ts';

/** A problem that a validation check found in a value. It has no position, because the caller knows where the value is. */
export type Wrong = {
  /** Kind of the problem. Default: "Invalid value". */
  readonly reason?: ProblemReason;
  readonly message: string;
  /** How to correct the value, as an instruction. */
  readonly expected: string;
};

/** Validates a value: returns its problem, or undefined if it is valid. */
export type Check<T> = (value: T) => Wrong | undefined;

export const checkThat =
  (valid: RegExp | ((text: string) => boolean), wrong: Wrong): Check<string> =>
  (text) =>
    (valid instanceof RegExp ? valid.test(text) : valid(text)) ? undefined : wrong;

/** Returns a check that accepts only `names`. `what` describes them in the error message, for example "an eviction signal". */
export const checkOneOf = (names: readonly string[], what: string): Check<string> =>
  checkThat((name) => names.includes(name), {
    reason: 'Unsupported value',
    message: `is not ${what}`,
    expected: `use ${names.join(', ')}`,
  });

export const missing = (expected: string): Wrong => ({ reason: 'Required value', message: 'is missing', expected });

/** Returns the problem of a field that cannot be set together with `other`. */
export const conflictsWith = (other: string): Wrong => ({
  reason: 'Forbidden',
  message: `${other} is set as well`,
  expected: 'keep one of them',
});

/** Joins words for a message, for example "a, b or c". */
export const joinWords = (words: readonly string[], last: 'and' | 'or'): string =>
  words.length < 2 ? words.join('') : `${words.slice(0, -1).join(', ')} ${last} ${words.at(-1)}`;

/** Quotes values and joins them for a message, for example `"a" or "b"`. */
export const quoteAll = (values: readonly unknown[]): string => values.map((value) => JSON.stringify(value)).join(' or ');
