import { currentOperation } from '../../domain/state/cluster-state.ts';
import { isOpen } from '../../domain/state/operation.ts';
import type { Step } from '../../domain/state/step.ts';
import { formatDuration } from '../render/age.ts';
import { describeGaveUp, stepLabel, warningsOf } from '../render/step-label.ts';
import { describeAttempts, describeStepWork } from './activity-text.ts';
import type { Progress, StepProgress } from '../../client/follow/progress.ts';
import { shownSteps } from './shown-steps.ts';
import { firstLine } from '../../domain/printable.ts';

/**
 * Returns a log line for each change in an operation since the previous poll, for output that is not a terminal. After the first poll, it
 * describes only the current state. `brief` leaves out the starts of steps and phases.
 */
export function describeChanges(before: Progress | undefined, after: Progress, { brief = false } = {}): readonly string[] {
  if (before === undefined) return [...describeFirstLook(after), ...describeOperationChange(before, after)];
  const earlier = new Map(before.state.steps.map((step) => [`${step.id}#${step.generation}`, step]));
  const lines = after.state.steps.flatMap((step) => {
    const was = earlier.get(`${step.id}#${step.generation}`);
    const previous = was === undefined ? undefined : { step: was, progress: before.steps[was.id] };
    return describeStepChanges(previous, { step, progress: after.steps[step.id] }, brief);
  });
  return [...lines, ...describeOperationChange(before, after)];
}

function describeFirstLook({ state, steps, operation: id }: Progress): readonly string[] {
  const operation = currentOperation(state, id);
  if (operation === undefined || !isOpen(operation)) return [];
  return shownSteps(state, operation).map(
    (step) => `${stepLabel(step)}: ${step.state === 'Running' ? describeStepWork(step, steps[step.id]) : endOf(step)}`,
  );
}

type Look = { readonly step: Step; readonly progress: StepProgress | undefined };

function describeStepChanges(before: Look | undefined, after: Look, brief: boolean): readonly string[] {
  const { step } = after;
  const label = stepLabel(step);
  const lines: string[] = [];
  if (before === undefined && !brief) {
    const why = step.reasons.length === 0 ? '' : ` (${step.reasons.join('; ')})`;
    lines.push(`${label}: started${why}`);
  }
  const known = new Set(before === undefined ? [] : phasesOf(before).map(({ name, startedAt }) => `${name}@${startedAt}`));
  for (const { name, startedAt } of phasesOf(after)) {
    if (!brief && !known.has(`${name}@${startedAt}`)) lines.push(`${label}: ${name}`);
  }
  const givenUp = new Set(before === undefined ? [] : describeGaveUp(phasesOf(before)));
  for (const line of describeGaveUp(phasesOf(after))) {
    if (!givenUp.has(line)) lines.push(`${label}: ${line}`);
  }
  const warned = new Set(before === undefined ? [] : warningsOf(phasesOf(before)));
  for (const warning of warningsOf(phasesOf(after))) {
    if (!warned.has(warning)) lines.push(`${label}: warning: ${warning}`);
  }
  const told = new Set(describeAttempts(before?.progress));
  for (const attempt of describeAttempts(after.progress)) {
    if (!told.has(attempt)) lines.push(`${label}: ${attempt}`);
  }
  if (step.state !== 'Running' && before?.step.state !== step.state) lines.push(`${label}: ${endOf(step)}`);
  return lines;
}

function phasesOf({ step, progress }: Look): Step['phases'] {
  return progress?.phases ?? step.phases;
}

function endOf(step: Step): string {
  const took = formatDuration((step.endedAt ?? step.startedAt) - step.startedAt);
  const why = step.state === 'Cancelled' && step.evidence !== undefined ? ` (${firstLine(step.evidence)})` : '';
  return `${step.state === 'Done' ? 'done' : step.state} after ${took}${why}`;
}

function describeOperationChange(before: Progress | undefined, after: Progress): readonly string[] {
  const operation = currentOperation(after.state, after.operation);
  if (operation === undefined) return [];
  const was = before === undefined ? undefined : currentOperation(before.state, before.operation);
  if (was?.id === operation.id && was.phase === operation.phase) return [];
  const because = operation.evidence === undefined ? '' : `: ${firstLine(operation.evidence.message)}`;
  return [`${operation.id}: ${operation.phase}${because}`];
}
