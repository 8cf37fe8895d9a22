/** A stored document or a part of one. A migration declares its own types for the fields that it reads. */
export type Json = { readonly [key: string]: unknown };

/** A specification of a cluster before and after the migration's `specification` step. */
export type Specification = { readonly before: Json; readonly after: Json };

/** The documents that a migration converts one by one, without looking at others. */
export type SimpleKind =
  | `host${'' | 'Claim' | 'Commands' | 'Keys' | 'Move'}`
  | `pool${'' | 'Use' | 'Wanted' | 'Listing' | 'Seen' | 'Gone'}`
  | `order${'' | 'Keys'}`
  | `autoscaler${'Input' | 'Decision'}`
  | `backup${'Copy' | 'KeyExport'}`
  | 'addressClaim'
  | 'drill'
  | 'fleetWatched'
  | 'journalEntry'
  | 'manager'
  | 'probes'
  | 'providerHost'
  | 'releasedMachine'
  | 'seed'
  | 'software'
  | 'tombstone';

/**
 * Converts stored data from the version before `version`. Each step is a pure function, and a step that is left out changes nothing.
 * A migration imports nothing from outside this folder, and never changes after its release.
 */
export type Migration = { readonly [Kind in SimpleKind]?: { step(value: Json): Json }['step'] } & {
  readonly version: number;
  /** The first `workflowGeneration` whose workflows hold data of this version. */
  readonly generation: number;
  /** Converts a specification (`DesiredCluster`) wherever one is stored: in states, revisions, fleets, backups and commands. */
  specification?(desired: Json): Json;
  /**
   * Converts a cluster's state, whose specifications are converted already. The state is flat, like `ClusterState`, whether it comes from
   * a record, a history or a backup. Only `desired` and `machines` are always there.
   * @param specifications the state's `desired` and `previous`, then the cluster's revisions, newest first
   */
  cluster?(state: Json, specifications: readonly Specification[]): Json;
  /**
   * Converts a fleet, whose specifications are converted already.
   * @param specificationsOf returns for a member's UID the specification that waits to be sent, then its revisions, newest first
   */
  fleet?(fleet: Json, specificationsOf: (uid: string) => readonly Specification[]): Json;
  /** Converts the request of a command that a cluster's workflow has accepted but not saved. */
  request?(request: Json, command: string): Json;
  /** Converts the input of a workflow that is started again (`repeated` in workers/continuation.ts). */
  workflowInput?(input: Json, type: string): Json;
};
