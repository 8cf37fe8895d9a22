import type { Wrong } from './wrong.ts';

/** Characters that websites, chats and word processors use instead of ASCII characters, and what to write instead. */
const LOOKALIKES: Readonly<Record<string, readonly [name: string, meant: string]>> = {
  '\u00A0': ['a no-break space', 'an ordinary space'],
  '\u2007': ['a figure space', 'an ordinary space'],
  '\u202F': ['a narrow no-break space', 'an ordinary space'],
  '\u3000': ['an ideographic space', 'an ordinary space'],
  '\u200B': ['a zero-width space', ''],
  '\uFEFF': ['a byte order mark', ''],
  '\u201C': ['a curly quote', '"'],
  '\u201D': ['a curly quote', '"'],
  '\u201E': ['a curly quote', '"'],
  '\u2018': ['a curly quote', "'"],
  '\u2019': ['a curly quote', "'"],
  '\u2011': ['a no-break hyphen', '-'],
  '\u2013': ['an en dash', '-'],
  '\u2014': ['an em dash', '-'],
  '\uFF1A': ['a full-width colon', ':'],
};
const CHARACTERS = Object.keys(LOOKALIKES).join('');
const ANY = new RegExp(`[${CHARACTERS}]`);

/**
 * Matches a Unicode lookalike of an ASCII character where YAML syntax is expected: after indentation, after dashes, or after a
 * field name and its colon.
 */
const IN_STRUCTURE = new RegExp(`^([ \\t]*(?:-[ \\t]+)*-?(?:["']?[A-Za-z][\\w./-]*["']?[ \\t]*:?[ \\t]*)?)([${CHARACTERS}])`);

const FENCE = /^(```|~~~)/;
const AS_FENCE: Wrong = {
  reason: 'Syntax error',
  message: 'this line is a Markdown fence, which is not part of the manifest',
  expected: 'remove the line',
};

export type Lookalike = {
  /** Name of the character in messages, for example "a no-break space (U+00A0)". */
  readonly name: string;
  readonly expected: string;
};

/** Returns the first character of a text that only looks like an ASCII character; undefined if there is none. */
export const findLookalike = (text: string): Lookalike | undefined => {
  const [character = ''] = ANY.exec(text) ?? [];
  const [name, meant = ''] = LOOKALIKES[character] ?? [];
  if (name === undefined) return undefined;
  const code = character.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0');
  return { name: `${name} (U+${code})`, expected: meant === '' ? 'remove it' : `replace it with ${meant}` };
};

/** Finds a Markdown fence, or a Unicode lookalike in the YAML syntax of a line. Returns the problem and its column. */
export const findLookalikeInLine = (line: string): { readonly at: number; readonly wrong: Wrong } | undefined => {
  if (FENCE.test(line)) return { at: 0, wrong: AS_FENCE };
  const [, before = '', character = ''] = IN_STRUCTURE.exec(line.slice(0, 500)) ?? [];
  const found = findLookalike(character);
  return found === undefined ? undefined : { at: before.length, wrong: describeLookalike(found) };
};

export const describeLookalike = ({ name, expected }: Lookalike): Wrong => ({
  reason: 'Syntax error',
  message: `this character is ${name}`,
  expected,
});
