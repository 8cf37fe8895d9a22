import type { PhaseRecord } from '../../domain/state/step.ts';

/** Returns a line for each phase of a step that gave up waiting, for example for Pods to be evicted, and continued. */
export function describeGaveUp(phases: readonly PhaseRecord[]): readonly string[] {
  return phases.flatMap(({ name, gaveUp }) => (gaveUp === undefined ? [] : [`${name} gave up waiting for ${gaveUp.join('; ')}`]));
}
