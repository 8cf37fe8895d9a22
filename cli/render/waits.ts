import { defined } from '../../api/defined.ts';
import { describeTimeLeft } from '../../domain/state/time-left.ts';
import { explainWait, type ExplainedWait } from '../../domain/holds/explained-wait.ts';
import type { Colors } from '../terminal.ts';
import { formatAge } from './age.ts';
import { renderNext } from './next.ts';
import { printableLine } from '../../domain/printable.ts';
import { indent } from './text.ts';

/** Largest number of lines that the CLI prints to explain one wait, unless a person must decide on them. `describe` prints a failed command's complete output separately. */
const mostReasons = 3;

/**
 * Returns a block of text for each reason why a cluster's work waits: what waits, why, until when, and which commands help. "" if nothing
 * waits.
 */
export function renderWaits(waits: readonly ExplainedWait[], { now, colors }: { readonly now: number; readonly colors: Colors }): string {
  return waits.map((wait) => renderWait(wait, { now, colors })).join('\n\n');
}

function renderWait(
  { operation, what, reasons, waitsFor, person, since, until, next }: ExplainedWait,
  { now, colors }: { readonly now: number; readonly colors: Colors },
): string {
  const times = [
    ...(since === undefined ? [] : [`for ${formatAge(now - since)}`]),
    ...(person === true ? ['needs a person'] : []),
    ...(until === undefined ? [] : [`continues by itself ${describeTimeLeft(until, now)}`]),
  ];
  return [
    `${colors.yellow('Waiting')}: ${what}${times.length === 0 ? '' : ` (${times.join(', ')})`}`,
    ...explainWait({
      reasons: person === true && operation === undefined ? reasons : reasons.slice(0, mostReasons),
      ...defined({ waitsFor }),
    }).map((line) => `  ${printableLine(line)}`),
    ...(next.length === 0 ? [] : [indent(renderNext(next), 2)]),
  ].join('\n');
}
