import type { LabelSelector } from './label-selector.ts';

/** Selects objects of one kind in a cluster. `name` and `selector` are never both set. */
export type ObjectQuery = {
  readonly apiVersion: string;
  readonly kind: string;
  /** Undefined: all namespaces, or a kind that has none. */
  readonly namespace?: string;
  readonly name?: string;
  readonly selector?: LabelSelector;
};

/** A condition on objects of the cluster that must hold before Slipway disrupts the next Machine. */
export type ClusterCheck = {
  readonly name: string;
  readonly objects: ObjectQuery;
  /** CEL expression over the variable `object`. It must be true for every selected object. */
  readonly expression: string;
  /** How long a Machine waits for the check to pass, in milliseconds. */
  readonly timeoutMs: number;
};

export const DEFAULT_CHECK_TIMEOUT_MS = 10 * 60_000;
