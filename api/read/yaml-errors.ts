import type { Wrong } from '../validation/wrong.ts';

const INDENT = 'check the indentation here and on the line before';

/**
 * Messages for the error codes of the YAML library. Its own messages are not used, because they quote the text, which
 * may contain secrets.
 */
const MESSAGES: Readonly<Record<string, readonly [message: string, expected: string]>> = {
  ALIAS_PROPS: ['an alias has an anchor or a tag', 'write the alias (*name) alone'],
  BAD_ALIAS: ['an alias is not complete', 'write "*name"; quote a value that begins with "*" or "&"'],
  BAD_COLLECTION_TYPE: ['a tag does not fit the collection', 'leave the tag out'],
  BAD_DIRECTIVE: ['a % directive is not understood', 'leave it out'],
  BAD_DQ_ESCAPE: ['an escape sequence in double quotes is not valid', 'use single quotes, or write "\\\\" for a backslash'],
  BAD_INDENT: ['the indentation is wrong', INDENT],
  BAD_PROP_ORDER: ['an anchor or a tag is in the wrong place', 'put it before the value, on the same line'],
  BAD_SCALAR_START: ['a value begins with a character that YAML reserves', 'quote the value'],
  BLOCK_AS_IMPLICIT_KEY: ['a field begins within the line of another one', 'begin it on a line of its own, or quote the value'],
  BLOCK_IN_FLOW: ['an indented list or map begins within [] or {}', 'close the bracket before it'],
  IMPOSSIBLE: ['the YAML is not valid here', INDENT],
  KEY_OVER_1024_CHARS: ['a field name is longer than 1024 characters', 'quote the value, or put ":" directly after the name'],
  MISSING_CHAR: ['a character is missing, such as ":", "-" or a closing quote or bracket', 'complete the line, or quote the value'],
  MULTILINE_IMPLICIT_KEY: ['a field name spans several lines', 'put ":" after the name, or check the indentation'],
  MULTIPLE_ANCHORS: ['a value has several anchors', 'keep one of them'],
  MULTIPLE_DOCS: ['another document begins without ---', 'write --- on a line of its own between documents'],
  MULTIPLE_TAGS: ['a value has several tags', 'leave the tags out'],
  NON_STRING_KEY: ['a field name is not a string', 'write it as a plain or quoted string'],
  RESOURCE_EXHAUSTION: ['the YAML is nested too deeply', 'use fewer levels'],
  TAB_AS_INDENT: ['a tab is used for indentation', 'use spaces'],
  TAG_RESOLVE_FAILED: ['a value does not have the type that its tag names', 'correct the value, or leave the tag out'],
  UNEXPECTED_TOKEN: ['something unexpected follows', 'check the quotes and brackets before, or quote the value'],
  UNRESOLVED_ALIAS: ['an alias refers to an anchor that is not defined before it', 'write the value out'],
};

/**
 * Returns the message for a syntax error.
 * @param code an error code of the `yaml` package
 */
export const describeSyntaxError = (code: string): Wrong => {
  const [message, expected] = MESSAGES[code] ?? ['the YAML is not valid here', INDENT];
  return { reason: 'Syntax error', message, expected };
};
