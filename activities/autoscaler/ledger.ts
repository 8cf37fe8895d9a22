import { gunzipSync, gzipSync } from 'node:zlib';
import type { AutoscalerInput } from '../../domain/autoscaler/input.ts';
import { DEFAULT_SETTINGS } from '../../domain/autoscaler/settings.ts';
import type { LedgerEntry } from '../../domain/autoscaler/explain/ledger-entry.ts';
import type { Store } from '../seams/store.ts';
import { encodeJson, parseJson } from '../store/store-json.ts';
import { clusterKey } from '../store/store-keys.ts';

/** Format version of the stored inputs of autoscaler decisions. Incremented when the meaning of a field changes. */
const format = 2;
type StoredInput = AutoscalerInput & { readonly format?: number };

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

  const find = async (uid: string, id: string): Promise<LedgerEntry | undefined> => {
    const entry = parseJson((await store.get(key(uid, id, 'entry'))) ?? new Uint8Array());
    return isEntry(entry) ? entry : undefined;
  };

  return {
    find,
    async add(uid, input) {
      const id = new Date(input.now).toISOString().replaceAll(/[:.]/g, '-').toLowerCase();
      await store.put(key(uid, id, 'input'), gzipSync(JSON.stringify({ ...input, format } satisfies StoredInput)));
      for (const old of (await idsOf(uid)).slice(0, -kept)) {
        await store.delete(key(uid, old, 'input'));
        await store.delete(key(uid, old, 'entry'));
      }
      return id;
    },
    conclude: (uid, entry) => store.put(key(uid, entry.id, 'entry'), encodeJson(entry)),
    async load(uid, id) {
      const bytes = await store.get(key(uid, id, 'input'));
      const input = bytes === undefined ? undefined : parseJson(gunzipSync(bytes));
      return isInput(input) ? upgradeInput(input) : undefined;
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

/**
 * Converts an autoscaler input stored by an earlier release. Replaces the old default CPU limit of 320,000 cores with the current default,
 * because the field now holds millicores.
 */
function upgradeInput({ format: written, ...input }: StoredInput): AutoscalerInput {
  const { settings } = input;
  const isUnlimited = written === undefined && Number(settings.coresTotal.max) === 320_000;
  return isUnlimited ? { ...input, settings: { ...settings, coresTotal: DEFAULT_SETTINGS.coresTotal } } : input;
}

/** Checks a stored autoscaler input only shallowly, because only this module writes such values. */
function isInput(value: unknown): value is StoredInput {
  return typeof value === 'object' && value !== null && 'nodeGroups' in value && 'memory' in value;
}

function isEntry(value: unknown): value is LedgerEntry {
  return typeof value === 'object' && value !== null && 'id' in value && 'changes' in value;
}
