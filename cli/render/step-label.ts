import type { PhaseRecord, Step } from '../../domain/state/step.ts';
import { isStepKind, stepKinds } from '../../domain/steps/step-kinds.ts';
import { printableLine } from '../../domain/printable.ts';

/** Returns the name of a step in trees, lines and timings, for example "demo-cp-x2f9k kubeadm init" or "add-ons". */
export function stepLabel(step: Pick<Step, 'kind' | 'machine' | 'release'>): string {
  const subject = step.machine ?? step.release;
  return subject === undefined ? stepVerb(step) : `${subject} ${stepVerb(step)}`;
}

/** Returns a step's display name without the name of its Machine. */
export function stepVerb({ kind }: Pick<Step, 'kind'>): string {
  // The step's kind may have no display name, because the worker can be newer than the CLI.
  return isStepKind(kind) ? stepKinds[kind].shown.progress : historyVerb(kind);
}

/**
 * Returns one or two words for a step in `slipway history`. An unknown kind of step, written by another version of Slipway, is shown as its
 * name split into words.
 */
export function historyVerb(kind: string): string {
  return isStepKind(kind) ? stepKinds[kind].shown.history : kind.replaceAll(/(?<=[a-z])(?=[A-Z])/g, ' ').toLowerCase();
}

/** Returns a line for each phase of a step that gave up waiting, for example for Pods to be evicted, and continued. */
export function describeGaveUp(phases: readonly PhaseRecord<string>[]): readonly string[] {
  return phases.flatMap(({ name, gaveUp }) => (gaveUp === undefined ? [] : [`${name} gave up waiting for ${gaveUp.join('; ')}`]));
}

/** Returns the warnings of these phases, each once and safe to print. */
export function warningsOf(phases: readonly PhaseRecord<string>[]): readonly string[] {
  return [...new Set(phases.flatMap(({ warnings = [] }) => warnings))].map((warning) => printableLine(warning, Infinity));
}
