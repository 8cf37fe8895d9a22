import { endOf, type ClusterState } from '../state/cluster-state.ts';
import { canonicalHash } from '../rollout/canonical-hash.ts';

/** A cluster's state as its workflow sends it to the store. */
export type Save = {
  readonly state: ClusterState;
  /** Version of the store's record as far as the workflow knows; 0 for none. Undefined: the workflow may replace any older record. */
  readonly after?: number;
};

/** A cluster's record in the store. `state` is undefined if the record has only a part of it. */
export type Stored = Pick<ClusterState, 'identity' | 'version' | 'revision' | 'machines' | 'createdAt'> & {
  readonly state: ClusterState | undefined;
};

/** The newest run of a cluster's workflow. `save` is its last attempt to save, and `isDone` says that the store has confirmed it. */
export type LastRun = {
  readonly isOpen: boolean;
  readonly generation: 'older' | 'same' | 'newer';
  readonly save?: Save & { readonly isDone: boolean };
  /** The saved state with the commands that came after it, which an older workflow may have answered without saving. */
  readonly answered?: ClusterState;
};

/**
 * leave     the workflow is in order, or the cluster needs none
 * end       the workflow has no cluster
 * continue  start a new workflow from `state`; with `stopsSteps`, the steps of the former one must not go on
 * rebuild   start a new workflow from a record that has only a part of the state, and from the cluster
 */
export type Continuation = { readonly reasons: readonly string[] } & (
  | { readonly action: 'leave' | 'end' | 'rebuild' }
  | { readonly action: 'continue'; readonly state: ClusterState; readonly stopsSteps: boolean }
);

/** True if the store has a state that the workflow of this save does not know. */
export function isAheadOf(stored: Stored, { state, after }: Save): boolean {
  if (stored.identity.uid !== state.identity.uid) return stored.createdAt > state.createdAt;
  if (stored.version !== state.version) return stored.version > (after ?? state.version);
  return after !== undefined && after < stored.version && canonicalHash(stored.state) !== canonicalHash(state);
}

/**
 * Decides which state a cluster continues from: the store's, unless Temporal's history proves to have a later one.
 * @param stored the record as it was before and after the history was read, because a running workflow may save meanwhile
 */
export function decideContinuation(
  { before, after: stored }: { readonly before: Stored | undefined; readonly after: Stored | undefined },
  run: LastRun | undefined,
  now: number,
): Continuation {
  if (run?.generation === 'newer') return { action: 'leave', reasons: ['a newer version manages it'] };
  const { save, answered = save?.state, isOpen = false, generation } = run ?? {};
  if (save !== undefined && answered !== undefined && lacksSave(stored, save)) {
    return { action: 'continue', state: overOlderStore(stored, answered, now), stopsSteps: true, reasons: ['the store is an older copy'] };
  }
  const isBehind = before !== undefined && save !== undefined && isAheadOf(before, save.isDone ? { state: save.state } : save);
  if (isOpen && generation === 'same' && !isBehind) return { action: 'leave', reasons: ['its workflow runs'] };
  const reasons = [
    isBehind ? "Temporal's database is an older copy" : generation === 'older' ? 'an older version ran it' : 'it had no workflow',
  ];
  // The record may be that of a deleted cluster with the same name.
  const isOfRun = isBehind || answered === undefined || stored?.identity.uid === answered.identity.uid;
  const state = (isOfRun ? stored?.state : undefined) ?? (isBehind ? undefined : answered);
  if (state === undefined) return { action: stored === undefined ? 'end' : 'rebuild', reasons };
  if (endOf(state) !== undefined && !isOpen && !isBehind) return { action: 'leave', reasons: ['it has ended'] };
  return { action: 'continue', state, stopsSteps: isBehind || generation === 'older', reasons };
}

/** True if the store lacks a version that it has confirmed. */
export function lacksSave(stored: Stored | undefined, { state, after = 0, isDone }: NonNullable<LastRun['save']>): boolean {
  const confirmed = isDone ? state.version : after;
  if (stored === undefined || confirmed === 0) return confirmed > 0;
  return stored.identity.uid === state.identity.uid ? stored.version < confirmed : stored.createdAt < state.createdAt;
}

/** An older store lacks the secrets, addresses and hosts of later revisions and Machines, so a person has to adopt such a cluster. */
function overOlderStore(stored: Stored | undefined, state: ClusterState, now: number): ClusterState {
  const known = new Set(stored?.machines.map(({ uid }) => uid));
  const isSame = stored?.identity.uid === state.identity.uid;
  // The phases of a rotation change the store's keys within one revision.
  const hasKeys = stored?.state === undefined || canonicalHash([stored.state.keys]) === canonicalHash([state.keys]);
  const isComplete = isSame && hasKeys && stored.revision === state.revision && state.machines.every(({ uid }) => known.has(uid));
  // Only a person's deletion goes on. The undo of a create may be the result of what the store lacks.
  if (isComplete || (state.phase === 'Deleting' && state.operations.every(({ phase }) => phase !== 'Undoing'))) return state;
  return withMovedOn(
    state,
    [isSame ? "the store lacks its latest changes, which Temporal's database has" : 'the store was copied before its creation'],
    now,
  );
}

/** Marks a state as an older copy. Its steps count as cancelled, because they are ended and not started again. */
export function withMovedOn(state: ClusterState, reasons: readonly string[], now: number): ClusterState {
  const steps = state.steps.map((step) => (step.state === 'Running' ? { ...step, state: 'Cancelled' as const, endedAt: now } : step));
  return { ...state, steps, movedOn: { reasons, since: now } };
}

/**
 * More versions than a workflow makes between two saves. A step's generation comes from the version, and Machines refuse a lower one than
 * they have seen.
 */
const unsavedVersions = 10_000;

/** Returns the state with which a new workflow begins in place of a lost or outdated one. */
export function continuedState(state: ClusterState, storedVersion = 0): ClusterState {
  return { ...state, version: Math.max(state.version, storedVersion) + unsavedVersions };
}
