import { defined } from '../defined.ts';
import type { ManifestProblem } from './manifest-problem.ts';
import { formatPath, HIDDEN, hideLogins, looksSecret, showValue, toPrintable } from '../validation/hidden.ts';
import { findLookalike } from '../validation/lookalikes.ts';
import type { Wrong } from '../validation/wrong.ts';

export type Position = { readonly line: number; readonly column: number };
export type Path = readonly (string | number)[];

/** One document of a manifest as plain values, with the position of each value in the file. */
export type ManifestDocument = {
  readonly source?: string;
  /** Position of the YAML document in its file, from 1. Empty documents are not counted. */
  readonly number: number;
  readonly value: Readonly<Record<string, unknown>>;
  /** `value` before its references were filled in; undefined if it has none. */
  readonly written?: Readonly<Record<string, unknown>>;
  /** Returns the line and column of the value at a YAML path. If the path is missing, points to the closest parent key that exists. */
  readonly locate: (path: Path) => Position;
  /** Returns the line and column of the key at a YAML path. */
  readonly locateKey: (path: Path) => Position;
  /** Returns a scalar as the file has it. */
  readonly spellingAt?: (path: Path) => string | undefined;
  /** Set if Slipway has derived the document from others. Returns where the person wrote the value at a path. */
  readonly originOf?: (path: Path) => Place;
  /** The `spec.topology` that an expanded Cluster had, with the defaults of its variables. */
  readonly topology?: unknown;
};

export type Place = { readonly document: ManifestDocument; readonly path: Path };

export const isMap = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Returns the value at a path below `root`; undefined if the path does not exist. */
export const valueIn = (root: unknown, path: Path): unknown =>
  path.reduce<unknown>((value, part) => {
    if (typeof part === 'number') return Array.isArray(value) ? (value as readonly unknown[])[part] : undefined;
    return isMap(value) && Object.hasOwn(value, part) ? value[part] : undefined;
  }, root);

export const valueAt = (document: ManifestDocument | undefined, path: Path): unknown => valueIn(document?.value, path);

export const textAt = (document: ManifestDocument | undefined, path: Path): string | undefined => {
  const value = valueAt(document, path);
  return typeof value === 'string' ? value : undefined;
};

/** True if the text at a path has a value from a variable or a file. */
export const isFilledIn = (document: ManifestDocument, path: Path): boolean => {
  const written = valueIn(document.written, path);
  return typeof written === 'string' && written.includes('${') && written !== valueAt(document, path);
};

export const numberAt = (document: ManifestDocument | undefined, path: Path): number | undefined => {
  const value = valueAt(document, path);
  return typeof value === 'number' ? value : undefined;
};

/** Returns the list at a path in a manifest document; empty if the value is missing or not a list. */
export const itemsAt = (document: ManifestDocument, path: Path): readonly unknown[] => {
  const value = valueAt(document, path);
  return Array.isArray(value) ? (value as readonly unknown[]) : [];
};

/** Returns the map at a path in a manifest document; empty if the value is missing or not a map. */
export const mapAt = (document: ManifestDocument | undefined, path: Path): Readonly<Record<string, unknown>> => {
  const value = valueAt(document, path);
  return isMap(value) ? value : {};
};

/** Returns the entries with string values of a map in a manifest document; empty if the map is missing. */
export const textsAt = (document: ManifestDocument | undefined, path: Path): Readonly<Record<string, string>> =>
  Object.fromEntries(Object.entries(mapAt(document, path)).flatMap(([key, text]) => (typeof text === 'string' ? [[key, text]] : [])));

/** A command-line argument of a component, and its path in the manifest. */
export type WrittenArgument = { readonly name: string; readonly value: string; readonly path: Path };

/** Returns the extra arguments of a component, which are a map in v1beta1 and a list in v1beta2. Skips malformed entries. */
export const argumentsAt = (document: ManifestDocument | undefined, path: Path): readonly WrittenArgument[] => {
  const written = valueAt(document, path);
  if (!Array.isArray(written)) {
    return Object.entries(textsAt(document, path)).map(([name, value]) => ({ name, value, path: [...path, name] }));
  }
  return (written as readonly unknown[]).flatMap((entry, index): readonly WrittenArgument[] => {
    const { name, value } = isMap(entry) ? entry : {};
    return typeof name === 'string' && typeof value === 'string' ? [{ name, value, path: [...path, index] }] : [];
  });
};

/** Returns an object's kind or name for use in messages; undefined unless it is one short word, as valid kinds and names are. */
const shortWord = (text: string | undefined): string | undefined => (text !== undefined && /^[\w.-]{1,63}$/.test(text) ? text : undefined);

/** Largest length of a text in a validation message. Messages quote names from the manifest, which can have any length. */
const MESSAGE_LENGTH = 500;

const toSafe = (text: string, fallback: string): string => (looksSecret(text) ? fallback : toPrintable(hideLogins(text), MESSAGE_LENGTH));

const lastField = (path: Path): unknown => path.findLast((part) => typeof part === 'string');

/** Returns a path with the name of each argument or variable before its `value`, because that name tells whether the value is secret. */
const withNames = ({ document, path }: Place): Path =>
  path.flatMap((part, index) => (part === 'value' ? [textAt(document, [...path.slice(0, index), 'name']) ?? '', part] : [part]));

/** Returns the value at a path as messages show it. A value that is secret where the person wrote it stays so where a patch puts it. */
export const showValueAt = (document: ManifestDocument, path: Path): string | undefined => {
  const [value, origin] = [valueAt(document, path), document.originOf?.(path)];
  const isSecretVariable = origin?.path.includes('variables') === true && showValue(withNames(origin), value) === HIDDEN;
  const shown = isSecretVariable || isFilledIn(document, path) ? HIDDEN : showValue(withNames({ document, path }), value);
  if (shown === HIDDEN || (typeof value !== 'number' && typeof value !== 'boolean')) return shown;
  // YAML reads 1.10 as 1.1 and 0644 as 420, and rounds long numbers.
  const written = origin ?? { document, path };
  return (
    (valueAt(written.document, written.path) === value ? written.document.spellingAt?.(written.path)?.slice(0, 80) : undefined) ?? shown
  );
};

/** Returns a problem for the value at a path, with the file, object and field in which the person wrote it. */
export const problemAt = (
  document: ManifestDocument,
  path: Path,
  { reason = 'Invalid value', message, expected }: Wrong,
): ManifestProblem => {
  const written = document.originOf?.(path) ?? { document, path };
  const kind = shortWord(textAt(written.document, ['kind']));
  const name = shortWord(textAt(written.document, ['metadata', 'name']));
  const becomes =
    lastField(written.path) === lastField(path) ? '' : ` (as ${formatPath(path) || 'the whole'} of the ${textAt(document, ['kind'])})`;
  const value = reason === 'Unknown field' ? undefined : showValueAt(document, path);
  // Flatcar fills in its variables COREOS_… on the machine.
  const isUnfilled = value !== undefined && /\$\{(?!COREOS_)[A-Z_]/.test(value);
  const lookalike = reason === 'Invalid value' || reason === 'Unsupported value' ? findLookalike(textAt(document, path) ?? '') : undefined;
  return {
    ...defined({ source: written.document.source }),
    document: written.document.number,
    ...defined({ kind, name }),
    path: formatPath(written.path),
    ...(reason === 'Unknown field' ? written.document.locateKey(written.path) : written.document.locate(written.path)),
    reason,
    ...defined({ value }),
    message: `${toSafe(message, 'is not valid')}${lookalike === undefined ? '' : `, and holds ${lookalike.name}`}${becomes}`,
    expected: isUnfilled
      ? 'fill in the variables of the template: "clusterctl generate cluster" does so'
      : (lookalike?.expected ?? toSafe(expected, 'correct the value')),
  };
};

/** Returns a list with one problem at `path` if a validation check has failed (`wrong` is set), else an empty list. */
export const problemsAt = (document: ManifestDocument, path: Path, wrong: Wrong | undefined): readonly ManifestProblem[] =>
  wrong === undefined ? [] : [problemAt(document, path, wrong)];
