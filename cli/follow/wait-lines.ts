import { currentOperation } from '../../domain/state/cluster-state.ts';
import { isOpen } from '../../domain/state/operation.ts';
import { asTyped } from '../render/next.ts';
import { stepLabel } from '../render/step-label.ts';
import { describeFailures } from '../../domain/status/record-failure.ts';
import { describeStepWork, describeWaits } from './activity-text.ts';
import { shownSteps } from './shown-steps.ts';
import type { Progress } from '../../client/follow/progress.ts';
import { hostWaits, nextForWaiting } from '../describe/waiting-next.ts';
import { describePause } from '../../domain/state/pause-cluster.ts';

/** Milliseconds that an operation must wait for something before the CLI prints the reason. Most waits end sooner. */
const LASTING_MS = 3_000;
/** Milliseconds of silence after which the CLI prints an operation's waits again: `first` for the first reminder, `again` for others. */
const REMIND_MS = { first: 60_000, again: 180_000 };

/**
 * Produces log lines that say what an operation is waiting for, so that a log shows when the user must act. Each wait is reported once it
 * has lasted for a while, and again if its reason changes.
 */
export class WaitLines {
  #waits = new Map<string, { readonly text: string; readonly since: number; readonly told: boolean }>();

  next(progress: Progress): readonly string[] {
    const { at } = progress;
    const before = this.#waits;
    const lines: string[] = [];
    this.#waits = new Map(
      waitsOf(progress).map(([subject, text]) => {
        const known = before.get(subject);
        const { since, told } = known?.text === text ? known : { since: at, told: false };
        const isDue = !told && at - since >= LASTING_MS;
        if (isDue) lines.push(`${subject}: ${text}`);
        return [subject, { text, since, told: told || isDue }];
      }),
    );
    return lines;
  }
}

/** Says what an open operation does or waits for when the log has been silent for a while, whatever the cause. */
export class ReminderLines {
  #dueAt: number | undefined;

  /** @param hasNews true if this poll has produced other lines */
  next(progress: Progress, hasNews: boolean): readonly string[] {
    const { state, steps, at } = progress;
    if (hasNews || this.#dueAt === undefined) this.#dueAt = at + REMIND_MS.first;
    const operation = currentOperation(state, progress.operation);
    if (at < this.#dueAt || operation === undefined || !isOpen(operation)) return [];
    this.#dueAt = at + REMIND_MS.again;
    const running = shownSteps(state, operation).filter((step) => step.state === 'Running');
    const texts = new Map([
      ...waitsOf(progress),
      ...running.map((step) => [stepLabel(step), describeStepWork(step, steps[step.id])] as const),
    ]);
    const still = `${operation.id} is still ${operation.phase}`;
    return texts.size === 0 ? [still] : [...texts].slice(0, 3).map(([subject, text]) => `${still}: ${subject}: ${text}`);
  }
}

function waitsOf(progress: Progress): readonly (readonly [subject: string, text: string])[] {
  const { state, steps } = progress;
  const operation = currentOperation(state, progress.operation);
  if (operation === undefined || !isOpen(operation)) return [];
  const { paused, holdUps = [], failures = [] } = state;
  return [
    ...(paused === undefined
      ? []
      : [[operation.id, `cluster ${describePause(paused)}. To resume: slipway resume cluster ${state.identity.name}`] as const]),
    ...hostWaits(progress).map(({ reasons }) => [operation.id, `waits: ${reasons.join('; ')}`] as const),
    ...(failures.length === 0 ? [] : [[`cluster/${state.identity.name}`, describeFailures(failures).join('; ')] as const]),
    ...holdUps.map(({ subject, reasons }) => [subject, `held up: ${reasons.join('; ')}`] as const),
    ...state.steps
      .filter((step) => step.state === 'Running')
      .flatMap((step) =>
        describeWaits(steps[step.id])
          .slice(0, 1)
          .map((text) => [stepLabel(step), text] as const),
      ),
    ...nextForWaiting(progress).map(({ subject, command }) => [`next for ${subject}`, asTyped(command)] as const),
  ];
}
