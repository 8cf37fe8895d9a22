import { runWorkflow } from '../../client/temporal/run-workflow.ts';
import { printableLine } from '../../domain/printable.ts';
import { isoTimeOrNull } from '../../domain/status/cluster-view.ts';
import { writeValue, type OutputFormat } from '../output.ts';
import { formatTime } from '../render/age.ts';
import { durationOf, outcomeOf } from '../render/history.ts';
import { renderColumns } from '../render/table.ts';
import { colorsFor, writeData, writeStory } from '../terminal.ts';
import { viewItem } from '../views/history-view.ts';
import { withTemporal } from '../with-temporal.ts';
import { assembleCommands } from './assemble-history.ts';

/** Prints the commands and outages of all clusters, deleted ones too, by their start. */
export async function showAllHistories(asked: { readonly since: number; readonly limit: number }, output: OutputFormat): Promise<void> {
  const { clusters, hasEarlier } = await withTemporal((session) =>
    runWorkflow(session, { type: 'listHistories', idPrefix: 'clusters/history', input: asked, unchanged: 'nothing was changed' }),
  );
  const items = clusters
    .flatMap(({ entries, open, ...cluster }) => assembleCommands(entries, open).map((item) => ({ ...item, cluster })))
    .toSorted((a, b) => a.startedAt - b.startedAt);
  if (output === 'json' || output === 'yaml') {
    const views = items.map(({ cluster: { name, uid, deletedAt }, ...item }) => ({
      cluster: name,
      uid,
      clusterDeletedAt: isoTimeOrNull(deletedAt),
      ...viewItem(item),
    }));
    return writeValue({ kind: 'HistoryList', hasEarlier, items: views }, output);
  }
  if (items.length === 0) return writeStory(asked.since === 0 ? 'no cluster has been created yet' : 'nothing has happened since then');
  const [now, colors] = [Date.now(), colorsFor(process.stdout)];
  writeData(
    renderColumns(items, {
      STARTED: ({ startedAt }) => formatTime(startedAt),
      DURATION: (item) => durationOf(item, now),
      CLUSTER: ({ cluster }) => (cluster.deletedAt === undefined ? cluster.name : `${cluster.name} (gone)`),
      ACTION: ({ action }) => action,
      ACTOR: ({ actor = '-' }) => printableLine(actor, 40),
      OUTCOME: (item) => outcomeOf(item, colors),
      ...(output === 'wide' && { OPERATION: ({ operation }) => operation }),
      REASON: ({ reason, changes = [] }) => printableLine(reason || changes.join('; ') || '-', output === 'wide' ? 500 : 60),
    }),
  );
  if (hasEarlier) writeStory(`earlier entries are not shown: --limit ${2 * asked.limit}`);
}
