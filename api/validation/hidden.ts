/** Shown in messages in place of values that may be secret. */

export const HIDDEN = '(hidden)';

/** Fields that may contain a secret. `content`, `passwd` and `token` count anywhere, because bad indentation can move them. */
const SECRET_FIELDS = new Set([
  'files',
  'users',
  'preKubeadmCommands',
  'postKubeadmCommands',
  'bootCommands',
  'bootstrapTokens',
  'discovery',
  'ignition',
  'data',
  'stringData',
  'content',
  'passwd',
  'token',
  'httpHeaders',
  'clientSecret',
  'valuesTemplate',
]);
/** Fields inside {@link SECRET_FIELDS} that hold no secret. Their values are shown, because they help to find a mistake. */
const HARMLESS_FIELDS = new Set(['path', 'owner', 'permissions', 'encoding', 'append', 'name', 'shell', 'groups']);
/**
 * Matches a single short word. Even in harmless fields, error messages show only such values, because a YAML mistake can move a secret into
 * any field.
 */
const SHORT_WORD = /^[\w./:@+-]{1,64}$/;

/** Matches a value that has taken in the items of a list below it, such as commands, because the list's key is missing. */
const FOLDED_LIST = /\S\s+-\s+\S/;

const LOOKS_SECRET = [
  /-----BEGIN/,
  /PRIVATE KEY/,
  // Matches bootstrap tokens of kubeadm.
  /\b[a-z0-9]{6}\.[a-z0-9]{16}\b/,
  // Matches password hashes of crypt(3).
  /\$(1|2[aby]?|5|6|y|gy)\$/,
  // Matches JSON Web Tokens.
  /\beyJ[\w-]{10,}\./,
  // Matches credentials of cloud providers, GitHub and Slack.
  /\b(AKIA[A-Z0-9]{16}|gh[pousr]_[A-Za-z0-9]{20,}|xox[abprs]-[\w-]{10,})/,
  // Matches URLs with user:password@ or with a token before the @.
  /:\/\/[^\s/:@]+:[^\s/@]+@/,
  /\bhttps?:\/\/[^\s/@]+@/i,
];

export const looksSecret = (text: string): boolean => LOOKS_SECRET.some((pattern) => pattern.test(text));

const SECRET_WORD = /(^|[-_./])(password|passwd|passphrase|secret|token|credentials?|(api|access|private)[-_]?key)s?($|[-_./])/i;

/** Returns whether the name of a label or argument suggests that its value is a secret. */
export const isSecretName = (key: string): boolean => SECRET_WORD.test(key.replace(/([a-z])([A-Z])/g, '$1-$2'));

/** Returns whether a label, argument or variable seems to hold a secret. Paths, booleans and durations do not, whatever their name is. */
export const holdsSecret = (name: string, value: string): boolean =>
  looksSecret(value) || hideLogins(value) !== value || (isSecretName(name) && !/^(|true|false|\d+[smh]?|\/.*)$/.test(value));

/** Each pattern matches a secret, with the text before it as its group. Lengths are limited, so that a long text takes linear time. */
const LOGINS = [
  // Matches the login of a URL, even if its password has characters that should have been encoded.
  /(:\/\/)[^\s/:]{0,200}:(?!\d{1,5}\/)\S{1,500}(?=@(?!sha256:))/g,
  /(https?:\/\/)[^\s/]{1,500}(?=@)/gi,
  // Matches a login before a host and port without a scheme, as people write proxies.
  /(^|[\s"'=])[\w.\\@-]{1,200}:(?!\/\/)\S{1,500}(?=@(?!sha256:)[\w.-]{1,253}:\d)/g,
  // Matches parameters of URLs and flags.
  /((?:[?&]|--)(?:[\w-]{0,40}(?:password|passphrase|token|secret|signature|api[-_]?key)|sig)=)[^\s&"']+/gi,
];

/** Returns a text without the logins of the addresses in it. */
export const hideLogins = (text: string): string => LOGINS.reduce((rest, pattern) => rest.replace(pattern, `$1${HIDDEN}`), text);

/** Returns whether a refused value may hold a login. It asks for less than `hideLogins`, because such a value has no reliable form. */
const mayHoldLogin = (value: string): boolean => {
  const start = value.slice(0, 1000);
  return /(?<!sha256):.*@(?!sha256:)|\?[\w-]+=|(pass(word|wd|phrase)?|token|secret)\s*=/is.test(start) || hideLogins(start) !== start;
};

export const isSecretPath = (path: readonly PropertyKey[]): boolean =>
  path.some((part) => typeof part === 'string' && SECRET_FIELDS.has(part));

/** Characters that can change what a terminal shows: control characters, line separators, direction marks. */
// oxlint-disable-next-line no-control-regex -- finding control characters is the point
const UNPRINTABLE = /[\u0000-\u001f\u007f-\u009f\u00ad\u061c\u200b-\u200f\u2028-\u202e\u2060-\u206f\ufeff]/g;

/**
 * Returns a text as one printable line of limited length, because text from a manifest could otherwise control the
 * terminal.
 */
export const toPrintable = (text: string, maxLength: number): string => {
  const short = text.length > maxLength ? `${text.slice(0, maxLength - 3)}...` : text;
  return short.replace(UNPRINTABLE, (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`);
};

/** Returns a value as messages show it; undefined for maps and lists. */
export const showValue = (path: readonly PropertyKey[], value: unknown): string | undefined => {
  if (value === undefined) return undefined;
  if (isSecretPath(path)) {
    const field = path.findLast((part) => typeof part === 'string');
    const isHarmless = typeof field === 'string' && HARMLESS_FIELDS.has(field);
    if (!isHarmless || typeof value !== 'string' || !SHORT_WORD.test(value)) return HIDDEN;
  }
  // The name of a Secret is not secret, so references to one are shown.
  const named = path.some((part) => typeof part === 'string' && isSecretName(part) && !/secret(Key)?Ref$/i.test(part));
  // YAML reads a password of digits as a number.
  if (named && typeof value === 'number' && value > 999) return HIDDEN;
  if (typeof value === 'string') {
    const hasToken = value.includes('@') && path.some((part) => /(url|^mirrors|^host)$/i.test(String(part))) && !value.includes('@sha256:');
    if (named || hasToken || looksSecret(value) || mayHoldLogin(value) || FOLDED_LIST.test(value)) return HIDDEN;
    return toPrintable(JSON.stringify(value.length > 80 ? `${value.slice(0, 77)}...` : value), 500);
  }
  if (typeof value === 'number' || typeof value === 'boolean' || value === null) return String(value);
  return undefined;
};

/** Returns a field name for an error message, or "(hidden)" if it may be a badly indented line of a secret that YAML read as a key. */
export const showKey = (path: readonly PropertyKey[], key: string): string => {
  const isPlain = /^[A-Za-z][\w./-]{0,62}$/.test(key) && !looksSecret(key);
  return isPlain && !isSecretPath(path) ? key : HIDDEN;
};

/** Returns a path as text: "spec.files[0].path". As in Kubernetes, keys that are not plain words are in brackets. */
export const formatPath = (path: readonly PropertyKey[]): string =>
  path
    .map((part, index) => {
      if (typeof part === 'number') return `[${part}]`;
      const text = toPrintable(hideLogins(String(part)), 80);
      if (!/^[\w-]+$/.test(text)) return `[${text}]`;
      return index === 0 ? text : `.${text}`;
    })
    .join('');
