import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { countRotations, KEY_NAMES, ROTATED_KEYS, type KeyName, type Rotations } from '../../api/rotate-keys.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { KeyRotation } from '../state/key-rotation.ts';
import type { Step } from '../state/step.ts';

/** Returns the rotation with the phase that must run next. Undefined: the cluster has the keys that its manifest asks for. */
export function nextRotation({ desired: { rotateKeys }, keys }: Pick<ClusterState, 'desired' | 'keys'>): KeyRotation | undefined {
  const { rotated = {}, rotation } = keys ?? {};
  if (rotation === undefined) {
    const due = KEY_NAMES.filter((name) => countRotations(rotateKeys, name) > (rotated[name] ?? 0));
    return due.length === 0
      ? undefined
      : { to: Object.fromEntries(due.map((name) => [name, countRotations(rotateKeys, name)])), phase: 'trust' };
  }
  const { to, phase, isBack, isFinal, review } = rotation;
  if (isBack || isFinal) return rotation;
  if (namesIn(to).some((name) => countRotations(rotateKeys, name) < (to[name] ?? 0))) {
    return { to, isBack: true, phase: phase === 'trust' ? 'distrust' : 'use' };
  }
  return phase === 'distrust' && rotateKeys?.restartPods === true && review?.restartedPods !== true
    ? { ...rotation, phase: 'review' }
    : rotation;
}

export function namesIn(to: Rotations): readonly KeyName[] {
  return KEY_NAMES.filter((name) => to[name] !== undefined);
}

/** Identifies a phase, for a step's `brings`. */
export function phaseId({ phase, isBack }: KeyRotation): string {
  return isBack ? `${phase} back` : phase;
}

/** True if the rotation is about to start `distrust`, after which the old keys no longer work. */
export function endsOldKeys(rotation: KeyRotation | undefined): boolean {
  return rotation?.phase === 'distrust' && !rotation.isBack && !rotation.isFinal;
}

/** A new rotation drops the approval of the one before it. Machines in breakfix miss the end of the old keys. */
export function recordPhaseStarted(state: ClusterState): ClusterState {
  const rotation = nextRotation(state);
  if (rotation === undefined) return state;
  const { keys, rollouts, breakfix } = state;
  const approvals = keys?.rotation === undefined ? rollouts?.approvals?.filter(({ gate }) => gate !== 'old-keys') : undefined;
  const isMissed = endsOldKeys(rotation) && (rotation.to.ca ?? rotation.to.ssh) !== undefined;
  return {
    ...state,
    keys: { rotated: {}, ...keys, rotation: { ...rotation, ...(rotation.phase === 'distrust' && { isFinal: true }) } },
    ...(approvals && { rollouts: { ...rollouts, approvals } }),
    ...(isMissed && breakfix && { breakfix: breakfix.map((ticket) => ({ ...ticket, hasOldKeys: true })) }),
  };
}

/** `visited` has the UIDs of the Machines that the phase knew. */
export type PhaseResult = { readonly visited?: readonly string[]; readonly review?: KeyRotation['review'] };

/** Goes on to the next phase, unless a Machine has been added meanwhile. The phase then runs again, and leaves the others alone. */
export function recordPhaseDone(state: ClusterState, _step: Step, { visited, review }: PhaseResult, now: number): ClusterState {
  const { rotated = {}, rotation } = state.keys ?? {};
  if (rotation === undefined || (visited && state.machines.some(({ uid }) => !visited.includes(uid)))) return state;
  const goOn = (changes: Partial<KeyRotation>): ClusterState => ({ ...state, keys: { rotated, rotation: { ...rotation, ...changes } } });
  switch (rotation.phase) {
    case 'trust':
      return goOn({ phase: 'use' });
    case 'use':
      return goOn({ phase: 'renew' });
    case 'renew':
      return goOn({ phase: rotation.isBack ? 'distrust' : 'review', renewedAt: now });
    case 'review':
      return goOn({ phase: 'distrust', review: review ?? { dependents: [], restartedPods: true } });
    case 'distrust':
      return goOn({ phase: 'clean' });
    case 'clean':
      return { ...state, keys: { rotated: rotation.isBack ? rotated : { ...rotated, ...rotation.to } } };
  }
}

/** Returns why a cluster cannot get these numbers in `rotateKeys`; undefined if it can. */
export function checkRotations({ keys, desired: before }: ClusterState, { rotateKeys }: DesiredCluster): string | undefined {
  const { rotated, rotation } = keys ?? {};
  const reached = { ...rotated, ...(rotation?.isFinal && !rotation.isBack && rotation.to) };
  const lowered = namesIn(reached).find(
    (name) => countRotations(rotateKeys, name) < Math.min(reached[name] ?? 0, countRotations(before.rotateKeys, name)),
  );
  return (
    lowered &&
    `ClusterSafeguards.spec.rotateKeys cannot go back: ${ROTATED_KEYS[lowered]} has been replaced, and the old one is gone. Keep the numbers, or leave them out`
  );
}
