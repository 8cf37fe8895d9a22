import { setTimeout as delay } from 'node:timers/promises';
import { findLatest } from '../../domain/backup/changes/coverage.ts';
import type { Piece } from '../../domain/backup/changes/piece.ts';
import { decideRecording, findSetback, needsSnapshot } from '../../domain/backup/changes/recording.ts';
import { findBackupRefusal } from '../../domain/backup/admit-backup.ts';
import { scrub } from '../../domain/secrets/scrub.ts';
import { joinedControlPlanes } from '../../domain/state/machine.ts';
import { type ClusterRecord, stateOf } from '../../stored/cluster-record.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { CollectedState } from '../backup/collect-contents.ts';
import type { MemberRunner } from '../etcd/member-session.ts';
import type { Services } from '../services/services.ts';
import { sshTarget } from '../ssh/ssh-target.ts';
import { trackState } from './cluster-state.ts';
import type { Outbox } from './outbox.ts';
import { pause, Recorder } from './recorder.ts';
import { listRecent, usable } from './stored-pieces.ts';
import { raceAbort } from '../runtime/race-abort.ts';

type Deps = Pick<Services, 'catalog' | 'destination' | 'keys' | 'host' | 'now'> & {
  readonly records: Pick<Services['records'], 'load'>;
  readonly secrets: Pick<Services['secrets'], 'listSecretsKeys' | 'loadKeyRing'>;
  readonly collect: (cluster: ClusterIdentity) => Promise<CollectedState>;
  /** Starts a scheduled backup, unless one runs. Returns false if the schedule is paused or does not exist yet. */
  readonly requestSnapshot: (cluster: string) => Promise<boolean>;
  readonly runner: MemberRunner;
  readonly outbox: Outbox;
  /** True if this installation must leave the cluster alone. */
  readonly isHeld: (uid: string) => Promise<boolean>;
  readonly warn: (message: string, facts: Readonly<Record<string, string>>) => void;
};

/** What the worker remembers of a cluster whose changes it records. Times are epoch milliseconds. */
type Known = {
  seen: { readonly record: ClusterRecord; readonly at: number };
  action: ReturnType<typeof decideRecording>['action'];
  running?: { readonly recorder: Recorder; readonly stop: AbortController } | undefined;
  /** The last look at the destination. `isBased`: the newest snapshot leads up to the recorder's open piece. */
  look: { readonly at: number; readonly chain?: number | undefined; readonly isBased: boolean; readonly until?: number | undefined };
  /** Since when no snapshot has led there, and when one was last requested. */
  lacking?: { readonly since: number; requestedAt: number } | undefined;
  readonly problems: Map<string, string>;
};

const lookEveryMs = 10 * 60_000;

export type Recorders = ReturnType<typeof createRecorders>;

/**
 * Runs a recorder for each cluster with scheduled backups, and requests a snapshot when its changes have none to follow. Each worker that
 * serves a cluster records it: their pieces overlap, which readers allow, so that none has to be elected.
 */
export function createRecorders(deps: Deps) {
  const { catalog, destination, records, secrets, outbox, now } = deps;
  const clusters = new Map<string, Known>();

  const meet = (record: ClusterRecord): void => {
    const { uid } = record.identity;
    const { action } = decideRecording(record.deletedAt === undefined ? stateOf(record) : undefined, deps.host);
    if (action === 'forget' && !clusters.has(uid)) return;
    const seen = { record, at: now() };
    const known = clusters.getOrInsert(uid, { seen, action, look: { at: 0, isBased: false }, problems: new Map() });
    Object.assign(known, { action }, known.seen.record.version !== record.version && { seen });
  };

  /** Another worker may have saved the record, and another installation may have taken the cluster over. */
  const refresh = async (known: Known): Promise<void> => {
    const { uid } = known.seen.record.identity;
    const record = (await deps.isHeld(uid)) ? undefined : await records.load(uid);
    if (record === undefined) known.action = 'forget';
    else meet(record);
  };

  const report = ({ problems, seen }: Known, part: string, error: unknown): void => {
    if (error === undefined) return void problems.delete(part);
    const reason = scrub(error instanceof Error ? error.message : 'an unknown error');
    if (!problems.has(part)) deps.warn('the changes of a cluster could not be recorded', { cluster: seen.record.identity.name, reason });
    problems.set(part, reason);
  };

  const makeRecorder = (known: Known): Recorder => {
    const { identity } = known.seen.record;
    const { uid, name } = identity;
    const state = trackState({
      now,
      seen: () => known.seen,
      async stampKeys() {
        await refresh(known);
        return `${Object.keys(await secrets.listSecretsKeys(uid)).join()} ${(await secrets.loadKeyRing(uid)).changedAt}`;
      },
      collect: () => deps.collect(identity),
    });
    const isRecorded = (): boolean => known.action === 'record';
    return new Recorder({
      ...deps,
      cluster: { name, uid },
      // A stopped recorder saves its last piece. The record of a cluster that is being recovered or deleted does not fit that.
      state: { ...state, take: async () => (isRecorded() ? state.take().then((entry) => (isRecorded() ? entry : undefined)) : undefined) },
      members: () => joinedControlPlanes(known.seen.record.machines).map((machine) => sshTarget({ cluster: identity, machine })),
      newestSnapshot: (signal) => catalog.findRecent(identity, signal),
      recipient: () => deps.keys.ensureCurrent(),
      report: (part, error) => report(known, part, error),
    });
  };

  const lookAtDestination = async (known: Known, recorder: Recorder, signal: AbortSignal): Promise<void> => {
    await refresh(known);
    const { record } = known.seen;
    const { identity: cluster } = record;
    const newest = await catalog.findRecent(cluster, signal);
    const { open, isHearing, chain } = recorder;
    if (open === undefined && chain !== undefined) return;
    const stored = newest === undefined ? [] : usable(await listRecent({ destination, signal }, cluster, newest.createdAt, now()));
    const pieces = open === undefined ? stored : [...stored, open];
    const [latest, setback] = newest === undefined ? [] : [findLatest(newest, pieces), findSetback(newest, pieces, now())];
    report(known, 'setback', setback && new Error(setback));
    const isBased = open !== undefined && latest?.pieces.includes(open) === true;
    known.look = { at: now(), chain, isBased, until: latest?.until };
    known.lacking = isBased ? undefined : (known.lacking ?? { since: now(), requestedAt: -Infinity });

    const state = stateOf(record);
    if (known.lacking === undefined || setback !== undefined || state === undefined || findBackupRefusal(state) !== undefined) return;
    if (!needsSnapshot({ newest, open: isHearing ? open : undefined, ...known.lacking }, now())) return;
    if (await raceAbort(signal, deps.requestSnapshot(cluster.name))) known.lacking.requestedAt = now();
  };

  const isLookDue = ({ look, lacking, seen }: Known, { chain, open }: Recorder): boolean => {
    if (open === undefined && chain !== undefined) return false;
    const since = Math.max(lacking?.since ?? now(), lacking?.requestedAt ?? 0, seen.at);
    const pauseMs = look.isBased ? lookEveryMs : Math.min(lookEveryMs, (now() - since) / 5);
    return look.chain !== chain || Math.abs(now() - look.at) >= pauseMs;
  };

  const reachOf = ({ look, running }: Known): number | undefined =>
    look.isBased && running !== undefined && running.recorder.chain === look.chain ? running.recorder.storedUntil : look.until;

  const record = async (known: Known, stop: AbortController): Promise<void> => {
    const [recorder, { signal }] = [makeRecorder(known), stop];
    [known.running, known.look, known.lacking] = [{ recorder, stop }, { at: 0, isBased: false, until: known.look.until }, undefined];
    const recording = recorder.run(signal);
    do {
      known.look = { ...known.look, until: reachOf(known) };
      if (!isLookDue(known, recorder)) continue;
      await lookAtDestination(known, recorder, signal).then(
        () => report(known, 'look', undefined),
        async (error: unknown) => {
          if (!signal.aborted) report(known, 'look', error);
          await pause(15_000, signal);
        },
      );
    } while (await delay(1_000, true, { signal }).catch(() => false));
    await recording;
    known.running = undefined;
    known.problems.clear();
  };

  const named = (name: string) => [...clusters.values()].filter(({ seen }) => seen.record.identity.name === name);

  return {
    /** Takes a cluster's newest record, from a health check or a save. */
    meet,

    /** Runs until the signal aborts. */
    async run(signal: AbortSignal): Promise<void> {
      const running = new Set<Promise<void>>();
      // What an earlier worker has left may be of a cluster that is no longer recorded.
      const left = outbox.removeAbandoned(signal).then(() => outbox.deliver(signal));
      running.add(left.catch(() => undefined));
      while (await delay(500, true, { signal }).catch(() => false)) {
        for (const [uid, known] of clusters) {
          if (known.action !== 'record') known.running?.stop.abort();
          if (known.running !== undefined) continue;
          if (known.action === 'forget') clusters.delete(uid);
          if (known.action !== 'record') continue;
          const ended: Promise<void> = record(known, new AbortController()).finally(() => running.delete(ended));
          running.add(ended);
        }
      }
      for (const known of clusters.values()) known.running?.stop.abort();
      await Promise.all(running);
    },

    /** Has a cluster's recorder check soon that a snapshot still leads up to its changes. */
    lookAgain(uid: string): void {
      const known = clusters.get(uid);
      if (known !== undefined) known.look = { ...known.look, at: 0 };
    },

    /** Brings the destination up to a moment of the cluster with this name. */
    async flush(name: string, until: number, signal: AbortSignal): Promise<void> {
      for (const { running } of named(name)) await running?.recorder.flush(until, signal);
      await outbox.deliver(signal);
    },

    /** Returns what this worker has heard since the cluster's last piece, and why recording fails, if it does. */
    async observe(name: string): Promise<{ readonly open: readonly Piece[]; readonly problem: string | undefined }> {
      const [known] = named(name).filter(({ running }) => running !== undefined);
      const { recorder } = known?.running ?? {};
      const isOnItsWay = (): boolean => recorder?.chain !== undefined && recorder.open === undefined && known?.problems.size === 0;
      for (let tries = 0; tries < 40 && isOnItsWay(); tries += 1) await delay(50);
      return { open: recorder?.open === undefined ? [] : [recorder.open], problem: known?.problems.values().next().value };
    },

    /** Returns the milliseconds of writes that a recovery would lose now, by the name of the cluster. */
    losses: (): ReadonlyMap<string, number> =>
      new Map(
        [...clusters.values()].map((known) => {
          const { identity, createdAt } = known.seen.record;
          return [identity.name, Math.max(0, now() - (reachOf(known) ?? createdAt))];
        }),
      ),
  };
}
