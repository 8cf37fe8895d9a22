import { defined } from '../../api/defined.ts';
import { describeDateTime } from '../../api/validation/dates.ts';
import { shellWord } from '../../client/shell-word.ts';
import { makeBackupId } from '../../domain/backup/backup-id.ts';
import { findMomentBefore, type ObjectEvent } from '../../domain/backup/changes/object-history.ts';
import { printable } from '../../domain/printable.ts';
import { type OutputFlags, writeValue } from '../output.ts';
import { renderNext } from '../render/next.ts';
import { renderTable } from '../render/table.ts';
import { writeData, writeStory } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';
import { readKeyFile } from './key-file.ts';
import { askWorker, conclude, itemsOf, listFields, type SelectionFlags, selectionOf } from './look-into-backup.ts';
import { requireBound } from './moment-argument.ts';
import { UsageError } from '../../client/errors.ts';

export type ChangesFlags = SelectionFlags & OutputFlags & { readonly since?: string; readonly until?: string };

export async function listChanges(cluster: string, flags: ChangesFlags): Promise<void> {
  const span = {
    since: flags.since === undefined ? 0 : await requireBound('--since', flags.since),
    until: flags.until === undefined ? Date.now() : await requireBound('--until', flags.until),
  };
  if (span.since > span.until) throw new UsageError({ what: '--since is later than --until', unchanged: 'nothing was sent' });
  const keyFile = flags.key === undefined ? undefined : await readKeyFile(flags.key);
  const look = { verb: 'changes', span, selection: selectionOf(flags) } as const;
  const id = makeBackupId({ at: span.until, random: 'moment' });
  const { pages, report } = await withTemporal((session) => askWorker(session, { cluster, id, look }, keyFile));
  const events = itemsOf<ObjectEvent>(pages);
  if (flags.output !== 'table') await writeValue({ kind: 'BackupChanges', items: events.map(view), unread: report?.unread }, flags.output);
  else if (events.length === 0) writeStory('no such object has changed');
  else writeData(printable(renderEvents(events)));
  const before = flags.output === 'table' ? findMomentBefore(events) : undefined;
  if (before !== undefined) writeStory(renderNext([wayBack(cluster, before, flags)]));
  conclude('the changes', report);
}

function view({ at, earliest, ...event }: ObjectEvent): object {
  return { at: new Date(at).toISOString(), ...defined({ earliest: earliest && new Date(earliest).toISOString() }), ...event };
}

function renderEvents(events: readonly ObjectEvent[]): string {
  const rows = events.map(({ at, earliest, change, namespace = '', resource, name, fields }) => {
    const time = earliest === undefined ? describeDateTime(at) : `between ${describeDateTime(earliest)} and ${describeDateTime(at)}`;
    return [time, change, namespace, `${resource}/${name}`, listFields(fields)];
  });
  return renderTable({ header: ['TIME', 'CHANGE', 'NAMESPACE', 'OBJECT', 'FIELDS'], rows });
}

/** Without a selection, the export would also undo every other change since then. So it is only shown. */
function wayBack(cluster: string, at: number, { namespace, kind, name, selector, key }: ChangesFlags): string {
  const selection = Object.entries(defined({ namespace, kind: kind?.join(), name, selector }));
  const words = [...selection, ...Object.entries(defined({ key }))].map(([flag, value]) => ` --${flag} ${shellWord(value)}`).join('');
  const source = `${cluster} --at ${shellWord(at % 1000 === 0 ? describeDateTime(at) : new Date(at).toISOString())}${words}`;
  return selection.length === 0
    ? `slipway backup diff ${source}   (compares with the moment before the last deletions)`
    : `slipway backup export ${source} | kubectl apply -f -   (brings back what was there before the last deletions)`;
}
