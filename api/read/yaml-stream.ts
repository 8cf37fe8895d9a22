import { Composer, Lexer, Parser, type CST, type Document, type LineCounter } from 'yaml';
import { LIMITS } from '../limits.ts';
import { createLenientLexer, TAGS } from './kubectl-yaml.ts';
import { describeSyntaxError } from './yaml-errors.ts';
import type { Wrong } from '../validation/wrong.ts';

export const TOO_DEEP: Wrong = {
  reason: 'Too long',
  message: 'the YAML is nested too deeply',
  expected: `use at most ${LIMITS.yamlDepth} levels`,
};
export const TOO_MANY: Wrong = {
  reason: 'Too long',
  message: `the manifest holds more than ${LIMITS.yamlNodes} values, aliases expanded`,
  expected: 'use a smaller one',
};
const TOO_MANY_DOCUMENTS: Wrong = {
  reason: 'Too long',
  message: `the manifest has more than ${LIMITS.documents} documents`,
  expected: 'use a smaller one: a manifest describes one cluster',
};

const TOO_MANY_TOKENS: Wrong = {
  reason: 'Too long',
  message: `the manifest has more than ${LIMITS.yamlTokens} YAML tokens (names, values, punctuation and comments)`,
  expected: 'use a smaller one: a manifest describes one cluster',
};

type Stopped = { readonly offset: number; readonly wrong: Wrong };

// uniqueKeys is off, because kubectl accepts repeated keys and the library's search for them takes quadratic time.
// resolveKnownTags is off, because JSON has no sets and dates.
const OPTIONS = { prettyErrors: false, uniqueKeys: false, resolveKnownTags: false, logLevel: 'silent' } as const;

/** YAML lexemes that begin a value. The `yaml` package emits U+001F before each unquoted value. */
const BEGIN_VALUES: ReadonlySet<string> = new Set(['\u001F', '-', '[', '{']);

/** Limits for parsing a YAML text; the token limit is derived from `values`. `schema` chooses how unquoted values are typed. */
export type StreamLimits = {
  readonly depth: number;
  readonly values: number;
  readonly schema?: keyof typeof TAGS;
};

const OF_MANIFESTS: StreamLimits = { depth: LIMITS.yamlDepth, values: LIMITS.yamlNodes };

/**
 * Control characters that the YAML lexer emits before plain values, before documents and after broken lists. They are not part of the text.
 */
const WIDTHLESS: ReadonlySet<string> = new Set(['\u001F', '\u0002', '\u0018']);

/** Number of lexemes of an oversized text that are parsed anyway, to report a more precise error such as too deep nesting. */
const BEGINNING = 20_000;

type Counted = { readonly lexemes: readonly string[]; readonly excess?: Stopped };

/** Splits a text into lexemes, which is much cheaper than parsing, and stops at the first one beyond a limit. */
const countLexemes = (text: string, values: number, lexer: Lexer): Counted => {
  const lexemes: string[] = [];
  const most = (values / LIMITS.yamlNodes) * LIMITS.yamlTokens;
  // Number of keys and values that the text may still contain. It starts at twice the value limit, because each value may have a key.
  let left = 2 * values;
  let [offset, documents] = [0, 0];
  const findExcess = (): Wrong | undefined => {
    // The limit allows one extra document start, because the YAML lexer may emit one after the last document.
    if (documents > LIMITS.documents + 1) return TOO_MANY_DOCUMENTS;
    if (left < 0) return TOO_MANY;
    return lexemes.length < most ? undefined : TOO_MANY_TOKENS;
  };
  for (const lexeme of lexer.lex(text)) {
    if (BEGIN_VALUES.has(lexeme)) left -= 1;
    if (lexeme === '---') documents += 1;
    const wrong = findExcess();
    if (wrong !== undefined) return { lexemes, excess: { offset, wrong } };
    lexemes.push(lexeme);
    if (!WIDTHLESS.has(lexeme)) offset += lexeme.length;
  }
  return { lexemes };
};

const SEPARATOR = '---';
/** Matches lexemes that can stand between two JSON objects: spaces, line ends and comments. */
const BETWEEN = /^(\s*|#.*)$/;

/**
 * Returns a function that detects where one JSON object follows another without `---`. `jq` prints such output and kubectl accepts it,
 * although it is invalid YAML.
 */
const findJsonInARow = (): ((lexeme: string) => boolean) => {
  let depth = 0;
  // Position of the lexer: 'start' at the start of a document, 'behind' after a complete JSON object.
  let place: 'start' | 'json' | 'behind' | 'other' = 'start';
  return (lexeme) => {
    if (lexeme === SEPARATOR || lexeme === '...' || lexeme === '\u0002') place = 'start';
    else if (place === 'other' || (depth === 0 && BETWEEN.test(lexeme))) return false;
    else if (place === 'json') {
      if (lexeme === '{' || lexeme === '[') depth += 1;
      if (lexeme === '}' || lexeme === ']') depth -= 1;
      if (depth === 0) place = 'behind';
    } else if (lexeme === '{') {
      const isNext = place === 'behind';
      [place, depth] = ['json', 1];
      return isNext;
    } else place = 'other';
    return false;
  };
};

type Composed = { readonly documents: readonly Document.Parsed[] } | { readonly stopped: Stopped };

const hasErrors = (composed: Composed): boolean => 'documents' in composed && composed.documents.some(({ errors }) => errors.length > 0);

/** Parses YAML documents. Tries strict indentation rules first, because they report a missing quote or bracket on the right line. */
export const composeDocuments = (text: string, lineCounter: LineCounter, limits: StreamLimits = OF_MANIFESTS): Composed => {
  lineCounter.addNewLine(0);
  for (let at = text.indexOf('\n'); at !== -1; at = text.indexOf('\n', at + 1)) lineCounter.addNewLine(at + 1);
  const strict = composeWith(new Lexer(), text, limits);
  if (!hasErrors(strict)) return strict;
  const lenient = composeWith(createLenientLexer(), text, limits);
  return 'stopped' in lenient || hasErrors(lenient) ? strict : lenient;
};

/** Parses YAML token by token and stops at the first token that exceeds a limit, so that the rest of a huge text is never parsed. */
const composeWith = (lexer: Lexer, text: string, { depth, values, schema = 'core' }: StreamLimits): Composed => {
  const parser = new Parser();
  const composer = new Composer({
    ...OPTIONS,
    schema: schema === 'failsafe' ? schema : 'core',
    customTags: (tags) => [...TAGS[schema], ...tags],
  });
  const documents: Document.Parsed[] = [];
  let directives = 0;
  const findExcess = (lexeme: string): Wrong | undefined => {
    // The depth limit has a margin of 3, because the YAML parser's stack also contains the document and the value that is being read.
    if (parser.stack.length > depth + 3) return TOO_DEEP;
    if (documents.length > LIMITS.documents) return TOO_MANY_DOCUMENTS;
    // Refuses a flood of YAML directives. A document needs at most two: %YAML and %TAG.
    if (parser.stack.length === 0 && lexeme.startsWith('%')) directives += 1;
    return directives > 2 * (documents.length + 2) ? describeSyntaxError('BAD_DIRECTIVE') : undefined;
  };
  const compose = (parsed: Iterable<CST.Token>): void => {
    for (const token of parsed) documents.push(...composer.next(token));
  };
  const isNextJson = findJsonInARow();
  const { lexemes, excess } = countLexemes(text, values, lexer);
  for (const lexeme of excess === undefined ? lexemes : lexemes.slice(0, BEGINNING)) {
    const wrong = findExcess(lexeme);
    if (wrong !== undefined) return { stopped: { offset: parser.offset, wrong } };
    if (isNextJson(lexeme)) {
      compose(parser.next(SEPARATOR));
      // Corrects the parser's offset, because the `---` that was inserted between two JSON objects is not in the original text.
      parser.offset -= SEPARATOR.length;
    }
    compose(parser.next(lexeme));
  }
  if (excess !== undefined) return { stopped: excess };
  compose(parser.end());
  documents.push(...composer.end());
  // Drops errors about a comment directly after a quote or bracket, because kubectl accepts that.
  for (const document of documents) {
    document.errors = document.errors.filter(({ message }) => !message.startsWith('Comments must be separated'));
  }
  return { documents };
};
