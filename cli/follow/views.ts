import { createLogUpdate } from 'log-update';
import { hostWaits, nextForWaiting } from '../describe/waiting-next.ts';
import { renderNext } from '../render/next.ts';
import { paintLines } from '../render/text.ts';
import { colorsFor, currentVerbosity, isLiveTerminal, writeStory } from '../terminal.ts';
import { describeChanges } from './operation-lines.ts';
import { renderOperationTree } from './operation-tree.ts';
import type { Progress } from '../../client/follow/progress.ts';
import { operationWarnings } from './shown-steps.ts';
import { describeSilence, SilenceLines } from './silence.ts';
import { ReminderLines, WaitLines } from './wait-lines.ts';
import type { Silence } from '../../client/follow/patience.ts';

export type ProgressView = {
  show(progress: Progress): void;
  /** Shows that Temporal or the workers do not answer, and why. */
  silent(silence: Silence): void;
  /** Stops updating the progress display and leaves the last output on the screen. */
  end(): void;
};

/** Returns a live tree on a terminal, else plain lines with timestamps. Both write to stderr. */
export function createProgressView(): ProgressView {
  if (currentVerbosity() === 'quiet') return silentView;
  return isLiveTerminal(process.stderr) ? createLiveView() : createLineView();
}

const silentView: ProgressView = { show: () => undefined, silent: () => undefined, end: () => undefined };

function createLiveView(): ProgressView {
  const update = createLogUpdate(process.stderr);
  const colors = colorsFor(process.stderr);
  let last: Progress | undefined;
  const draw = (note?: string): void => {
    const width = process.stderr.columns;
    const tree = last === undefined ? '' : paintLines(renderOperationTree(last), colors, width);
    // Suggested commands are not truncated to the terminal's width, because the user must be able to copy them.
    const next = last === undefined ? '' : renderNext(nextForWaiting(last).map(({ command }) => command));
    // Shows only the newest warnings, so that the tree stays on the screen. All of them are printed when the operation ends.
    const warnings = last === undefined ? [] : operationWarnings(last, last.operation).slice(-3);
    const hint = colors.dim('Ctrl-C detaches; the work continues');
    update(
      [tree, ...warnings.map((warning) => `${colors.yellow('!')} ${warning}`), next, note === undefined ? hint : colors.yellow(note)]
        .filter((part) => part !== '')
        .join('\n'),
    );
  };
  return {
    show: (progress) => {
      last = progress;
      draw(hostWaits(progress)[0]?.reasons.join('; '));
    },
    silent: (silence) => draw(describeSilence(silence)),
    end: () => {
      if (last !== undefined) update(paintLines(renderOperationTree(last), colors, process.stderr.columns));
      update.done();
    },
  };
}

function createLineView(): ProgressView {
  let last: Progress | undefined;
  const silences = new SilenceLines();
  const brief = currentVerbosity() === 'brief';
  const waits = new WaitLines();
  const reminders = new ReminderLines();
  return {
    show: (progress) => {
      if (silences.over()) tell('Temporal and the worker answer again');
      const news = [...describeChanges(last, progress, { brief }), ...waits.next(progress)];
      for (const line of [...news, ...reminders.next(progress, news.length > 0)]) tell(line);
      last = progress;
    },
    silent: (silence) => {
      const line = silences.next(silence);
      if (line !== undefined) tell(line);
    },
    end: () => undefined,
  };
}

function tell(text: string): void {
  writeStory(`${new Date().toTimeString().slice(0, 8)}  ${text}`);
}
