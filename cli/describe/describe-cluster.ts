import { defined } from '../../api/defined.ts';
import { addonConditions, addonsOf } from '../../domain/status/addons.ts';
import { currentOperation } from '../../domain/state/cluster-state.ts';
import { isOpen } from '../../domain/state/operation.ts';
import { operationsToTell } from '../../domain/state/operations-of.ts';
import { clusterConditions } from '../../domain/status/cluster-conditions.ts';
import { nextForLost } from '../../domain/status/lost-next.ts';
import { windowConditions, windowStatus } from '../../domain/status/window-status.ts';
import { observeBackups } from '../backup/observe-backups.ts';
import { renderOperationTree } from '../follow/operation-tree.ts';
import { fetchProgress, focusProgress, type Progress } from '../../client/follow/progress.ts';
import { screenWidth, writeValue, type OutputFormat } from '../output.ts';
import { formatAge } from '../render/age.ts';
import { renderDescription } from '../render/describe.ts';
import { renderNext } from '../render/next.ts';
import { describeNotices } from '../render/notices.ts';
import { printableLine } from '../../domain/printable.ts';
import { paintLines } from '../render/text.ts';
import { renderWaits } from '../render/waits.ts';
import { colorsFor, writeData, type Colors } from '../terminal.ts';
import { viewDescription } from '../views/description-view.ts';
import { observeCarriers } from './observe-carriers.ts';
import { observeClouds } from './observe-clouds.ts';
import { judgeApart } from '../../domain/status/control-planes-apart.ts';
import { observeCluster } from '../../client/read/observe-cluster.ts';
import { allWaits } from './waiting-next.ts';
import { withTemporal } from '../with-temporal.ts';
import { observeSoftware } from '../get/list-software.ts';
import { viewCluster } from '../../domain/status/cluster-view.ts';
import { versionsOf } from '../render/listings.ts';
import { renderFields } from '../render/table.ts';
import { wrap } from '../render/wrap.ts';
import { observeCrashes } from './observe-crashes.ts';

/** Prints a cluster with its current observed state and running operations. */
export async function describeCluster(asked: {
  readonly name: string;
  readonly output: OutputFormat;
  /** Which conditions to show: "none", "all" or those of one object as KIND/NAME. */
  readonly showConditions: string;
  readonly grouping: boolean;
}): Promise<void> {
  const { name, output, showConditions, grouping } = asked;
  const [seen, [observation, crashes], backups, carriers, software, clouds] = await withTemporal(async (session) => {
    const fetched = await fetchProgress(session, name);
    const { state } = fetched;
    return [
      fetched,
      ...(await Promise.all([
        observeCluster(session, state, { addons: addonsOf(state), components: true }).then(
          async (observed) => [observed, await observeCrashes(session, state, observed)] as const,
        ),
        observeBackups(session, state.identity),
        observeCarriers(session, state),
        observeSoftware(session, state),
        observeClouds(session, state),
      ])),
    ] as const;
  });
  const progress = { ...seen, infrastructure: observation.machines, apiAnswers: observation.apiServer.known, backups };
  const all = clusterConditions(progress.state, observation);
  const conditions = {
    ...all,
    conditions: [...all.conditions, ...windowConditions(progress.state, progress.at), ...carriers, ...clouds.conditions, ...software],
    controlPlane: { ...all.controlPlane, conditions: [...all.controlPlane.conditions, ...judgeApart(progress.state, clouds.places)] },
  };
  const addons = addonConditions(progress.state, observation);
  if (output === 'json' || output === 'yaml') {
    const view = viewDescription(progress.state, conditions, {
      backups,
      addons,
      places: clouds.places,
      waits: allWaits(progress),
      ...defined({ window: windowStatus(progress.state, progress.at) }),
    });
    return writeValue({ ...view, crashes }, output);
  }
  const colors = colorsFor(process.stdout);
  const [now, width, cluster] = [Date.now(), output === 'wide' ? Infinity : screenWidth(), viewCluster(progress.state)];
  const endpoint = cluster.endpoint === null ? undefined : `https://${cluster.endpoint.host}:${cluster.endpoint.port}`;
  writeData(paintLines(renderDescription({ name, conditions, addons, backups, show: showConditions, grouping, now, width }), colors));
  writeData(`\n${renderFields({ Version: versionsOf(cluster, now), Endpoint: endpoint })}`);
  for (const { machine, pod, lastLines } of crashes) {
    const lines = lastLines.map((text) => ({ lead: '    ', text }));
    writeData(`\n${colors.red('Crashed')}: ${pod} on ${machine}. Its last lines:\n${paintLines(wrap(lines, width), colors)}`);
  }
  return writeData(describeOperations(progress, colors, width));
}

/**
 * Returns the text about a cluster's operations and webhook notices. Reasons for waiting and suggested commands come last, because users
 * read the end of the output first.
 */
function describeOperations(progress: Progress, colors: Colors, width: number): string {
  const { state, at } = progress;
  const lines = operationsToTell(state).flatMap(({ id }) => describeOperation(focusProgress(progress, id), colors, width));
  const waits = allWaits(progress);
  const told = waits.flatMap(({ next }) => next);
  const next = nextForLost(progress, progress.at).flatMap(({ command }) => (told.includes(command) ? [] : [command]));
  return [
    ...lines,
    ...describeNotices(state.notices ?? [], at),
    ...(waits.length > 0 ? ['', renderWaits(waits, { now: at, colors, width })] : []),
    ...(next.length > 0 ? ['', renderNext(next)] : []),
  ].join('\n');
}

function describeOperation(progress: Progress, colors: Colors, width: number): readonly string[] {
  const { state, at } = progress;
  const operation = currentOperation(state, progress.operation);
  if (operation === undefined) return [];
  const by = `by ${operation.actor}${operation.reason === undefined ? '' : ` (${operation.reason})`}`;
  const lines = ['', `Operation ${operation.id}: ${operation.phase}, started ${formatAge(at - operation.startedAt)} ago ${by}`];
  const { outsideWindow } = operation;
  if (outsideWindow !== undefined) {
    lines.push(printableLine(`  ${outsideWindow.actor} let it run outside of maintenance windows: ${outsideWindow.reason}`, 300));
  }
  if (isOpen(operation)) lines.push('', paintLines(renderOperationTree(progress), colors));
  if (operation.evidence !== undefined) {
    const { at: where, error, attempts, message } = operation.evidence;
    lines.push('', `${colors.red('Stopped')} at ${where}: ${error}${attempts === 1 ? '' : ` after ${attempts} attempts`}`);
    lines.push(paintLines(wrap([{ lead: '    ', text: message.trimEnd() }], width), colors));
  }
  return lines;
}
