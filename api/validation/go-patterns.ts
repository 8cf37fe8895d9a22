import type { Check } from './wrong.ts';

/** Matches regular-expression features that Go lacks: lookahead, lookbehind and backreferences. */
const NOT_IN_GO = /\(\?(?:[=!]|<[=!])|(?<!\\)(?:\\\\)*\\[1-9]/;
/** Matches inline flags such as "(?i)", which Go allows in a regular expression. */
const FLAGS = /\(\?[imsU-]+\)/;

/** Checks a regular expression that a Go program will use. */
export const checkGoPattern: Check<string> = (pattern) => {
  if (NOT_IN_GO.test(pattern)) {
    return {
      message: "uses syntax that Go's regular expressions do not support",
      expected: 'write the pattern without lookahead, lookbehind and backreferences',
    };
  }
  try {
    RegExp(pattern.replace(new RegExp(FLAGS, 'g'), '').replaceAll('(?P<', '(?<'));
    return undefined;
  } catch {
    return { message: 'is not a regular expression', expected: 'close each bracket, and write "\\(" for a bracket of the text itself' };
  }
};

/** Checks a regular expression that Slipway uses, but that must also work in Go programs. */
export const checkPattern: Check<string> = (pattern) =>
  checkGoPattern(pattern) ??
  (FLAGS.test(pattern)
    ? {
        message: 'has inline flags such as "(?i)", which Slipway does not support',
        expected: 'write both cases of a letter, such as "[Ss]pot"',
      }
    : undefined);
