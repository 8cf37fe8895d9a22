/** A time in which a cluster's API did not serve. Times are epoch milliseconds, at which the health watch had confirmed the change. */
export type Outage = {
  /** How it began. */
  readonly reason: 'QuorumLost' | 'APIServerDown' | 'Recovering';
  readonly message: string;
  readonly since: number;
  /** Undefined: it goes on. */
  readonly endedAt?: number;
};
