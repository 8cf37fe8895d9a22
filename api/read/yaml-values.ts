import { isAlias, isMap, isScalar, isSeq, type Document } from 'yaml';
import { isMap as isFields, type ManifestDocument, type Path, type Position } from './manifest-document.ts';
import { findEncryption } from '../validation/foreign-text.ts';
import { showKey } from '../validation/hidden.ts';
import { describeLookalike, findLookalike } from '../validation/lookalikes.ts';
import type { Wrong } from '../validation/wrong.ts';
import { describeSyntaxError } from './yaml-errors.ts';
import { TOO_DEEP, TOO_MANY } from './yaml-stream.ts';

/** Callback that reports a problem at a character offset in the YAML text. */
export type Find = (offset: number, wrong: Wrong) => void;

/** Limits for parsing YAML: the number of values that all documents of a text may still have, and the largest depth of nesting. */
export type Budget = { nodes: number; readonly depth: number };

/** Offsets in the YAML text of a value and of its key, and those of its nested values. */
type Place = { readonly value: number; readonly key: number; readonly below: Places; readonly text?: string | undefined };
type Places = Map<string | number, Place>;

/** Location of a YAML value: its path, the offset of its key, and the map in which the value's offsets are recorded. */
type Where = { readonly path: Path; readonly keyOffset: number; readonly siblings: Places };

const KEY_NOT_TEXT: Wrong = describeSyntaxError('NON_STRING_KEY');
const MERGES_NO_MAP: Wrong = {
  reason: 'Syntax error',
  message: 'a merge key (<<) has no map to merge',
  expected: 'write "<<: *NAME" with the anchor of a map, or a list of these',
};

const PROTO_KEY: Wrong = { reason: 'Forbidden', message: 'a field must not be called __proto__', expected: 'leave it out' };

const START: Position = { line: 1, column: 1 };

/** Matches a value that SOPS has encrypted. SOPS leaves field names unencrypted, so its files look like normal manifests. */
const SOPS_VALUE = /^ENC\[AES256_GCM,/;
const ENCRYPTED: Wrong = {
  reason: 'Unsupported value',
  message: 'the document is encrypted with SOPS',
  expected: 'decrypt it first: sops -d FILE | slipway plan -f -',
};

const IN_VAULT = { message: 'the value is encrypted with Ansible Vault', expected: 'write the decrypted value' };

/**
 * Converts a parsed document to plain values, with the position of each. Expands aliases within the budget, because the
 * YAML library would expand them without limit.
 */
export const toValues = ({
  parsed,
  toPosition,
  find,
  warn,
  budget,
}: {
  readonly parsed: Document.Parsed;
  readonly toPosition: (offset: number) => Position;
  readonly find: Find;
  readonly warn: Find;
  readonly budget: Budget;
}): { readonly value: unknown } & Pick<ManifestDocument, 'locate' | 'locateKey' | 'spellingAt'> => {
  const root: Places = new Map();
  const anchors = new Map<string, unknown>();

  const isAffordable = (path: Path, offset: number): boolean => {
    if (!Number.isFinite(budget.nodes)) return false;
    budget.nodes -= 1;
    if (budget.nodes >= 0 && path.length <= budget.depth) return true;
    find(offset, budget.nodes < 0 ? TOO_MANY : TOO_DEEP);
    // Stops converting the YAML, so that too many values or too deep nesting are reported only once.
    budget.nodes = Number.NEGATIVE_INFINITY;
    return false;
  };

  /**
   * Kinds of YAML problems that were already reported. Unicode lookalikes in indentation and SOPS-encrypted values are reported only once,
   * because they usually affect every line.
   */
  const told = new Set<string>();
  const findOnce = (kind: 'lookalike' | 'encrypted', offset: number, wrong: Wrong): void => {
    if (!told.has(kind)) find(offset, wrong);
    told.add(kind);
  };

  const visitMap = (
    items: readonly { readonly key: unknown; readonly value: unknown }[],
    { path, offset, below }: { readonly path: Path; readonly offset: number; readonly below: Places },
  ) => {
    const entries = new Map<string, unknown>();
    // As in kubectl, the last value of a repeated YAML key wins, even if it comes from a merge key (`<<`).
    const ownKeys = new Set<string>();
    for (const { key: written, value } of items) {
      const node = isAlias(written) ? anchors.get(written.source) : written;
      if (isScalar(node) && node.anchor !== undefined) anchors.set(node.anchor, node);
      const scalar: unknown = isScalar(node) ? node.value : undefined;
      // Converts keys that are numbers or booleans to text, as kubectl does, for example ports as keys of a ConfigMap.
      const key = typeof scalar === 'number' || typeof scalar === 'boolean' ? String(scalar) : scalar;
      const at = isScalar(node) ? (offsetOf(written) ?? offset) : offset;
      const lookalike = typeof key === 'string' ? describeKey(key) : undefined;
      if (typeof key !== 'string') find(at, KEY_NOT_TEXT);
      else if (key === '<<' && isScalar(node) && node.type === 'PLAIN') {
        const own: Places = new Map();
        const maps = listMaps(visit(value, { path: [...path, key], keyOffset: at, siblings: own }), own.get(key));
        if (maps === undefined) find(at, MERGES_NO_MAP);
        for (const [name, field] of maps ?? []) {
          if (ownKeys.delete(name)) warn(at, describeMergedTwice(path, name));
          entries.set(name, field.value);
          if (field.place !== undefined) below.set(name, field.place);
        }
      }
      // The key __proto__ is an error, because YAML libraries would silently ignore it.
      else if (key === '__proto__') find(at, PROTO_KEY);
      else if (lookalike !== undefined) findOnce('lookalike', at, lookalike);
      else {
        if (ownKeys.has(key)) warn(at, describeRepeated(path, key));
        ownKeys.add(key);
        entries.set(key, visit(value, { path: [...path, key], keyOffset: at, siblings: below }));
      }
    }
    return Object.fromEntries(entries);
  };

  const visit = (node: unknown, where: Where): unknown => {
    const { path, keyOffset, siblings } = where;
    if (!isAffordable(path, keyOffset)) return undefined;
    const offset = offsetOf(node) ?? keyOffset;
    const below: Places = new Map();
    siblings.set(path.at(-1) ?? '', { value: offset, key: keyOffset, below, text: isScalar(node) ? node.source : undefined });
    if (node === null || node === undefined) return null;
    if (isAlias(node)) {
      // Reports an alias without an anchor here, because the `yaml` package checks this only in its own conversion, which Slipway skips.
      if (anchors.has(node.source)) return visit(anchors.get(node.source), where);
      find(offset, describeSyntaxError('UNRESOLVED_ALIAS'));
      return undefined;
    }
    if (!isMap(node) && !isSeq(node) && !isScalar(node)) return undefined;
    if (node.anchor !== undefined) anchors.set(node.anchor, node);
    if (isSeq(node)) {
      return node.items.map((item, index) => visit(item, { path: [...path, index], keyOffset: offsetOf(item) ?? offset, siblings: below }));
    }
    if (isMap(node)) return visitMap(node.items, { path, offset, below });
    const value: unknown = node.value;
    if (typeof value === 'string' && SOPS_VALUE.test(value)) findOnce('encrypted', offset, ENCRYPTED);
    const vault = node.tag === '!vault' ? findEncryption(String(value)) : undefined;
    if (vault !== undefined) findOnce('encrypted', offset, { ...vault, ...IN_VAULT });
    return value;
  };

  const value = visit(parsed.contents, { path: [], keyOffset: offsetOf(parsed.contents) ?? 0, siblings: root });
  // Converts an offset in the YAML text to line and column only on request, because that is slow.
  const positionOf = (offset: number | undefined): Position => (offset === undefined ? START : toPosition(offset));
  return {
    value,
    locate: (path) => positionOf(findPlace(root, path, 'value')),
    spellingAt: (path) => path.reduce<Place | undefined>((place, part) => place?.below.get(part), root.get(''))?.text,
    locateKey: (path) => positionOf(findPlace(root, path, 'key')),
  };
};

/** Reports a YAML key that is indented with a Unicode lookalike of a space, which YAML would read as part of the key. */
const describeKey = (key: string): Wrong | undefined => {
  const lookalike = findLookalike(key.slice(0, 1));
  return lookalike === undefined ? undefined : describeLookalike(lookalike);
};

type Field = { readonly value: unknown; readonly place: Place | undefined };

/**
 * Returns the fields that a YAML merge key (`<<`) adds; undefined if a value is not a map. Of several merged maps the first takes
 * precedence, so its fields come last in the result.
 */
const listMaps = (value: unknown, place: Place | undefined): readonly (readonly [name: string, field: Field])[] | undefined => {
  if (Array.isArray(value)) {
    const maps = (value as readonly unknown[]).map((one, index) =>
      Array.isArray(one) ? undefined : listMaps(one, place?.below.get(index)),
    );
    return maps.every((map) => map !== undefined) ? maps.toReversed().flat() : undefined;
  }
  if (!isFields(value)) return undefined;
  return Object.entries(value).map(([name, field]) => [name, { value: field, place: place?.below.get(name) }]);
};

const describeMergedTwice = (path: Path, key: string): Wrong => ({
  reason: 'Duplicate value',
  message: `the field ${showKey(path, key)} is overwritten by the merge key (<<) after it`,
  expected: 'write the merge key first to keep the field',
});

const describeRepeated = (path: Path, key: string): Wrong => ({
  reason: 'Duplicate value',
  message: `the field ${showKey(path, key)} is repeated, and only its last value counts`,
  expected: 'keep one of them',
});

const offsetOf = (node: unknown): number | undefined => {
  if (!isMap(node) && !isSeq(node) && !isScalar(node) && !isAlias(node)) return undefined;
  return node.range?.[0];
};

/** Returns the offset in the YAML text of the value or key at a path. For a missing path, returns that of its nearest ancestor's key. */
const findPlace = (root: Places, path: Path, pick: 'value' | 'key'): number | undefined => {
  let place = root.get('');
  for (const part of path) {
    const next = place?.below.get(part);
    if (next === undefined) return place?.key;
    place = next;
  }
  return place?.[pick];
};
