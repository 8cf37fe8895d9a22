import { machineReference } from '../machine/machine-reference.ts';
import {
  type RunningSoftware,
  type Versions,
  PROGRAMS,
  behindConditions,
  describeOrigins,
  wantedSoftware,
} from '../../domain/version/running-software.ts';
import type { ViewFormat } from './list-views.ts';
import { withTemporal } from '../with-temporal.ts';
import { listClusterNames, fetchCluster } from '../../client/temporal/clusters.ts';
import { writeValue } from '../output.ts';
import { writeData, writeStory } from '../terminal.ts';
import { renderTable } from '../render/table.ts';
import { printableLine } from '../../domain/printable.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { condition, type Condition } from '../../domain/state/conditions.ts';
import { CliError, onlyFor } from '../../client/errors.ts';
import type { Machine } from '../../domain/state/machine.ts';
import { abilitiesOf } from '../../api/provider-abilities.ts';
import { runWorkflow } from '../../client/temporal/run-workflow.ts';

/** Number of Machines that one request reads at the same time. */
const perRequest = 50;
const clustersAtOnce = 8;

const split = <Item>(items: readonly Item[], size: number) => Map.groupBy(items, (_, index) => Math.floor(index / size)).values();

/** The keys appear in JSON output, so they must not change. */
type SoftwareView = RunningSoftware & {
  readonly kind: 'Software';
  readonly cluster: string;
  readonly machine: string;
  readonly wanted: Versions;
};

/** Prints what runs on each Machine beside what is wanted. */
export async function listSoftware(clusters: readonly string[], { output, headers }: ViewFormat): Promise<void> {
  const items = await withTemporal(async (session) => {
    const fetchStates = (names: readonly string[]) =>
      clusters.length > 0
        ? Promise.all(names.map((name) => fetchCluster(session, name)))
        : runWorkflow(session, { type: 'readStates', idPrefix: 'clusters/states', input: { names } });
    const views = [];
    for (const batch of split(clusters.length > 0 ? clusters : await listClusterNames(session), clustersAtOnce)) {
      views.push(...(await Promise.all((await fetchStates(batch)).map((state) => readSoftware(session, state, state.machines)))));
    }
    return views.flat();
  });
  if (output === 'json' || output === 'yaml') return writeValue({ kind: 'List', items }, output);
  if (output === 'name') return items.forEach(({ machine }) => writeData(`machine/${machine}`));
  if (items.length === 0) return writeStory('no machines found');
  const rows = items.map(({ cluster, machine, running, wanted, origins }) => [
    cluster,
    machine,
    ...PROGRAMS.map((name) => {
      const [has, wants] = [running[name], wanted[name]];
      return has === undefined || has === (wants ?? has) ? (has ?? '-') : `${has} (wanted ${wants})`;
    }),
    origins === undefined ? '-' : describeOrigins(origins),
  ]);
  const header = ['cluster', 'machine', ...PROGRAMS, 'from'].map((name) => name.replace('cniPlugins', 'cni').toUpperCase());
  writeData(
    renderTable({ header, rows })
      .trimEnd()
      .split('\n')
      .slice(headers ? 0 : 1)
      .join('\n'),
  );
  for (const [reason, same] of Map.groupBy(items, ({ unknown }) => unknown)) {
    const others = same.length > 1 ? `, like ${same.length - 1} more` : '';
    if (reason !== undefined) writeStory(printableLine(`${same[0]?.machine} is unknown${others}: ${reason}`));
  }
}

/** Returns a condition if a cluster's hosts lack what this Slipway brings. It reads only the oldest Machine of each owner. */
export async function observeSoftware(session: TemporalSession, state: ClusterState): Promise<readonly Condition[]> {
  const running = state.machines.filter(({ ssh, phase }) => ssh !== undefined && phase === 'Running');
  const oldest = new Map(running.toSorted((a, b) => b.createdAt - a.createdAt).map((machine) => [machine.owner, machine]));
  return readSoftware(session, state, [...oldest.values()]).then(
    (views) => behindConditions(views.map((view) => view.running)),
    onlyFor(CliError, ({ message }) => [condition('SoftwareCurrent', 'Unknown', { reason: 'NotObserved', message })]),
  );
}

async function readSoftware(session: TemporalSession, state: ClusterState, machines: readonly Machine[]): Promise<readonly SoftwareView[]> {
  const { identity, allocation, desired } = state;
  if (allocation === undefined) return [];
  const isSimulated = !abilitiesOf(desired.controlPlane.infrastructure).hasShell;
  const asked = isSimulated ? [] : machines.filter(({ phase }) => phase !== 'Pending').map(({ name }) => machineReference(state, name));
  const found: Record<string, RunningSoftware> = {};
  for (const batch of split(asked, perRequest)) {
    const input = { cluster: { identity, allocation }, machines: batch };
    const idPrefix = `cluster/${identity.name}/software`;
    Object.assign(found, await runWorkflow(session, { type: 'readSoftware', input, idPrefix, unchanged: 'nothing was changed' }));
  }
  return machines.map((machine) => ({
    kind: 'Software',
    cluster: identity.name,
    machine: machine.name,
    ...(found[machine.name] ?? { running: {}, unknown: isSimulated ? 'it is simulated' : 'it has not been created yet' }),
    wanted: wantedSoftware(desired, machine),
  }));
}
