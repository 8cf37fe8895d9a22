import { basename } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { defined } from '../../api/defined.ts';
import type { JournalEntry } from '../../domain/journal/journal.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { ClusterIncarnation } from '../../domain/journal/journal-page.ts';
import { recordOf, type ClusterRecord, type ClusterRevision } from '../../stored/cluster-record.ts';
import { ClusterCache } from '../runtime/cluster-cache.ts';
import type { Store } from '../seams/store.ts';
import { appendJournal, readJournal } from './cluster-journal.ts';
import { findName, listUids, reserveUid, takeName } from './cluster-names.ts';
import { listRevisions, putRevision, saveRevision } from './cluster-revisions.ts';
import { createClusterSeeds } from './cluster-seeds.ts';
import { encodeDocument, upgradeDocument } from './documents.ts';
import { ifDamaged, isDamage, RecordConflictError, StoreVersionError } from './errors.ts';
import { assertReferencesOnly } from './secret-references.ts';
import { encodeJson, parseJson } from './store-json.ts';
import { clusterKey } from './store-keys.ts';
import { markDeleted, readDeletedAt, readTombstone, tombstoneKey } from './tombstones.ts';
import { currentOperation, type ClusterState } from '../../domain/state/cluster-state.ts';
import { inBatches } from '../runtime/until-all-ended.ts';
import { shareReads } from '../runtime/share-reads.ts';

/** A live cluster whose newest record cannot be read. `name` is its UID if the store has lost the name too. */
export type DamagedRecord = { readonly uid: string; readonly name: string; readonly version: number; readonly problem: string };

export type ClusterRecords = {
  /**
   * Saves a version of a cluster's record; safe to retry. Returns 'superseded' if the store has a later version, which then stays.
   * @throws RecordConflictError if this version exists with other content
   * @throws PlainSecretError
   */
  save(record: ClusterRecord): Promise<'saved' | 'superseded'>;
  /** @throws StoreVersionError if the record is damaged, which must never be taken for a missing cluster */
  load(uid: string): Promise<ClusterRecord | undefined>;
  /** Returns the live cluster of this name. @throws RecordConflictError if there are two, StoreVersionError */
  findByName(name: string): Promise<ClusterRecord | undefined>;
  /** Lists all clusters that ever had this name, newest first. Leaves out UIDs that were reserved but never recorded. */
  listByName(name: string): Promise<readonly ClusterIncarnation[]>;
  /** Lists the live clusters with intact records, sorted by UID. Reads only the records that have changed since this process last read them. */
  list(): Promise<readonly ClusterRecord[]>;
  /** Like `list`, and also the clusters whose deletion or release has not reached its last phase, which removes their secrets. */
  listUnended(): Promise<readonly ClusterRecord[]>;
  /** Lists the deleted and released clusters whose secrets are gone, newest first. */
  listEnded(): Promise<readonly { readonly uid: string; readonly deletedAt: number }[]>;
  /** Lists the live clusters that `list` leaves out; with `name`, only those of that name. */
  listDamaged(name?: string): Promise<readonly DamagedRecord[]>;
  /** Saves `record` in place of a damaged one. The damaged bytes stay in the store, outside the cluster's records. */
  replaceDamaged(record: ClusterRecord): Promise<void>;
  /** Lists the live clusters whose records have alerts, without reading the others. */
  listAlerted(): Promise<readonly ClusterRecord[]>;
  /** Returns the UID reserved for this cluster name. Reserves a new UID if there is none or if its cluster was deleted. */
  reserveUid(name: string): Promise<string>;
  /** Assigns the name to a cluster whose UID was generated elsewhere. No other live cluster may have this name. */
  takeName(name: string, uid: string): Promise<void>;
  /**
   * Makes this store accept records of a cluster that was created with another store. The cluster keeps its
   * installation ID, because its infrastructure is labelled with it.
   */
  takeOver(identity: ClusterIdentity): Promise<void>;
  /**
   * Saves a revision, which never changes afterwards. Saving the same specification again does nothing.
   * @throws RecordConflictError if the revision exists with another specification, PlainSecretError
   */
  saveRevision(uid: string, revision: number, content: Omit<ClusterRevision, 'revision'>): Promise<void>;
  /**
   * Saves a cluster's whole state, and before it the revision that the state refers to. A revision is final once a record refers to it.
   * Until then it is replaced, because its workflow may have ended between the two writes.
   * @returns the record
   * @throws as `save`
   */
  saveState(state: ClusterState): Promise<ClusterRecord>;
  /** Lists the cluster's revisions, oldest first; with `after`, only those with a higher number. */
  listRevisions(uid: string, after?: number): Promise<readonly ClusterRevision[]>;
  markDeleted(uid: string, at: number, how?: 'released'): Promise<void>;
  isDeleted(uid: string): Promise<boolean>;
  /** Appends entries to a cluster's journal and returns those that were new. Safe to retry, because readJournal drops duplicate IDs. */
  appendJournal(uid: string, ...entries: readonly JournalEntry[]): Promise<readonly JournalEntry[]>;
  readJournal(uid: string, options?: { readonly withoutSteps?: boolean }): Promise<readonly JournalEntry[]>;
};

const VERSION_DIGITS = 12;
/** Store key prefix of the index of clusters that have or once had alerts. */
const ALERTED = 'alerted/';
/** Folders of a cluster that a listing need not enter. */
const withoutRecords = ['secrets', 'revisions', 'kubeconfigs', 'manifests', 'autoscaler', 'mirror'];

const RECORD_KEY = /^clusters\/([a-z0-9-]+)\/records\/\d+\.json$/;

/**
 * Records of clusters. The store has no compare-and-set, so each version is a key of its own, created only if absent.
 * Readers take the highest, so a late write cannot undo a newer one.
 */
export function createClusterRecords(store: Store): ClusterRecords {
  const versionKeys = (uid: string): Promise<readonly string[]> => store.list(clusterKey(uid, 'records', ''));
  const decode = (bytes: Uint8Array) => upgradeDocument(store, 'cluster', parseJson(bytes));

  /** Cache of each cluster's newest record, by UID, because records are read every few seconds. A store key's content never changes. */
  const known = new ClusterCache<{ readonly key: string; readonly record: ClusterRecord }>();

  const loadNewest = async (uid: string): Promise<ClusterRecord | undefined> => {
    // Repeats if the record's newest version is deleted between listing and reading it, which happens when a newer one is saved.
    for (;;) {
      const newest = (await versionKeys(uid)).at(-1);
      if (newest === undefined) return undefined;
      const before = known.get(uid);
      if (before?.key === newest) return before.record;
      const bytes = await store.get(newest);
      if (bytes === undefined) continue;
      const { value: record, problem } = await decode(bytes);
      if (problem !== undefined) throw damaged({ key: newest, problem }, await findName(store, uid));
      known.set(uid, { key: newest, record });
      return record;
    }
  };

  const load = async (uid: string): Promise<ClusterRecord | undefined> => {
    const record = await loadNewest(uid);
    if (record === undefined) return undefined;
    const { deletedAt: _saved, ...live } = record;
    const tombstone = await readTombstone(store, uid);
    // Records of deleted clusters are rarely read, so they are not cached.
    if (tombstone !== undefined) known.delete(uid);
    return { ...live, ...tombstone };
  };

  /** Clusters that have ended for good, so that a listing can skip their folders. The value is the time of their end, once it was read. */
  const ended = new Map<string, number | undefined>();

  const listKeys = shareReads(async () => new Set(await store.list('clusters/', new Set([...ended.keys(), ...withoutRecords]))));

  /** Returns the UID of each live cluster with the key of its newest record. */
  const listLive = async ({ withEnding = false } = {}) => {
    const keys = await listKeys();
    // The store lists keys in sorted order, so the last key of each cluster is its newest record.
    const newest = new Map([...keys].flatMap((key) => (RECORD_KEY.exec(key)?.slice(1) ?? []).map((uid) => [uid, key] as const)));
    const isDeleted = (uid: string): boolean => keys.has(tombstoneKey(uid));
    await inBatches([...newest.keys()].filter(isDeleted), 100, async (uid) => {
      if (!ended.has(uid) && (await store.get(clusterKey(uid, 'secrets', 'pki'))) === undefined) ended.set(uid, undefined);
    });
    return [...newest].filter(([uid]) => !ended.has(uid) && (withEnding || !isDeleted(uid)));
  };

  const list = async (options?: Parameters<typeof listLive>[0]): Promise<readonly ClusterRecord[]> => {
    const records = (await listLive(options)).map(async ([uid, key]) =>
      known.get(uid)?.key === key ? known.get(uid)?.record : load(uid).catch(ifDamaged(undefined)),
    );
    return (await Promise.all(records)).filter((record) => record !== undefined);
  };

  /** Skips a deleted cluster, so that its record, even a damaged one, does not concern the next cluster of its name. */
  const loadLive = async (uid: string) => ((await self.isDeleted(uid)) ? undefined : load(uid));

  const findDamage = async (uid: string, name: string | undefined): Promise<readonly DamagedRecord[]> => {
    try {
      await loadLive(uid);
      return [];
    } catch (error) {
      if (!isDamage(error)) throw error;
      const version = Number.parseInt(basename((await versionKeys(uid)).at(-1) ?? ''), 10);
      return [{ uid, name: name ?? (await findName(store, uid)) ?? uid, version, problem: error.message }];
    }
  };

  const self: ClusterRecords = {
    async saveState(state) {
      const { identity, revision, desired, createdAt } = state;
      const [before, record] = [await loadNewest(identity.uid), recordOf(state)];
      if (before?.work === undefined || before.revision < revision) {
        const { actor = '', reason = '', startedAt: at = createdAt } = currentOperation(state) ?? {};
        const isFinal = before !== undefined && before.revision >= revision;
        await putRevision(store, identity.uid, { revision, desired, actor, reason, at }, { isFinal });
      }
      await self.save(record);
      known.set(identity.uid, { key: recordKey(record), record });
      return record;
    },
    async save(record) {
      assertReferencesOnly(record.desired);
      const { uid, installation, name } = record.identity;
      if (installation !== store.id && (await store.get(takenOverKey(uid))) === undefined) {
        throw new RecordConflictError(
          `cluster ${name} (UID ${uid}) belongs to store ${installation}, but this worker uses store ${store.id}. Nothing was ` +
            'changed. Start the worker with the store that the cluster was made with.',
        );
      }
      const key = recordKey(record);
      const bytes = encodeDocument('cluster', record);
      if (!(await store.createIfAbsent(key, bytes))) await assertSameContent(store, key, bytes);
      if ((record.standing?.alerts ?? []).length > 0) await store.createIfAbsent(`${ALERTED}${uid}`, new Uint8Array());
      const older = (await versionKeys(uid)).slice(0, -1);
      await Promise.all(older.map((version) => store.delete(version)));
      return older.includes(key) ? 'superseded' : 'saved';
    },
    load,
    list: () => list(),
    listUnended: () => list({ withEnding: true }),
    async listEnded() {
      await listLive();
      const unread = [...ended].filter(([, deletedAt]) => deletedAt === undefined);
      await inBatches(unread, 100, async ([uid]) => ended.set(uid, await readDeletedAt(store, uid)));
      return [...ended].map(([uid, deletedAt = 0]) => ({ uid, deletedAt })).toSorted((a, b) => b.deletedAt - a.deletedAt);
    },
    async listDamaged(name) {
      const uids =
        name === undefined
          ? (await listLive()).flatMap(([uid, key]) => (known.get(uid)?.key === key ? [] : [uid]))
          : await listUids(store, name);
      return (await Promise.all(uids.map((uid) => findDamage(uid, name)))).flat();
    },
    async replaceDamaged(record) {
      const { uid } = record.identity;
      const bad: string[] = [];
      for (const key of await versionKeys(uid)) {
        const bytes = await store.get(key);
        if (bytes === undefined || (await decode(bytes)).problem === undefined) continue;
        await store.put(clusterKey(uid, 'damaged', basename(key)), bytes);
        bad.push(key);
      }
      // Writes before it deletes, so that the cluster is never without a record.
      await store.put(recordKey(record), encodeDocument('cluster', record));
      for (const key of bad) if (key !== recordKey(record)) await store.delete(key);
    },
    async listAlerted() {
      const found = (await store.list(ALERTED)).map(async (key) => {
        const record = await load(key.slice(ALERTED.length));
        if (record?.deletedAt === undefined && (record?.standing?.alerts ?? []).length > 0) return record;
        await store.delete(key);
        return undefined;
      });
      return (await Promise.all(found.map((record) => record.catch(ifDamaged(undefined))))).filter((record) => record !== undefined);
    },
    async findByName(name) {
      // A cluster that is being created from a backup is first listed as pending, and only later under its name. Reading the pending list
      // first finds the cluster in either state.
      const seeded = (await createClusterSeeds(store).list()).filter((seed) => seed.name === name).map(({ uid }) => uid);
      const records = await Promise.all([...new Set([...seeded, ...(await listUids(store, name))])].toSorted().map(loadLive));
      const live = records.filter((record) => record !== undefined).filter(({ deletedAt }) => deletedAt === undefined);
      if (live.length > 1) {
        const uids = live.map((record) => record.identity.uid).join(', ');
        throw new RecordConflictError(
          `the store holds ${live.length} live clusters named ${name} (UIDs ${uids}). Nothing was changed. ` +
            'Delete the one whose machines are gone by its UID.',
        );
      }
      return live[0];
    },
    async listByName(name) {
      const found = (await listUids(store, name)).map(async (uid) => {
        const record = await load(uid).catch(ifDamaged({ createdAt: undefined }));
        return record === undefined ? [] : [{ uid, ...defined({ createdAt: record.createdAt }), ...(await readTombstone(store, uid)) }];
      });
      return (await Promise.all(found)).flat();
    },
    saveRevision: (uid, revision, content) => saveRevision(store, uid, { revision, ...content }),
    listRevisions: (uid, after) => listRevisions(store, uid, after),
    async takeOver({ name, uid, installation }) {
      await store.createIfAbsent(takenOverKey(uid), encodeJson({ installation }));
      await takeName(store, name, uid);
    },
    takeName: (name, uid) => takeName(store, name, uid),
    reserveUid: (name) => reserveUid(store, name),
    markDeleted: (...args) => markDeleted(store, ...args),
    isDeleted: async (uid) => (await readDeletedAt(store, uid)) !== undefined,
    appendJournal: (uid, ...entries) => appendJournal(store, uid, entries),
    readJournal: (...args) => readJournal(store, ...args),
  };
  return self;
}

function damaged({ key, problem }: { readonly key: string; readonly problem: string }, name = 'NAME'): StoreVersionError {
  return new StoreVersionError(
    `the record of cluster ${name} is damaged: ${key} is not a cluster record (${problem}). Nothing was changed. ` +
      `Restore its folder from a copy of the store, or take the cluster from its newest backup: slipway adopt cluster/${name} --key FILE`,
  );
}

/** Pads the version with zeros, so that keys sort by number. */
function recordKey({ identity, version }: ClusterRecord): string {
  return clusterKey(identity.uid, 'records', `${String(version).padStart(VERSION_DIGITS, '0')}.json`);
}

/** Accepts a retry that saves the same cluster record again. Different content under the same version means that there are two writers. */
async function assertSameContent(store: Store, key: string, bytes: Uint8Array): Promise<void> {
  const existing = await store.get(key);
  // A missing key is no conflict: a writer has saved a later version of the record meanwhile, and deleted this one.
  if (existing === undefined || isDeepStrictEqual(parseJson(existing), parseJson(bytes))) return;
  throw new RecordConflictError(
    `${key} exists with other content: two writers used the same version. Nothing was changed. Look for a second workflow or installation that manages this cluster.`,
  );
}

function takenOverKey(uid: string): string {
  return clusterKey(uid, 'taken-over.json');
}
