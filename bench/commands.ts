/**
 * Compares how long commands take with many simulated clusters and with one, in the same run.
 *
 *   npm run bench:commands -- [--clusters 500] [--parallel 20] [--tries 5] [--port 19390]
 */
import { createClusters } from './create-clusters.ts';
import { startFleetInstallation } from './fleet-installation.ts';
import { readProcessCost } from './process-cost.ts';
import { print, printTable, readFlags } from './run-bench.ts';
import { median } from './statistics.ts';

const { clusters, parallel, tries, port } = readFlags({ clusters: 500, parallel: 20, tries: 5, port: 19_390 });

await using fleet = await startFleetInstallation({ port, speed: '100' });
const [first = '', ...others] = Array.from({ length: clusters }, (_, index) => `fleet-${index + 1}`);
await createClusters(fleet.client, { names: [first], parallel });
const [machine = ''] = (await fleet.slipway('get', 'machines', '-o', 'name')).output.split('\n');
const commands: readonly (readonly string[])[] = [
  // `slipway --version` measures the CLI's start-up time, which every command includes.
  ['--version'],
  ['get', 'clusters'],
  ['get', 'machines'],
  ['get', 'operations'],
  ['describe', machine],
  ['scale', `md/${first}-md-0`, '--replicas', '3', '--yes'],
];
const alone = await measure();
const startedAt = performance.now();
await createClusters(fleet.client, { names: others, parallel });
const peaks = await Promise.all(
  Object.entries(fleet.processes).map(async ([name, pid]) => `${name} ${(await readProcessCost(pid)).peakMiB.toFixed(0)} MiB`),
);
print(`${others.length} clusters in ${((performance.now() - startedAt) / 1000).toFixed(0)} s, at most: ${peaks.join(', ')}`);
const among = await measure();
const rows = commands.map((command, index) => {
  const [one = 0, many = 0] = [alone[index], among[index]];
  return [command.join(' '), one.toFixed(2), many.toFixed(2), (many / one).toFixed(2)];
});
printTable(['COMMAND', 'SECONDS WITH 1 CLUSTER', `WITH ${clusters}`, 'RATIO'], rows);

/**
 * Returns the median duration of each CLI command in seconds. The runs are interleaved, so that other load on the machine affects all
 * commands equally.
 */
async function measure(): Promise<readonly number[]> {
  const seconds = commands.map((): number[] => []);
  for (let round = 0; round < tries; round += 1) {
    for (const [index, command] of commands.entries()) {
      seconds[index]?.push((await fleet.slipway(...command)).seconds);
    }
  }
  return seconds.map(median);
}
