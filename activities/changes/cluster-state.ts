import { hash } from 'node:crypto';
import { z } from 'zod';
import { makeBackupId } from '../../domain/backup/backup-id.ts';
import type { ClusterRecord } from '../../stored/cluster-record.ts';
import { type CollectedState, encodeContents } from '../backup/collect-contents.ts';
import { convertContents, type ReadBackup } from '../backup/read-backup.ts';
import { toStored } from '../store/documents.ts';
import type { StateEntry } from './piece-format.ts';

/** Carries a cluster's manifest, machine table and keys in its stream, so that a moment has those that its objects need. */

const nothing = { bytes: 0, sha256: hash('sha256', '') };
const noSnapshot = {
  id: makeBackupId({ at: 0, random: '000000' }),
  createdAt: 0,
  taken: { files: nothing, etcd: { ...nothing, version: '', machine: '', revision: 0, hash: '', totalKeys: 0 } },
};

/** Writes the documents of a backup without a snapshot, so that they are migrated like any backup's. */
function encodeState(state: CollectedState): string {
  const { manifest, revisions, secrets } = encodeContents(state, noSnapshot);
  return `{"manifest":${JSON.stringify(toStored('backupManifest', manifest))},"revisions":${revisions.toString()},"secrets":${secrets.toString()}}`;
}

const stateSchema = z.object({ manifest: z.unknown(), revisions: z.unknown(), secrets: z.unknown() });

export function decodeState({ json }: StateEntry, uid: string): ReadBackup {
  const written = stateSchema.parse(JSON.parse(new TextDecoder().decode(json)));
  return convertContents(written, { uid, where: 'the recorded state of the cluster' });
}

/** Collecting gets at most this share of the time, because it reads a key for each Machine. */
const SHARE = 1 / 50;

export type StateSource = {
  /** Returns the cluster's newest record, and when it was first seen. */
  readonly seen: () => { readonly record: Pick<ClusterRecord, 'version'>; readonly at: number };
  /** Returns a text that changes with the cluster's keys. They change without its record. */
  readonly stampKeys: () => Promise<string>;
  readonly collect: () => Promise<CollectedState>;
  readonly now: () => number;
};

export type StateTracker = ReturnType<typeof trackState>;

export function trackState({ seen, stampKeys, collect, now }: StateSource) {
  let last = { version: -1, keys: '', digest: '', restsUntil: 0 };
  const isDue = (): boolean => seen().record.version !== last.version && performance.now() >= last.restsUntil;
  return {
    isDue,
    /** Returns the state if it has changed. Call it after a piece is cut, so that it has the key of each Secret in that piece. */
    async take(): Promise<StateEntry | undefined> {
      const [keys, { record, at }, startedAt] = [await stampKeys(), seen(), performance.now()];
      if (keys === last.keys && !isDue()) return undefined;
      const state = await collect();
      const digest = hash('sha256', JSON.stringify({ ...state, manifest: { ...state.manifest, recordVersion: 0 } }));
      const [isNew, isAsSeen] = [
        digest !== last.digest,
        record.version !== last.version && record.version === state.manifest.recordVersion,
      ];
      const entry = isNew ? { at: isAsSeen ? at : now(), json: Buffer.from(encodeState(state)) } : undefined;
      last = { version: record.version, keys, digest, restsUntil: startedAt + (performance.now() - startedAt) / SHARE };
      return entry;
    },
  };
}
