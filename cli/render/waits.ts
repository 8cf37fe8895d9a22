import { defined } from '../../api/defined.ts';
import { describeTimeLeft } from '../../domain/state/time-left.ts';
import { explainWait, type ExplainedWait } from '../../domain/holds/explained-wait.ts';
import type { Colors } from '../terminal.ts';
import { formatAge } from './age.ts';
import { renderNext } from './next.ts';
import { printableLine } from '../../domain/printable.ts';
import { indent, paintLines } from './text.ts';
import { wrap } from './wrap.ts';

type Options = { readonly now: number; readonly colors: Colors; readonly width?: number };

/** Returns the lines that explain a wait: all that a person must decide on, the beginning and the end of a failure, or else three. */
function selectReasons({ operation, reasons, person }: ExplainedWait): readonly string[] {
  if (operation === undefined) return person === true ? reasons : reasons.slice(0, 3);
  return reasons.length <= 6 ? reasons : [...reasons.slice(0, 2), '…', ...reasons.slice(-3)];
}

/**
 * Returns a block of text for each reason why a cluster's work waits: what waits, why, until when, and which commands help. "" if nothing
 * waits.
 */
export function renderWaits(waits: readonly ExplainedWait[], options: Options): string {
  return waits.map((wait) => renderWait(wait, options)).join('\n\n');
}

function renderWait(wait: ExplainedWait, { now, colors, width = Infinity }: Options): string {
  const { what, waitsFor, person, since, until, next } = wait;
  const times = [
    ...(since === undefined ? [] : [`for ${formatAge(now - since)}`]),
    ...(person === true ? ['needs a person'] : []),
    ...(until === undefined ? [] : [`continues by itself ${describeTimeLeft(until, now)}`]),
  ];
  return [
    `${colors.yellow('Waiting')}: ${what}${times.length === 0 ? '' : ` (${times.join(', ')})`}`,
    ...explainWait({ reasons: selectReasons(wait), ...defined({ waitsFor }) }).map((line) =>
      paintLines(wrap([{ lead: '  ', text: printableLine(line) }], width), colors),
    ),
    ...(next.length === 0 ? [] : [indent(renderNext(next), 2)]),
  ].join('\n');
}
