/** Checks and runs regular expressions as Go does. JavaScript reads the same text differently, and can need exponential time. */
import type * as Re2 from 're2js';
import type { Check } from './wrong.ts';

let library: typeof Re2 | undefined;

/** Loads the library on first use, so that neither the workflows' bundle nor a command without patterns pays for it. */
export const loadRe2 = (): typeof Re2 => (library ??= process.getBuiltinModule('node:module').createRequire(import.meta.url)('re2js'));

/** Returns the compiled pattern, or the reason why Go refuses it. */
const compile = (pattern: string): Re2.RE2JS | string => {
  const { RE2JS, RE2JSSyntaxException } = loadRe2();
  try {
    return RE2JS.compile(pattern);
  } catch (error) {
    if (error instanceof RE2JSSyntaxException) return error.getDescription();
    throw error;
  }
};

/** True if the pattern matches a part of the text; undefined if Go refuses the pattern. */
export const matchesGoPattern = (pattern: string, text: string): boolean | undefined => {
  const compiled = compile(pattern);
  return typeof compiled === 'string' ? undefined : compiled.test(text);
};

/** Matches regular-expression features that Go lacks: lookahead, lookbehind and backreferences. */
const NOT_IN_GO = /\(\?(?:[=!]|<[=!])|(?<!\\)(?:\\\\)*\\[1-9]/;

export const checkGoPattern: Check<string> = (pattern) => {
  const reason = compile(pattern);
  if (typeof reason !== 'string') return undefined;
  if (NOT_IN_GO.test(pattern)) {
    return {
      message: "uses syntax that Go's regular expressions do not support",
      expected: 'write the pattern without lookahead, lookbehind and backreferences',
    };
  }
  return {
    message: `is not a regular expression: ${reason}`,
    expected: /[)\]]/.test(reason) ? 'close each bracket, and write "\\(" for a bracket of the text itself' : "use Go's syntax (RE2)",
  };
};
