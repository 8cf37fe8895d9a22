/**
 * Compares one apply of a fleet with one apply for each of its clusters, in two installations one after the other. Each creates the
 * clusters and then adds a worker to each. Also measures the apply of the unchanged fleet, and the longest history.
 *
 *   npm run bench:waves -- [--clusters 200] [--parallel 10] [--port 19380]
 */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { largestHistory } from './count-histories.ts';
import { inLanes } from './create-clusters.ts';
import { startFleetInstallation, type FleetInstallation } from './fleet-installation.ts';
import { readProcessCost } from './process-cost.ts';
import { print, readFlags } from './run-bench.ts';
import { simulatedManifest } from './simulated-manifest.ts';

const { clusters, parallel, port } = readFlags({ clusters: 200, parallel: 10, port: 19_380 });
const names = Array.from({ length: clusters }, (_, index) => `c${index + 1}`);
const folder = await mkdtemp(join(tmpdir(), 'slipway-waves-'));
const fileOf = (name: string): string => join(folder, `${name}.yaml`);

type Cost = { readonly seconds: number; readonly cpu: number; readonly ofCommands: number };

try {
  const spec = { waves: [{ name: 'all', maxConcurrency: parallel }] };
  await writeFile(
    fileOf('fleet'),
    JSON.stringify({ apiVersion: 'slipway.dev/v1alpha1', kind: 'Fleet', metadata: { name: 'bench' }, spec }),
  );
  const together = await measureFleet();
  await using installation = await startFleetInstallation({ port, speed: '100' });
  const alone = await measureChanges(installation, () =>
    inLanes(names, parallel, (name) => installation.slipway('apply', '-y', '-f', fileOf(name))),
  );
  print(`${clusters} single applies, twice: ${describe(alone)}`);
  const ratio = (of: (cost: Cost) => number): string => (of(together) / of(alone)).toFixed(2);
  print(
    `fleet / single: ${ratio(({ seconds }) => seconds)} of the time, ${ratio(({ cpu }) => cpu)} of the CPU, ` +
      `${ratio(({ cpu, ofCommands }) => cpu - ofCommands)} without the commands`,
  );
} finally {
  await rm(folder, { recursive: true });
}

async function measureFleet(): Promise<Cost> {
  await using installation = await startFleetInstallation({ port, speed: '100' });
  const apply = () => installation.slipway('apply', '-y', '-f', folder);
  const cost = await measureChanges(installation, apply);
  print(`a fleet of ${clusters}, twice: ${describe(cost)}`);
  print(`unchanged: ${describe(await measure(installation, apply))}`);
  print(`largest history: ${await largestHistory(installation.client)} events`);
  return cost;
}

function measureChanges(installation: FleetInstallation, apply: () => Promise<unknown>): Promise<Cost> {
  return measure(installation, async () => {
    for (const workers of [1, 2]) {
      await Promise.all(names.map((name) => writeFile(fileOf(name), simulatedManifest(name, { controlPlanes: 1, workers }))));
      await apply();
    }
  });
}

/** The commands are children of this process, so their CPU time counts as its own. */
async function measure({ processes }: FleetInstallation, work: () => Promise<unknown>): Promise<Cost> {
  const read = async () => {
    const costs = await Promise.all(Object.values(processes).map(readProcessCost));
    const cpu = costs.reduce((sum, { cpuSeconds }) => sum + cpuSeconds, 0);
    return { seconds: performance.now() / 1000, cpu, ofCommands: (await readProcessCost(processes.client)).cpuSeconds };
  };
  const before = await read();
  await work();
  const after = await read();
  return { seconds: after.seconds - before.seconds, cpu: after.cpu - before.cpu, ofCommands: after.ofCommands - before.ofCommands };
}

function describe({ seconds, cpu, ofCommands }: Cost): string {
  return `${seconds.toFixed(1)} s, ${cpu.toFixed(1)} CPU s (commands: ${ofCommands.toFixed(1)})`;
}
