import { Lexer, type ScalarTag } from 'yaml';

/** Patterns for the unquoted words that kubectl (YAML 1.1) types differently from the `yaml` package (YAML 1.2). */

const YES = /^(y|Y|yes|Yes|YES|on|On|ON|true|True|TRUE)$/;
const BOOLEAN = new RegExp(`${YES.source}|^(n|N|no|No|NO|off|Off|OFF|false|False|FALSE)$`);
const INTEGER = /^[-+]?0_*([xX]_*[\da-fA-F][\da-fA-F_]*|[oO]_*[0-7][0-7_]*|[bB]_*[01][01_]*|[0-7][0-7_]*)$|^[-+]?\d[\d_]*$/;
const FLOAT = /^[-+]?(\.\d[\d_]*|\d[\d_]*(\.[\d_]*)?)([eE][-+]?\d+)?$/;

const toNumber = (text: string): number => {
  const digits = text.replaceAll(/^[-+]|_/g, '');
  return (text.startsWith('-') ? -1 : 1) * Number(digits.replace(/^0(?=[0-7]+$)/, '0o'));
};

/** Returns the boolean or number that kubectl makes of an unquoted word such as `yes` or `1_000`; else the word. */
export const readWord = (word: string): unknown => {
  if (BOOLEAN.test(word)) return YES.test(word);
  return INTEGER.test(word) || FLOAT.test(word) ? toNumber(word) : word;
};

const tagOf = (name: string, test: RegExp): ScalarTag => ({ tag: `tag:yaml.org,2002:${name}`, default: true, test, resolve: readWord });

/** kubectl decodes `!!binary` to text, because JSON has no bytes. */
const BINARY: ScalarTag = {
  tag: 'tag:yaml.org,2002:binary',
  resolve: (text) => new TextDecoder().decode(Uint8Array.from(atob(text), (character) => character.charCodeAt(0))),
};

/**
 * Rules for typing unquoted YAML values. The set `kubectl` follows kubectl. The set `core` keeps `yes` and `1_000` as strings, for
 * callers that know each field's type. It still reads `0644` as octal, where the `yaml` package would read 644.
 */
export const TAGS = {
  kubectl: [BINARY, tagOf('bool', BOOLEAN), tagOf('int', INTEGER), tagOf('float', FLOAT)],
  core: [BINARY, tagOf('int', /^[-+]?0[0-7]+$/), tagOf('float', /^[-+]?\d+$/)],
  failsafe: [],
} as const satisfies Record<string, readonly ScalarTag[]>;

/**
 * Returns a YAML lexer that accepts any indentation inside brackets, braces and quotes, as kubectl does. It overrides a private field of
 * the `yaml` package, which has no option for this.
 */
export const createLenientLexer = (): Lexer => {
  const lexer = new Lexer();
  for (const method of ['parseFlowCollection', 'parseQuotedScalar']) {
    const original: (this: Lexer) => Generator<string, unknown> = Reflect.get(lexer, method);
    Reflect.set(lexer, method, function* lenient() {
      const indent: unknown = Reflect.get(lexer, 'indentNext');
      Reflect.set(lexer, 'indentNext', 0);
      const state = yield* original.call(lexer);
      Reflect.set(lexer, 'indentNext', indent);
      return state;
    });
  }
  return lexer;
};
