import { type EtcdEvent, weigh } from './etcd-keys.ts';
import type { Change, Piece } from './piece.ts';

/** One answer of etcd's watch. It has whole revisions. `head` is the member's newest revision when it answered. */
export type WatchAnswer = { readonly head: number; readonly events: readonly EtcdEvent[] };

export type Cut = { readonly piece: Piece; readonly changes: readonly Change[] };

export const tapeLimits = {
  /** How long a change waits for others that share its object. */
  changeMs: 4_000,
  /** How long heartbeats wait. A restarted worker goes on from the last piece, and Kubernetes compacts what is five minutes old. */
  idleMs: 120_000,
  bytes: 4 * 1024 * 1024,
  /** After a longer silence, the arrival of a change says too little about its time. */
  silenceMs: 10_000,
  /** After a shorter break of the watch, a change counts as on time. */
  breakMs: 1_000,
} as const;

/** Gives the answers of etcd's watch their times, and cuts them into pieces. Its caller supplies the clock. */
export class Tape {
  #open: Piece;
  #cutAt: number;
  #changes: Change[] = [];
  #bytes = 0;
  #waitsSince: number | undefined;
  /** True while it catches up with changes whose times are unknown. */
  #isBlind = false;
  #isCatchingUp = false;

  /** @param last the piece to go on from */
  constructor(last: Pick<Piece, 'cluster' | 'chain' | 'to' | 'until'>) {
    const { cluster, chain, to, until } = last;
    this.#open = { cluster, chain, from: to, to, since: until, until };
    this.#cutAt = until;
  }

  /** The piece that a cut would give now. */
  get open(): Piece {
    return this.#open;
  }

  /** The time up to which every change but heartbeats has been cut. */
  get cutUntil(): number {
    return Math.min(this.#waitsSince ?? Infinity, this.#open.until);
  }

  /** Returns a piece if one had to end before this answer. */
  receive({ head, events }: WatchAnswer, now: number): Cut | undefined {
    const heardAt = this.#open.until;
    const at = Math.max(now, heardAt);
    const kept = events.filter((event) => event.revision > this.#open.to && weigh(event) !== 'noise');
    const turnsBlind = !this.#isBlind && kept.length > 0 && at - heardAt > tapeLimits.silenceMs;
    const before = turnsBlind || (kept.length > 0 && this.#bytes >= tapeLimits.bytes) ? this.cut(now) : undefined;
    this.#isBlind ||= turnsBlind;
    const isBatch = events[0]?.revision !== events.at(-1)?.revision;
    const isLate = this.#isBlind || ((this.#isCatchingUp || isBatch) && at - heardAt > tapeLimits.breakMs);
    for (const event of kept) {
      const { revision, key, value } = event;
      this.#changes.push({ revision, at, key, ...(value && { value }), ...(isLate && { earliest: heardAt }) });
      this.#bytes += key.length + (value?.length ?? 0);
      if (weigh(event) === 'change') this.hurry(at);
    }
    const to = Math.max(this.#open.to, events.at(-1)?.revision ?? head);
    const isCurrent = to >= head;
    this.#open = { ...this.#open, to, ...(isCurrent && { until: at }), ...(isCurrent && this.#isBlind && { since: at }) };
    this.#isBlind &&= !isCurrent;
    this.#isCatchingUp &&= !isCurrent;
    return before;
  }

  /** Is told that a new watch begins, and of etcd's newest revision. */
  reconnect(head: number, now: number): void {
    this.#isCatchingUp = true;
    if (head === this.#open.to) this.receive({ head, events: [] }, now);
  }

  /** Makes the open piece due as if it had a change. */
  hurry(now: number): void {
    this.#waitsSince ??= now;
  }

  isDue(now: number): boolean {
    return now - (this.#waitsSince ?? Infinity) >= tapeLimits.changeMs || now - this.#cutAt >= tapeLimits.idleMs;
  }

  /** Returns undefined if nothing was heard since the last cut. */
  cut(now: number): Cut | undefined {
    const [piece, changes] = [this.#open, this.#changes];
    if (piece.from === piece.to && piece.since === piece.until) return undefined;
    this.#open = { ...piece, from: piece.to, since: piece.until };
    [this.#changes, this.#bytes, this.#waitsSince, this.#cutAt] = [[], 0, undefined, now];
    return { piece, changes };
  }
}
