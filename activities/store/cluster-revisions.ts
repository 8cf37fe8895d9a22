import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { Store } from '../seams/store.ts';
import { RecordConflictError, StoreVersionError } from './errors.ts';
import { assertReferencesOnly } from './secret-references.ts';
import { encodeJson, parseJson } from './store-json.ts';
import { clusterKey } from './store-keys.ts';

/** An accepted specification of a cluster, with its author and reason. `slipway rollout undo` can return to it. */
export type ClusterRevision = {
  readonly revision: number;
  readonly desired: DesiredCluster;
  readonly actor: string;
  readonly reason: string;
  /** When the revision was accepted, in epoch milliseconds of workflow time. */
  readonly at: number;
};

export type Revisions = {
  /**
   * Saves a revision, which never changes afterwards. Saving the same specification again does nothing.
   * @throws RecordConflictError if the revision exists with another specification
   * @throws PlainSecretError
   */
  saveRevision(uid: string, revision: number, content: Omit<ClusterRevision, 'revision'>): Promise<void>;
  listRevisions(uid: string): Promise<readonly ClusterRevision[]>;
};

const revisionSchema = z.looseObject({
  revision: z.int().nonnegative(),
  desired: z.looseObject({ name: z.string() }),
  actor: z.string(),
  reason: z.string(),
  at: z.number(),
});

export function createRevisions(store: Store): Revisions {
  const read = async (key: string): Promise<ClusterRevision | undefined> => {
    const bytes = await store.get(key);
    return bytes === undefined ? undefined : decodeRevision(bytes, key);
  };
  return {
    async saveRevision(uid, revision, content) {
      assertReferencesOnly(content.desired);
      const key = clusterKey(uid, 'revisions', `${String(revision).padStart(8, '0')}.json`);
      if (await store.createIfAbsent(key, encodeJson({ revision, ...content }))) return;
      const existing = await read(key);
      // Compares the specifications as JSON, where an absent field equals an undefined one.
      const desired = parseJson(encodeJson(content.desired));
      if (existing !== undefined && isDeepStrictEqual(existing.desired, desired)) return;
      throw new RecordConflictError(
        `revision ${revision} of cluster ${uid} exists with another specification. Nothing was changed. ` +
          'Look for a second workflow or installation that manages this cluster.',
      );
    },
    async listRevisions(uid) {
      const keys = await store.list(clusterKey(uid, 'revisions', ''));
      const revisions = await Promise.all(keys.map(read));
      return revisions.filter((revision) => revision !== undefined);
    },
  };
}

function decodeRevision(bytes: Uint8Array, key: string): ClusterRevision {
  const value = parseJson(bytes);
  if (isRevision(value)) return value;
  throw new StoreVersionError(
    `${key} is a revision in an unknown format. Nothing was changed. Use the Slipway version that wrote it, or restore it from a copy of the store.`,
  );
}

function isRevision(value: unknown): value is ClusterRevision {
  return revisionSchema.safeParse(value).success;
}
