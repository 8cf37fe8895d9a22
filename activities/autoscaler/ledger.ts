import { gunzipSync, gzipSync } from 'node:zlib';
import type { AutoscalerInput } from '../../domain/autoscaler/input.ts';
import type { LedgerEntry } from '../../domain/autoscaler/explain/ledger-entry.ts';
import { isJson, storedVersion, versionOf } from '../../stored/migrate.ts';
import type { Store } from '../seams/store.ts';
import { encodeDocument, readDocument, upgradeUnchecked } from '../store/documents.ts';
import { ifDamaged } from '../store/errors.ts';
import { encodeJson, parseJson } from '../store/store-json.ts';
import { clusterKey } from '../store/store-keys.ts';

/** Number of decisions kept for each cluster. For a cluster with 35,000 Pods, a hundred need 10 MB. */
const kept = 100;

/** Stores the autoscaler's decisions with their inputs, so that users can inspect and replay them. */
export type AutoscalerLedger = {
  /** Stores the input of a new autoscaler decision, and returns the decision's ID. */
  readonly add: (uid: string, input: AutoscalerInput) => Promise<string>;
  readonly conclude: (uid: string, entry: LedgerEntry) => Promise<void>;
  readonly load: (uid: string, id: string) => Promise<AutoscalerInput | undefined>;
  readonly find: (uid: string, id: string) => Promise<LedgerEntry | undefined>;
  /** Lists a cluster's autoscaler decisions, oldest first. */
  readonly list: (uid: string) => Promise<readonly LedgerEntry[]>;
};

export function createLedger(store: Store): AutoscalerLedger {
  const idsOf = async (uid: string): Promise<readonly string[]> =>
    (await store.list(clusterKey(uid, 'autoscaler', ''))).flatMap((path) => /\/([^/]+)\.input\.json\.gz$/.exec(path)?.[1] ?? []);

  const find = (uid: string, id: string): Promise<LedgerEntry | undefined> =>
    readDocument(store, 'autoscalerDecision', key(uid, id, 'entry')).catch(ifDamaged(undefined));

  return {
    find,
    async add(uid, input) {
      const id = new Date(input.now).toISOString().replaceAll(/[:.]/g, '-').toLowerCase();
      // Only `load` checks an input, because it has values from users' Pods, which must neither stop nor delay the autoscaler.
      await store.put(key(uid, id, 'input'), gzipSync(encodeJson({ schemaVersion: storedVersion, ...input })));
      for (const old of (await idsOf(uid)).slice(0, -kept)) {
        await store.delete(key(uid, old, 'input'));
        await store.delete(key(uid, old, 'entry'));
      }
      return id;
    },
    conclude: async (uid, entry) => store.put(key(uid, entry.id, 'entry'), encodeDocument('autoscalerDecision', entry)),
    async load(uid, id) {
      const bytes = await store.get(key(uid, id, 'input'));
      const written = bytes && parseJson(gunzipSync(bytes));
      if (!isJson(written)) return undefined;
      const { schemaVersion: _version, ...value } = written;
      return (await upgradeUnchecked(store, 'autoscalerInput', { value, version: versionOf(written) })).value;
    },
    async list(uid) {
      const entries = await Promise.all((await idsOf(uid)).map((id) => find(uid, id)));
      return entries.filter((entry) => entry !== undefined);
    },
  };
}

function key(uid: string, id: string, part: 'input' | 'entry'): string {
  return clusterKey(uid, 'autoscaler', `${id}.${part}.json${part === 'input' ? '.gz' : ''}`);
}
