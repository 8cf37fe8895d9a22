import type { RevisionSummary } from '../../domain/commands/revision-history.ts';
import type { Colors } from '../terminal.ts';
import { formatTime } from './age.ts';
import { printable, printableLine } from '../../domain/printable.ts';
import { renderColumns } from './table.ts';

/** Returns the table of `rollout history`: the revisions of a specification, newest last, as in kubectl. */
export function renderRevisions(revisions: readonly RevisionSummary[]): string {
  return renderColumns(revisions, {
    REVISION: ({ revision }) => revision,
    WHEN: ({ at }) => formatTime(at),
    WHO: ({ actor }) => printableLine(actor, 40) || '-',
    WHY: ({ reason }) => printableLine(reason, 60) || '-',
    CHANGES: ({ changes }) => summarize(changes),
  });
}

function summarize([first, ...others]: readonly string[]): string {
  if (first === undefined) return '-';
  return `${printableLine(first, 120)}${others.length === 0 ? '' : ` and ${others.length} more`}`;
}

/** Returns one revision of `rollout history` as text, with all of its changes. */
export function renderRevision(subject: string, { revision, at, actor, reason, changes }: RevisionSummary, colors: Colors): string {
  return [
    colors.bold(`${subject}, revision ${revision}`),
    `  ${formatTime(at)} by ${printableLine(actor) || 'an unknown user'}${reason === '' ? '' : `: ${printableLine(reason)}`}`,
    ...(changes.length === 0
      ? [colors.dim('  no earlier revision is known')]
      : changes.map((change) => colors.yellow('  ~ ') + printable(change))),
  ].join('\n');
}
