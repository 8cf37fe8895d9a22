import type { Command } from 'commander';
import { defined } from '../../api/defined.ts';
import { NotFoundError } from '../../client/errors.ts';
import { slipwayVersion } from '../../client/version.ts';
import { parseNameOrResource } from '../arguments/resources.ts';
import { countArgument, refuseFlags } from '../flags.ts';
import { fetchHistory } from '../history/fetch-history.ts';
import type { ClusterHistory } from '../history/history.ts';
import { refuseOverwrite, writePrivateFile } from '../kubeconfig/private-file.ts';
import { outputOption, writeValue, type OutputFormat } from '../output.ts';
import { formatTime } from '../render/age.ts';
import { renderHistory, renderWarnings } from '../render/history.ts';
import { renderTimelinePage } from '../render/timeline-page.ts';
import { renderWaits } from '../render/waits.ts';
import { colorsFor, writeData, writeStory, writeDocument } from '../terminal.ts';
import { viewHistory } from '../views/history-view.ts';
import { withTemporal } from '../with-temporal.ts';

type HistoryFlags = {
  readonly uid?: string;
  readonly operation?: string;
  readonly limit: number;
  readonly since?: string;
  readonly timeline?: string | true;
  readonly output: OutputFormat;
};

export function register(command: Command): void {
  command
    .description(
      "Shows a cluster's history: every accepted command, step and outage, with start, duration, attempts, user and result.\n" +
        "Reads the store's journal, so it works for deleted clusters too.\n" +
        'Without a name, shows the commands and outages of all clusters.',
    )
    .argument('[cluster...]', 'cluster NAME, cluster/NAME or NAME; or fleet NAME')
    .option('--uid <uid>', 'choose among clusters that had the same name (default: the newest)')
    .option('--operation <id>', 'show only this operation, such as demo-create-1')
    .option('--since <time>', 'show only what has gone on since then: "24h", "yesterday", "2027-01-09 12:00"')
    .option('--limit <count>', 'number of journal entries to show, counted from the newest', countArgument(1), 500)
    .option('--timeline [file]', 'write an HTML timeline of the operations ("-": to standard output; default: NAME-timeline.html)')
    .addOption(outputOption(['table', 'wide', 'json', 'yaml']))
    .action(async (args: readonly string[], flags: HistoryFlags) => {
      const since =
        flags.since === undefined ? 0 : await (await import('../backup/moment-argument.ts')).requireBound('--since', flags.since);
      if (args.length === 0) {
        refuseFlags(flags, ['uid', 'operation', 'timeline'], "needs a cluster's name");
        return (await import('../history/all-histories.ts')).showAllHistories({ since, limit: flags.limit }, flags.output);
      }
      const { kind, name } = parseNameOrResource(args, ['cluster', 'fleet']);
      if (kind === 'fleet') {
        refuseFlags(flags, ['uid', 'operation', 'timeline', 'since'], 'applies only to clusters');
        return (await import('../fleet/steer-fleet.ts')).showFleetHistory(name, flags);
      }
      const { uid, operation, limit } = flags;
      const history = await withTemporal((session) => fetchHistory(session, { name, limit, ...defined({ uid, operation }) }));
      if (operation !== undefined && history.items.length === 0) throw noSuchOperation(name, operation);
      const items = history.items.filter(({ startedAt, endedAt = startedAt, outcome }) => endedAt >= since || outcome === 'running');
      const shown = { ...history, items, earlier: items.length < history.items.length ? 0 : history.earlier };
      await print(shown, flags);
      tellOfOthers(shown, flags);
    });
}

function noSuchOperation(name: string, operation: string): NotFoundError {
  return new NotFoundError({ what: `cluster ${name} has had no operation "${operation}"`, next: [`slipway history cluster ${name}`] });
}

async function print(history: ClusterHistory, { timeline, output }: HistoryFlags): Promise<void> {
  if (timeline !== undefined) {
    const page = renderTimelinePage(history, { version: slipwayVersion() });
    if (timeline === '-') return writeDocument(page);
    const file = timeline === true ? `${history.name}-timeline.html` : timeline;
    refuseOverwrite(file, (text) => text.startsWith('<!doctype html>') && text.includes(`<title>${history.name}: timeline</title>`));
    writePrivateFile(file, page);
    return writeStory(`wrote ${file}: open it in a browser`);
  }
  if (output === 'json' || output === 'yaml') return writeValue(viewHistory(history), output);
  const colors = colorsFor(process.stdout);
  writeData(renderHistory(history, { wide: output === 'wide', colors }));
  const warnings = renderWarnings(history, colors);
  if (warnings.length > 0) writeData(['', ...warnings].join('\n'));
  const { waits = [], at } = history;
  if (waits.length > 0) writeData(`\n${renderWaits(waits, { now: at, colors })}`);
}

/** Tells the user which flags show omitted history: older entries, and other clusters that had the same name. */
function tellOfOthers({ name, uid, clusters, earlier }: ClusterHistory, flags: HistoryFlags): void {
  if (earlier > 0) writeStory(`${earlier} earlier entries are not shown: --limit ${flags.limit + earlier}`);
  const others = clusters.filter((cluster) => cluster.uid !== uid);
  if (flags.uid !== undefined || others.length === 0) return;
  writeStory(`${others.length === 1 ? 'One other cluster' : `${others.length} other clusters`} had the name ${name}:`);
  for (const { uid: other, createdAt, deletedAt, isReleased } of others) {
    const times = [
      createdAt === undefined ? '' : `created ${formatTime(createdAt)}`,
      deletedAt === undefined ? '' : `${isReleased === true ? 'released' : 'deleted'} ${formatTime(deletedAt)}`,
    ];
    writeStory(`  --uid ${other}   ${times.filter((part) => part !== '').join(', ')}`);
  }
}
