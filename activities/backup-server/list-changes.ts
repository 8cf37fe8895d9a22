import { defined } from '../../api/defined.ts';
import { readSelector, selects } from '../../api/label-selector.ts';
import type { ListedBackup } from '../../domain/backup/backup-view.ts';
import { findRuns, type Span } from '../../domain/backup/changes/coverage.ts';
import { objectOfKey, type ObjectName } from '../../domain/backup/changes/etcd-keys.ts';
import { compareVersions, mayBeSelected, type ObjectEvent } from '../../domain/backup/changes/object-history.ts';
import type { Change } from '../../domain/backup/changes/piece.ts';
import type { ApiResource, ReadReport, StoredObject, Unread } from '../../domain/backup/objects/api-resource.ts';
import { isSelected, type ObjectSelection, selectResources } from '../../domain/backup/objects/select-objects.ts';
import { type Moment, type PieceReader, play } from '../changes/reach-moment.ts';
import { type StoredPiece, usable } from '../changes/stored-pieces.ts';
import { discover, NotReadError, readObject } from '../kubernetes/read-api.ts';
import { inBatches } from '../runtime/until-all-ended.ts';
import { requireResources } from './export-objects.ts';
import type { ServedBackup } from './serve-backup.ts';
import { describeChanges } from '../../domain/backup/changes/keep-changes.ts';

/** An API server decodes each version of a built-in object, which takes some milliseconds. */
const limits = { changes: 100_000, bytes: 512 * 1024 * 1024 };

export class TooManyObjectsError extends Error {
  override readonly name = 'TooManyObjectsError';
}

/** `before` is the last change before the span. Without one, the snapshot has the version before it. */
type KeyHistory = { readonly key: string; readonly object: ObjectName; before?: Change; readonly changes: Change[] };

type Request = {
  readonly reader: PieceReader;
  readonly backups: readonly ListedBackup[];
  readonly pieces: readonly StoredPiece[];
  readonly span: Span;
  readonly selection: ObjectSelection;
  readonly serve: <T>(moment: Moment, use: (served: ServedBackup) => Promise<T>) => Promise<T>;
  readonly write: (text: string) => Promise<void>;
};

/** Writes an ObjectEvent as a line of JSON for each change of a selected object, oldest first. */
export async function listChanges(request: Request): Promise<ReadReport> {
  const { reader, span, selection } = request;
  const [notes, unread]: [string[], Unread[]] = [[], []];
  let [objects, stored] = [0, usable(request.pieces)];
  for (let doneUntil = -Infinity; ;) {
    const run = findRuns(request.backups, stored).find(({ bases, until }) => bases.length > 0 && until > Math.max(doneUntil, span.since));
    const since = Math.max(span.since, doneUntil);
    const { backup, since: known = 0 } = run?.bases.findLast((base) => base.since <= since) ?? run?.bases[0] ?? {};
    if (run === undefined || backup === undefined || run.since > span.until) return { objects, unread, notes };
    if (known > doneUntil && doneUntil > span.since) notes.push(`${describeChanges({ since: doneUntil, until: known })} are not known`);
    const pieces = run.pieces.filter((piece) => piece.to >= backup.etcd.revision && piece.since <= span.until);
    const { histories, add } = collectHistories(selection, since);
    const { unusable, ...played } = await play(reader, { backup, pieces, at: span.until }, add);
    notes.push(...unusable.values());
    // The rest of a run with an unusable piece follows a later snapshot.
    [stored, doneUntil] = [stored.filter((piece) => !unusable.has(piece)), unusable.size > 0 ? played.at : run.until];

    const changed = [...histories.values()].filter(({ changes }) => changes.length > 0);
    if (changed.length === 0) continue;
    const found = await request.serve({ ...played, values: new Map(), notes: [] }, (served) => describe(served, changed, selection));
    unread.push(...found.unread);
    objects += found.events.length;
    for (const event of found.events.toSorted((a, b) => a.revision - b.revision)) await request.write(`${JSON.stringify(event)}\n`);
  }
}

function collectHistories(selection: ObjectSelection, since: number) {
  const histories = new Map<string, KeyHistory>();
  let [count, bytes] = [0, 0];
  const add = ({ value, ...rest }: Change): void => {
    const object = objectOfKey(rest.key);
    if (object === undefined || !mayBeSelected(object, selection)) return;
    const history = histories.getOrInsert(rest.key, { key: rest.key, object, changes: [] });
    const change = { ...rest, ...(value && { value: Buffer.from(value) }) };
    if (change.at <= since) return void (history.before = change);
    history.changes.push(change);
    [count, bytes] = [count + 1, bytes + (value?.length ?? 0)];
    if (count > limits.changes || bytes > limits.bytes) {
      throw new TooManyObjectsError(
        `there are more than ${limits.changes} changes or ${limits.bytes / 2 ** 20} MiB of them. Select less with --since, --until, --namespace or --name`,
      );
    }
  };
  return { histories, add };
}

const isJson = (value: Uint8Array | undefined): value is Uint8Array => value?.[0] === '{'.codePointAt(0);
const parse = (value: Uint8Array): StoredObject => JSON.parse(new TextDecoder().decode(value));

async function describe(served: ServedBackup, histories: readonly KeyHistory[], selection: ObjectSelection) {
  const discovered = await discover(served);
  const resources = [...discovered.resources];
  const byResource = Map.groupBy(histories, (history) => {
    const { group, plural } = history.object;
    const known = resources.find((each) => each.plural === plural && (group === undefined ? isBuiltIn(each) : each.group === group));
    const made = known === undefined ? definedLater(history) : undefined;
    if (made !== undefined) resources.push(made);
    return known ?? made;
  });
  const isKnown = (kind: string): boolean => selectResources(resources, { kinds: [kind] }).unknown.length === 0;
  // A kind that this run lacks may be in another.
  const kinds = selection.kinds?.some(isKnown) === true ? selection.kinds.filter(isKnown) : selection.kinds;
  const { selected } = requireResources({ ...discovered, resources }, { ...selection, ...defined({ kinds }) });
  const events: ObjectEvent[] = [];
  const unread = await served.readEach(selected, async (resource) => {
    const own = await inBatches(byResource.get(resource) ?? [], 8, (history) => describeKey(served, resource, history, selection));
    for (const each of own) for (const event of each.events) events.push(event);
    const { problem } = own.find((each) => each.problem !== undefined) ?? {};
    if (problem !== undefined) throw problem;
  });
  return { events, unread };
}

const isBuiltIn = ({ otherVersions }: ApiResource): boolean => otherVersions === undefined;

/** Returns the resource of a custom object whose definition is newer than the snapshot. */
function definedLater({ object: { group, plural, namespace }, before, changes }: KeyHistory): ApiResource | undefined {
  const value = [before, ...changes].map((change) => change?.value).find(isJson);
  if (group === undefined || value === undefined) return undefined;
  const { apiVersion, kind } = parse(value);
  return {
    name: `${plural}.${group}`,
    group,
    apiVersion,
    otherVersions: [],
    kind,
    plural,
    shortNames: [],
    isNamespaced: namespace !== undefined,
  };
}

/** `problem` is set if a version cannot be read. Its change is listed all the same, without fields. */
async function describeKey(served: ServedBackup, resource: ApiResource, history: KeyHistory, selection: ObjectSelection) {
  const { key, before: last, changes } = history;
  const which = defined({ namespace: history.object.namespace, name: history.object.name });
  const unreadable: StoredObject = { apiVersion: resource.apiVersion, kind: resource.kind, metadata: which };
  let problem: NotReadError | undefined;
  const decode = async (value: Uint8Array | undefined): Promise<StoredObject | undefined> => {
    if (value === undefined || isJson(value)) return value && parse(value);
    // Only an API server knows the fields of protobuf, and the keys of Secrets.
    await served.etcd.write(new Map([[key, value]]));
    return readObject(served, resource, which).catch((error: unknown) => {
      if (!(error instanceof NotReadError)) throw error;
      problem ??= error;
      return unreadable;
    });
  };
  const labels = readSelector(selection.selector ?? '') ?? {};
  const counts = (object: StoredObject | undefined): boolean =>
    object !== undefined && isSelected(resource, object, selection) && selects(labels, object.metadata.labels ?? {});

  const events: ObjectEvent[] = [];
  let before = await decode(last === undefined ? await served.etcd.read(key) : last.value);
  for (const { value, at, earliest, revision } of changes) {
    const after = await decode(value);
    const isOpaque = before !== undefined && after !== undefined && [before, after].includes(unreadable);
    const found = isOpaque ? ({ change: 'changed' } as const) : compareVersions(resource, before, after);
    if (found !== undefined && [before, after].some(counts)) {
      events.push({ at, ...defined({ earliest }), revision, resource: resource.name, ...which, ...found });
    }
    before = after;
  }
  return { events, problem };
}
