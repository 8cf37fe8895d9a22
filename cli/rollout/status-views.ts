import { createLogUpdate } from 'log-update';
import { describeSilence, SilenceLines } from '../follow/silence.ts';
import { describeRollout, renderRollout } from '../render/rollout.ts';
import { colorsFor, isLiveTerminal, writeData, writeStory } from '../terminal.ts';
import type { StatusView } from './follow-status.ts';

/**
 * Returns the display for `rollout status`: a live table on a terminal, otherwise one line per change. If `showsProgress` is false, as for
 * JSON and YAML output, it reports only outages of Temporal or its workers.
 */
export function createStatusView({ showsProgress }: { readonly showsProgress: boolean }): StatusView {
  return showsProgress && isLiveTerminal(process.stdout) ? createLiveView() : createLineView(showsProgress ? describeRollout : () => []);
}

function createLiveView(): StatusView {
  const update = createLogUpdate(process.stdout);
  const colors = colorsFor(process.stdout);
  let text = '';
  const hint = colors.dim('Ctrl-C detaches; the work continues');
  return {
    show: (shown) => {
      text = renderRollout(shown, colors);
      update(shown.complete ? text : `${text}\n${hint}`);
    },
    silent: (silence) => update(`${text}\n${colors.yellow(describeSilence(silence))}`),
    end: () => {
      update(text);
      update.done();
    },
  };
}

function createLineView(describe: typeof describeRollout): StatusView {
  let last: readonly string[] = [];
  const silences = new SilenceLines();
  return {
    show: (shown) => {
      silences.over();
      const lines = describe(shown);
      for (const line of lines.filter((candidate) => !last.includes(candidate))) writeData(line);
      last = lines;
    },
    silent: (silence) => {
      const line = silences.next(silence);
      if (line !== undefined) writeStory(line);
    },
    end: () => undefined,
  };
}
