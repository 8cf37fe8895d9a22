/** Clusters that are changed together. The next wave begins only when all clusters of this one are healthy. */
export type Wave = {
  readonly name: string;
  /** Names of the clusters, in the order in which they are changed. */
  readonly clusters: readonly string[];
  /** Largest number of clusters that change at the same time. */
  readonly maxConcurrency: number;
  /** How long all clusters must stay healthy before the next wave begins, in milliseconds. */
  readonly soakMs: number;
  /** True if a person must approve before the wave changes a cluster. */
  readonly approval: boolean;
};

export type DesiredFleet = { readonly name: string; readonly waves: readonly Wave[] };

/** Name of the fleet of several clusters whose manifests have no Fleet. */
export const DEFAULT_FLEET = 'default';

export const DEFAULT_WAVE = { name: 'all', maxConcurrency: 1, soakMs: 0, approval: false } as const;
