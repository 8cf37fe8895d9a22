import { setTimeout as delay } from 'node:timers/promises';
import { decideMovedOn, progressOf, type Shown } from '../../domain/adopt/moved-on.ts';
import { isInitialized, type ClusterState } from '../../domain/state/cluster-state.ts';
import { ClusterCache } from '../runtime/cluster-cache.ts';
import type { Services } from '../services/services.ts';
import { stateOf } from '../../stored/cluster-record.ts';
import type { ClusterMarks } from './cluster-marks.ts';

type Deps = Pick<Services, 'records' | 'now'> & {
  readonly marks: ClusterMarks;
  /** True if this worker can reach the cluster. */
  readonly serves: (state: ClusterState) => boolean;
  /** Looks again at a cluster that seems to have moved on, and holds it if it has. */
  readonly hold: (name: string) => Promise<unknown>;
};

/** Least time between two marks of a cluster, because a large one changes many times a second. */
const pauseMs = 1_000;

/** Compares each cluster with the store once, as soon as it answers, and from then on keeps its mark up to date (ADR 52). */
export function createMarkKeeper({ records, now, marks, serves, hold }: Deps) {
  /** The clusters that were compared, by UID, each with the progress and the version that its mark shows. */
  let trusted = new ClusterCache<{ readonly marked?: string; readonly version?: number }>();
  let since = now();
  const writing = new Set<string>();
  const load = async (uid: string) => records.load(uid).then((record) => record && stateOf(record));
  const isTrusted = ({ identity, createdAt }: ClusterState): boolean => createdAt > since || trusted.get(identity.uid) !== undefined;

  const look = async (state: ClusterState): Promise<Shown | undefined> => {
    const { identity: cluster, allocation } = state;
    if (allocation === undefined || isTrusted(state) || !serves(state)) return undefined;
    const shown = await marks.read({ cluster, allocation });
    if (shown.answers && decideMovedOn([state, state], shown).action === 'trust') trusted.set(cluster.uid, {});
    return shown;
  };

  const compare = async (uid: string): Promise<void> => {
    const state = trusted.get(uid) === undefined ? await load(uid) : undefined;
    const shown = state && state.movedOn === undefined ? await look(state) : undefined;
    if (state && shown && decideMovedOn([state, state], shown).action === 'hold') await hold(state.identity.name);
  };

  /** Returns false if the mark was up to date, or must not be written. */
  const write = async (uid: string): Promise<boolean> => {
    const state = await load(uid);
    if (state?.allocation === undefined || state.phase === 'Provisioning' || !isInitialized(state) || !serves(state)) return false;
    await compare(uid);
    const marked = progressOf(state);
    const { marked: before, version = 0 } = trusted.get(uid) ?? {};
    // A store that was put back under a running worker must not erase the mark that tells of newer keys.
    if (state.movedOn !== undefined || !isTrusted(state) || state.version < version) return false;
    if (before !== marked) await marks.write({ cluster: state.identity, allocation: state.allocation }, state);
    trusted.set(uid, { marked, version: state.version });
    return before !== marked;
  };

  return {
    look,
    /** Holds a cluster that has moved on. Does nothing once the cluster has shown that it has not. */
    compare,
    /** Brings a cluster's mark up to date. Never rejects: an API that does not answer is reported elsewhere, and the next call retries. */
    async update(uid: string, version: number): Promise<void> {
      if (writing.has(uid) || trusted.get(uid)?.version === version) return;
      writing.add(uid);
      while (await write(uid).catch(() => false)) await delay(pauseMs, undefined, { ref: false });
      writing.delete(uid);
    },
    /** Has all clusters compared again, because the store may have been replaced. */
    distrustAll(): void {
      [trusted, since] = [new ClusterCache(), now()];
    },
  };
}
