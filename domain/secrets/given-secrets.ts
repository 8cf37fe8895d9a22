import { isMap } from '../../api/read/manifest-document.ts';
import { HIDDEN, hideLogins, holdsSecret, isSecretName } from '../../api/validation/hidden.ts';
import { scrub } from './scrub.ts';

/** What Slipway hands to a program of the user: a provisioner, or a command for power or a reinstall. */
type Given = {
  readonly args: readonly string[];
  /** The variables that the program inherits from the worker. */
  readonly inherited: Readonly<Record<string, string | undefined>>;
  readonly env?: readonly { readonly name: string; readonly value: string; readonly isSecret?: true }[];
  readonly parameters?: unknown;
};

/** Matches a text that is one generated word, unlike a path, a host's name or a flag. */
const MADE_WORD = /^(?=.*\d)(?=.*[a-z])[^\s/.-]{12,}$/i;
/** Shorter values, such as "true" or "none", would also be found in other words. */
const SHORTEST_GUESS = 5;

/** Matches a name and its value in a command line or a file such as clouds.yaml. Finds pairs that overlap, as in `-v -P value`. */
const PAIR = /(?<![\w-])(?=(?:(-[\w-]+)[ =]|([\w-]+)["']?(?:=|: +)|(-P))(?:"([^"\n]*)"|'([^'\n]*)'|([^\s"']+)))/g;

/** Returns the values of a text that seem to be secret. */
function findInText(text: string): readonly string[] {
  const named = [...text.matchAll(PAIR)].flatMap((match) => {
    const [name = '', value = ''] = match.slice(1).filter((group) => group !== undefined);
    // ipmitool takes a password with -P and a port with -p, and curl takes USER:PASSWORD with -u.
    if (/^(-u|--user)$/.test(name)) return /:(.*)/.exec(value)?.[1] ?? [];
    return name === '-P' || (name === '-p' ? !/^\d+$/.test(value) : holdsSecret(name, value)) ? value : [];
  });
  return [...named, ...text.split(/[\s"'=]+/).filter((word) => MADE_WORD.test(word))];
}

function findInValue(value: unknown, name = ''): readonly string[] {
  if (Array.isArray(value)) return value.flatMap((item) => findInValue(item, name));
  if (isMap(value)) return Object.entries(value).flatMap(([key, inner]) => findInValue(inner, key));
  return (typeof value === 'string' || typeof value === 'number') && holdsSecret(name, String(value)) ? [String(value)] : [];
}

/** Removes from a program's output what it was given in secret, also if it is encoded, and all that `scrub` removes. */
export function hideGivenSecrets(output: string, { args, inherited, env = [], parameters }: Given): string {
  const known = env.filter(({ isSecret }) => isSecret === true).map(({ value }) => value.trim());
  const guessed = [
    ...known.flatMap((value) => [
      ...value.split('\n').flatMap((line) => (line.trim().length < 12 ? [] : line.trim())),
      ...findInText(value),
    ]),
    ...args.flatMap((arg, index) => [arg, `${args[index - 1]} ${arg.includes('"') ? `'${arg}'` : `"${arg}"`}`]).flatMap(findInText),
    ...findInValue([inherited, parameters, ...env.map(({ name, value }) => ({ [name]: value }))]),
  ];
  const forms = [...known, ...guessed.filter(({ length }) => length >= SHORTEST_GUESS)]
    .filter((secret) => secret !== '')
    .flatMap((secret) => [secret, JSON.stringify(secret).slice(1, -1), encodeURIComponent(secret.toWellFormed()), toBase64(secret)])
    .toSorted((a, b) => b.length - a.length);
  return scrub(hideLogins(forms.reduce((rest, form) => rest.replaceAll(form, '[removed: secret]'), output)));
}

const toBase64 = (text: string): string => new TextEncoder().encode(text).toBase64();

function mask(value: unknown, name: string): unknown {
  if (Array.isArray(value)) return value.map((item) => mask(item, name));
  if (isMap(value)) return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, mask(inner, key)]));
  if ((typeof value !== 'string' && typeof value !== 'number') || !holdsSecret(name, String(value))) return value;
  // A URL keeps all but its login, so that another image is still another parameter.
  const rest = hideLogins(String(value));
  return isSecretName(name) || !rest.includes(HIDDEN) ? HIDDEN : rest;
}

/** Returns a pool's parameters without those that look secret, for workflows and orders, which are recorded in clear text. */
export function maskParameters<Parameters extends { readonly labels?: unknown }>(parameters: Parameters): Parameters {
  const masked = Object.entries(parameters).flatMap(([name, value]) => (name === 'labels' ? [] : [[name, mask(value, name)] as const]));
  return { ...parameters, ...Object.fromEntries(masked) };
}

/** Gives each masked parameter the value that the pool has now. */
export function unmaskParameters<Parameters extends object>(masked: Parameters, ofPool: Readonly<Record<string, unknown>>): Parameters {
  const hidden = Object.entries(masked).filter(([, value]) => JSON.stringify(value).includes(HIDDEN));
  return { ...masked, ...Object.fromEntries(hidden.map(([name]) => [name, ofPool[name]])) };
}
