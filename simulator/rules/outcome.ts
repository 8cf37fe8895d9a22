import type { SimulatedCluster } from './state.ts';

/** A refused operation: the name of the error class that the real component throws, and its message. */
export type Refusal = { readonly name: string; readonly message: string };

/** The cluster after an operation, and the operation's result or refusal. */
export type Outcome<T> =
  | { readonly cluster: SimulatedCluster; readonly value: T; readonly refused?: never }
  | { readonly cluster: SimulatedCluster; readonly refused: Refusal };

export function answer<T>(cluster: SimulatedCluster, value: T): Outcome<T> {
  return { cluster, value };
}

/** Returns the outcome of a simulator operation that succeeds and has no return value. */
export function done(cluster: SimulatedCluster): Outcome<null> {
  return { cluster, value: null };
}

export function refuse(cluster: SimulatedCluster, name: string, message: string): Outcome<never> {
  return { cluster, refused: { name, message } };
}
