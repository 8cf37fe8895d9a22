import { askInventory } from '../../client/hosts/ask-inventory.ts';
import { parseHost } from '../arguments/resources.ts';
import { writeValue, type OutputFormat } from '../output.ts';
import { renderHost, renderHosts, renderPoolMachines } from '../render/hosts.ts';
import { renderNext } from '../render/next.ts';
import { colorsFor, writeData, writeStory } from '../terminal.ts';
import { viewHost } from '../views/host-view.ts';
import { viewPool } from '../views/pool-view.ts';
import { withTemporal } from '../with-temporal.ts';
import { stateOfHost } from '../../domain/hosts/host-state.ts';
import { printableLine } from '../../domain/printable.ts';

export async function listHosts(output: OutputFormat): Promise<void> {
  const [entries, states] = await withTemporal((session) =>
    Promise.all([askInventory(session, 'listHosts', {}), askInventory(session, 'listPools', {})]),
  );
  const pools = states.map((pool) => viewPool(pool, entries));
  if (output === 'json' || output === 'yaml') {
    return writeValue({ kind: 'HostList', items: entries.map(viewHost), ...(pools.length > 0 && { pools }) }, output);
  }
  if (output === 'name') return entries.forEach(({ host }) => writeData(`host/${host.name}`));
  const options = { wide: output === 'wide', now: Date.now() };
  const others = pools.flatMap(({ machines }) => machines);
  const tables = [
    entries.length > 0 ? renderHosts(entries, options) : [],
    others.length > 0 ? renderPoolMachines(pools, options) : [],
  ].flat();
  if (tables.length > 0) writeData(tables.join('\n\n'));
  else writeStory(`the inventory has no host\n${renderNext(['slipway host add ADDRESS --user USER --key-file FILE'])}`);
  for (const { state, reason = '' } of entries.map(stateOfHost)) if (state === 'has data') writeStory(printableLine(reason));
  for (const problem of pools.flatMap(({ problems }) => problems)) writeStory(problem);
  if (others.some(({ state }) => state === 'unknown')) {
    writeStory(
      `the machines in state "unknown" belong to no cluster, but your provider still charges for them\n${renderNext(['slipway host remove NAME --allow-data-loss'])}`,
    );
  }
}

export async function describeHost(argument: string, output: OutputFormat): Promise<void> {
  const names = [parseHost(argument)];
  for (const entry of await withTemporal((session) => askInventory(session, 'listHosts', { names }))) {
    if (output === 'json' || output === 'yaml') await writeValue(viewHost(entry), output);
    else writeData(renderHost(entry, colorsFor(process.stdout), Date.now()));
  }
}
