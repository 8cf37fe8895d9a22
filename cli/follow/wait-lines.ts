import { currentOperation } from '../../domain/state/cluster-state.ts';
import { isOpen } from '../../domain/state/operation.ts';
import { asTyped } from '../render/next.ts';
import { stepLabel } from '../render/step-label.ts';
import { describeWaits } from './activity-text.ts';
import type { Progress } from '../../client/follow/progress.ts';
import { hostWaits, nextForWaiting } from '../describe/waiting-next.ts';
import { describePause } from '../../domain/state/pause-cluster.ts';

/** Milliseconds that an operation must wait for something before the CLI prints the reason. Most waits end sooner. */
const LASTING_MS = 3_000;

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

function waitsOf(progress: Progress): readonly (readonly [subject: string, text: string])[] {
  const { state, steps } = progress;
  const operation = currentOperation(state, progress.operation);
  if (operation === undefined || !isOpen(operation)) return [];
  const { paused, holdUps = [] } = state;
  return [
    ...(paused === undefined
      ? []
      : [[operation.id, `cluster ${describePause(paused)}. To resume: slipway resume cluster ${state.identity.name}`] as const]),
    ...hostWaits(progress).map(({ reasons }) => [operation.id, `waits: ${reasons.join('; ')}`] as const),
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
