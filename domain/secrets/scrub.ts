import { createPrivateKeyFilter, removePrivateKeys } from './private-key-blocks.ts';

/**
 * Removes key material and tokens from text that goes into an error, a log or a heartbeat. This is the last line of defence:
 * secrets are kept out of commands in the first place. In doubt it removes too much: a container ID (64 hex digits) looks like
 * a kubeadm certificate key and is removed too, unless it follows "sha256:". Valid JSON stays valid.
 */

type Rule = { readonly pattern: RegExp; readonly replacement: string };

const removed = (what: string): string => `[removed: ${what}]`;

const SECRET_NAME = `(?:${[
  'token',
  'tls-bootstrap-token',
  'certificate-?key',
  'passw(?:or)?d',
  'client-secret',
  'secret-?access-?key',
  // Fields of a kubeconfig that hold keys and certificates.
  'client-key-data',
  'client-certificate-data',
  'certificate-authority-data',
].join('|')})`;

/** Matches the start of a word, also after an escaped line end in JSON, as in "\\npassword". */
const BEGIN = String.raw`(?:(?<![a-zA-Z0-9_])|(?<=\\[nrt]))`;

/** Matches an unquoted secret in JSON, such as `"password": 4711`. Its replacement needs quotes to keep the JSON valid. */
const NAMED_NUMBER = new RegExp(String.raw`("${SECRET_NAME}"\s*:\s*)(?!null|true|false)[\w.+-]+`, 'gi');

/** Matches a secret's name followed by its value. A name alone does not match, so "token is expired" stays readable. */
const NAMED_VALUE = new RegExp(
  [
    // Matches a secret's name and separator. Their quotes may be escaped, as in JSON that is nested in JSON.
    String.raw`((?:--|${BEGIN})${SECRET_NAME}(?:\\*["'])?(?:\s*[:=]\s*(?:\\*["'])?|\s+(?=[a-f0-9]{32})))`,
    // Matches a secret's value, up to the first escape sequence, so that valid JSON stays valid.
    String.raw`(?![[{]|(?:null|true|false)\b)(?:[^\s"'\\,;}\]]|(?:\\\\)+(?![\\"'])|\\(?![\\"'/bfnrtu]))+`,
  ].join(''),
  'gi',
);

/** Patterns of secrets to redact. Those for longer secrets come first, because a pattern for shorter ones would redact only a part. */
const RULES: readonly Rule[] = [
  // Colour codes go first, because they hide the start of a word from the other patterns.
  // oxlint-disable-next-line no-control-regex -- they begin with ESC
  { pattern: /\u001b\[[\d;]*m/g, replacement: '' },
  // Base64 of "-----BEGIN" (a PEM block) and of '{"' (a JSON web token) always begins with these characters.
  { pattern: /LS0tLS1CRUdJT[A-Za-z0-9+/=]*/g, replacement: removed('base64 PEM') },
  { pattern: new RegExp(String.raw`${BEGIN}eyJ[\w-]{8,}\.[\w-]+(?:\.[\w-]*)?`, 'g'), replacement: removed('web token') },
  {
    pattern: new RegExp(String.raw`${BEGIN}(Bearer|Basic) +(?!\[removed)[\w.~+/=-]{8,}`, 'gi'),
    replacement: `$1 ${removed('credential')}`,
  },
  { pattern: NAMED_NUMBER, replacement: `$1"${removed('credential')}"` },
  { pattern: NAMED_VALUE, replacement: `$1${removed('credential')}` },
  { pattern: /(?:(?<![a-z0-9])|(?<=\\[nrt]))[a-z0-9]{6}\.[a-z0-9]{16}(?![a-z0-9])/g, replacement: removed('bootstrap token') },
  { pattern: /(?:(?<![a-zA-Z0-9]|sha256:)|(?<=\\[nrt]))[a-fA-F0-9]{64}(?![a-zA-Z0-9])/g, replacement: removed('64 hex digits') },
];

function applyRules(text: string): string {
  return RULES.reduce((rest, rule) => rest.replace(rule.pattern, rule.replacement), text);
}

/** Returns the text without key material, tokens and colour codes. Idempotent. */
export function scrub(text: string): string {
  return applyRules(removePrivateKeys(text));
}

/**
 * Returns a function that scrubs output line by line, and tracks private keys across lines. It returns undefined for a line
 * that must not be shown.
 */
export function createLineScrubber(): (line: string) => string | undefined {
  const filter = createPrivateKeyFilter();
  return (line) => {
    const shown = filter(line);
    return shown === undefined ? undefined : applyRules(shown);
  };
}
