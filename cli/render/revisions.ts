import type { RevisionSummary } from '../../domain/commands/revision-history.ts';
import type { Colors } from '../terminal.ts';
import { printable, printableLine } from './printable.ts';
import { renderTable } from './table.ts';
import { paintLines, segment, type Line } from './text.ts';

/** Returns the table of `rollout history`: the revisions of a specification, newest last, as in kubectl. */
export function renderRevisions(revisions: readonly RevisionSummary[]): string {
  return renderTable({
    header: ['REVISION', 'WHEN', 'WHO', 'WHY', 'CHANGES'],
    rows: revisions.map(({ revision, at, actor, reason, changes }) => [
      String(revision),
      moment(at),
      actor === '' ? '-' : printableLine(actor, 40),
      reason === '' ? '-' : printableLine(reason, 60),
      summarize(changes),
    ]),
  });
}

function summarize([first, ...others]: readonly string[]): string {
  if (first === undefined) return '-';
  return `${printableLine(first, 120)}${others.length === 0 ? '' : ` and ${others.length} more`}`;
}

/** Returns one revision of `rollout history` as text, with all of its changes. */
export function renderRevision(subject: string, { revision, at, actor, reason, changes }: RevisionSummary, colors: Colors): string {
  const lines: readonly Line[] = [
    [segment(`${subject}, revision ${revision}`, 'bold')],
    [
      segment(
        `  ${moment(at)} by ${actor === '' ? 'an unknown user' : printableLine(actor)}${reason === '' ? '' : `: ${printableLine(reason)}`}`,
      ),
    ],
    ...(changes.length === 0
      ? [[segment('  no earlier revision is known', 'dim')]]
      : changes.map((change): Line => [segment('  ~ ', 'yellow'), segment(printable(change))])),
  ];
  return paintLines(lines, colors);
}

function moment(at: number): string {
  return new Date(at).toISOString().replace(/\.\d+/, '');
}
