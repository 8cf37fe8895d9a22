import { setTimeout as delay } from 'node:timers/promises';
import { isDatedAhead } from '../../domain/backup/backup-order.ts';
import type { Snapshot } from '../../domain/backup/changes/coverage.ts';
import type { Piece } from '../../domain/backup/changes/piece.ts';
import { type Cut, Tape, tapeLimits, type WatchAnswer } from '../../domain/backup/changes/tape.ts';
import type { BackupKey } from '../backup/backup-key.ts';
import type { MemberRunner } from '../etcd/member-session.ts';
import { watchMember } from '../etcd/watch-member.ts';
import { takeTurns } from '../runtime/take-turns.ts';
import type { BackupDestination } from '../seams/backup-destination.ts';
import type { SshTarget } from '../seams/command-runner.ts';
import type { StateTracker } from './cluster-state.ts';
import type { Outbox } from './outbox.ts';
import { sealPiece, type StateEntry } from './piece-format.ts';
import { listPieces } from './stored-pieces.ts';

export type RecorderDeps = {
  readonly cluster: Piece['cluster'];
  readonly runner: MemberRunner;
  readonly outbox: Outbox;
  readonly destination: BackupDestination;
  readonly state: StateTracker;
  readonly members: () => readonly SshTarget[];
  readonly newestSnapshot: (signal: AbortSignal) => Promise<Snapshot | undefined>;
  readonly recipient: () => Promise<Pick<BackupKey, 'publicKey'>>;
  readonly now: () => number;
  /** Called when a part of the work fails, and with `undefined` when it succeeds. */
  readonly report: (part: 'watch' | 'seal' | 'send', error: unknown) => void;
};

/** Pieces that may wait in memory. The watch pauses beyond them. */
const MOST_CUTS = 8;
const tickMs = 1_000;
export const pause = (ms: number, signal: AbortSignal): Promise<void> => delay(ms, undefined, { signal }).catch(() => undefined);

/** Records the writes to one cluster's etcd. Its last piece is its cursor, so it keeps nothing in the store or in Temporal. */
export class Recorder {
  readonly #deps: RecorderDeps;
  readonly #cuts: (Cut & { state?: StateEntry | undefined })[] = [];
  readonly #sealInTurn = takeTurns();
  #tape: Tape | undefined;
  /** The newest piece in the outbox, until the destination has it. */
  #unsent: Piece | undefined;
  #sending: Promise<void> | undefined;
  #storedUntil = 0;

  constructor(deps: RecorderDeps) {
    this.#deps = deps;
  }

  /** What follows the last piece, as far as a recovery could have it. Undefined while a piece is on its way. */
  get open(): Piece | undefined {
    if (this.#tape === undefined || this.#cuts.length > 0 || this.#unsent !== undefined) return undefined;
    const { open, cutUntil } = this.#tape;
    return { ...open, until: Math.max(open.since, cutUntil) };
  }

  /** The time up to which the destination has every change that is worth a piece. */
  get storedUntil(): number {
    return (this.#storedUntil = this.open?.until ?? this.#storedUntil);
  }

  get isHearing(): boolean {
    return this.#deps.now() - (this.#tape?.open.until ?? 0) < tapeLimits.silenceMs;
  }

  get chain(): number | undefined {
    return this.#tape?.open.chain;
  }

  /** Runs until the signal aborts, and then saves what it still has. */
  async run(signal: AbortSignal): Promise<void> {
    await Promise.all([this.#follow(signal), this.#keepCutting(signal)]);
    await this.flush(Infinity, AbortSignal.timeout(3_000)).catch((error: unknown) => this.#deps.report('send', error));
  }

  /** Brings the destination up to a moment. For one that has only just passed, waits until etcd has been heard again. */
  async flush(until: number, signal: AbortSignal): Promise<void> {
    const isAhead = (): boolean => until > (this.#tape?.open.until ?? Infinity) && until <= this.#deps.now();
    while (isAhead() && this.isHearing) await delay(100, undefined, { signal });
    if (until > (this.#tape?.open.since ?? Infinity)) this.#cut();
    await this.#seal(signal);
    await this.#send(signal);
  }

  async #follow(signal: AbortSignal): Promise<void> {
    const { runner, members, report } = this.#deps;
    let [turn, failures, isCompacted] = [0, 0, false];
    const onHead = (head: number): number => {
      const revision = this.#reconnect(head, isCompacted);
      isCompacted = false;
      return revision;
    };
    const onAnswer = (answer: WatchAnswer): void => {
      this.#receive(answer);
      failures = 0;
      report('watch', undefined);
    };
    while (!signal.aborted) {
      try {
        if (this.#cuts.length >= MOST_CUTS) await this.#seal(signal);
        this.#tape ??= await this.#resume(signal);
        const via = members().at(turn % members().length);
        if (via === undefined) throw new Error('no control-plane Machine has joined');
        if ((await watchMember(runner, via, { onHead, onAnswer }, signal)) === 'compacted') isCompacted = true;
        else turn += 1;
      } catch (error) {
        if (signal.aborted) return;
        report('watch', error);
        [turn, failures] = [turn + 1, failures + 1];
        if (failures < members().length) continue;
        // The control planes may be gone for good, so heartbeats must not wait any longer.
        if (failures === members().length) this.#cut();
        await pause(Math.min(failures * 500, 5_000), signal);
      }
    }
  }

  /** Goes on from the last piece, or else from the newest snapshot. Changes are of no use without one, so it waits for the first. */
  async #resume(signal: AbortSignal): Promise<Tape> {
    const { cluster, outbox, destination, newestSnapshot, now } = this.#deps;
    const waiting = (await outbox.list(signal)).filter((piece) => piece.cluster.uid === cluster.uid);
    const pieces = waiting.length > 0 ? waiting : await listPieces({ destination, signal }, cluster);
    const [last] = pieces
      .filter(({ until }) => !isDatedAhead({ createdAt: until }, now()))
      .toSorted((a, b) => b.until - a.until || b.to - a.to);
    if (waiting.length > 0) this.#unsent = last;
    if (last !== undefined) return new Tape(last);
    for (let waitedMs = 0; ; waitedMs += tickMs + waitedMs / 10) {
      const { etcd, createdAt = 0 } = (await newestSnapshot(signal)) ?? {};
      if (etcd !== undefined) return new Tape({ cluster, chain: etcd.revision, to: etcd.revision, until: createdAt });
      await delay(Math.min(tickMs + waitedMs / 10, 60_000), undefined, { signal });
    }
  }

  /** Begins a new chain if the present one cannot go on. Returns the last revision that was heard. */
  #reconnect(head: number, isCompacted: boolean): number {
    const { cluster, now } = this.#deps;
    let tape = this.#tape;
    if (tape === undefined || isCompacted || head < tape.open.to || isDatedAhead({ createdAt: tape.open.until }, now())) {
      this.#cut();
      this.#tape = tape = new Tape({ cluster, chain: head, to: head, until: now() });
    }
    tape.reconnect(head, now());
    return tape.open.to;
  }

  #receive(answer: WatchAnswer): void {
    if (this.#cuts.length >= MOST_CUTS) throw new Error('changes arrive faster than they can be saved');
    if (isDatedAhead({ createdAt: this.#tape?.open.until ?? 0 }, this.#deps.now())) throw new Error("the worker's clock has gone back");
    const cut = this.#tape?.receive(answer, this.#deps.now());
    if (cut !== undefined) this.#cuts.push(cut);
  }

  #cut(): void {
    const cut = this.#tape?.cut(this.#deps.now());
    if (cut !== undefined) this.#cuts.push(cut);
  }

  async #keepCutting(signal: AbortSignal): Promise<void> {
    const { state, now, report } = this.#deps;
    const reporting = (part: 'seal' | 'send', work: Promise<void>): Promise<void> =>
      work.then(
        () => report(part, undefined),
        async (error: unknown) => {
          if (!signal.aborted) report(part, error);
          await pause(5 * tickMs, signal);
        },
      );
    while (await delay(tickMs, true, { signal }).catch(() => false)) {
      if (state.isDue()) this.#tape?.hurry(now());
      if (this.#tape?.isDue(now()) === true && this.#cuts.length < MOST_CUTS) this.#cut();
      if (this.#cuts.length > 0) await reporting('seal', this.#seal(signal));
      // Sealing goes on while the destination hangs.
      if (this.#unsent) this.#sending ??= reporting('send', this.#send(signal)).finally(() => (this.#sending = undefined));
    }
    await this.#sending;
  }

  #seal(signal: AbortSignal): Promise<void> {
    const { outbox, state, recipient } = this.#deps;
    return this.#sealInTurn(signal, async () => {
      for (let [cut] = this.#cuts; cut !== undefined; [cut] = this.#cuts) {
        cut.state = (await state.take()) ?? cut.state;
        const content = { changes: cut.changes, ...(cut.state && { state: cut.state }) };
        await outbox.add(cut.piece, await sealPiece(cut.piece, content, await recipient()), signal);
        this.#unsent = this.#cuts.shift()?.piece;
      }
    });
  }

  async #send(signal: AbortSignal): Promise<void> {
    const piece = this.#unsent;
    await this.#deps.outbox.deliver(signal);
    this.#storedUntil = Math.max(this.#storedUntil, piece?.until ?? 0);
    if (this.#unsent === piece) this.#unsent = undefined;
  }
}
