/** A Machine whose kubelet is silent, and whose Pods wait for proof that its host has stopped them. */
export type Fence = {
  readonly machine: string;
  /** The last `renewTime` of its Node's Lease. It identifies this silence, so that a person's word does not count for a later one. */
  readonly renewedAt: string;
  readonly reasons: readonly string[];
  /** True if Slipway has no way left to get the proof by itself. */
  readonly person?: true;
  /** When the wait began, or began to need a person (epoch milliseconds, workflow time). */
  readonly since: number;
  /** The user who has vouched that the host is off. */
  readonly vouchedBy?: string;
};

/** Machines whose hosts should fence themselves, but have not said that they do. `since` is epoch milliseconds, workflow time. */
export type Unguarded = { readonly machines: readonly string[]; readonly since: number };

/** News from the worker for the cluster workflow. `uid` is the cluster's. */
export type FenceReport = { readonly uid: string } & (
  | ({ readonly event: 'waiting' } & Omit<Fence, 'since' | 'vouchedBy'>)
  /** `folders` are the hostPath folders that the Pods have left on the host, as claims. */
  | { readonly event: 'fenced'; readonly machine: string; readonly proof: string; readonly folders: readonly string[] }
  /** The kubelet is back, or no Pod waits any more. `wasFenced`: Slipway has taken its taint off the Node. */
  | { readonly event: 'ended'; readonly machine: string; readonly wasFenced: boolean }
  | { readonly event: 'unguarded'; readonly machines: readonly string[] }
);
