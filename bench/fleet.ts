/**
 * Creates many simulated clusters of four Machines with the real workflows, keys and certificates. Measures the CPU and memory use of all
 * processes; with --idle, also while the finished clusters are idle.
 *
 *   npm run bench:fleet -- --clusters 20 [--parallel 20] [--speed 100] [--idle MINUTES] [--port 19370]
 */
import { setTimeout as delay } from 'node:timers/promises';
import { countHistories, largestHistory } from './count-histories.ts';
import { createClusters } from './create-clusters.ts';
import { startFleetInstallation, type FleetInstallation } from './fleet-installation.ts';
import { readProcessCost, type ProcessCost } from './process-cost.ts';
import { print, readFlags } from './run-bench.ts';

const options = readFlags({ clusters: 20, parallel: 20, speed: '100', idle: 0, port: 19_370 });

const restMs = 60_000;
await using fleet = await startFleetInstallation(options);
const before = await readCosts(fleet);
const startedAt = performance.now();
await createClusters(fleet.client, {
  names: Array.from({ length: options.clusters }, (_, index) => `fleet-${index + 1}`),
  parallel: options.parallel,
});
const seconds = (performance.now() - startedAt) / 1000;
const after = await readCosts(fleet);
print(
  `${options.clusters} clusters of 1 + 3, ${options.parallel} at a time: ${seconds.toFixed(1)} s, ${(options.clusters / seconds).toFixed(2)} a second`,
);
report(before, after, options.clusters);
print(`largest history: ${await largestHistory(fleet.client)} events`);
const { workflows, events, workflowTasks, activities, signals, bytes } = await countHistories(fleet.client, 'fleet-1');
print(
  `fleet-1: ${workflows} workflows, ${events} events, ${workflowTasks} workflow tasks, ${activities} activities, ${signals} signals, ${(bytes / 1024).toFixed(0)} KiB`,
);
if (options.idle > 0) {
  // Waits before measuring the idle cost, so that it excludes the benchmark's own queries and the cleanup after cluster creation.
  await delay(restMs);
  const rested = await readCosts(fleet);
  await delay(options.idle * 60_000);
  const watched = await readCosts(fleet);
  print(`${options.idle} idle minutes:`);
  report(rested, watched, 1);
  const cores = (['worker', 'temporal'] as const).reduce((sum, name) => sum + spentBy(name, rested, watched), 0) / (options.idle * 60);
  print(
    `watching them takes ${cores.toFixed(3)} of a core: the worker and Temporal's server. The simulator stands for machines and API servers, the client is this bench`,
  );
}

type Costs = Readonly<Record<string, ProcessCost>>;

async function readCosts({ processes }: FleetInstallation): Promise<Costs> {
  return Object.fromEntries(
    await Promise.all(Object.entries(processes).map(async ([name, pid]) => [name, await readProcessCost(pid)] as const)),
  );
}

function spentBy(name: string, from: Costs, to: Costs): number {
  return (to[name]?.cpuSeconds ?? 0) - (from[name]?.cpuSeconds ?? 0);
}

function report(from: Costs, to: Costs, clusters: number): void {
  let total = 0;
  for (const [name, cost] of Object.entries(to)) {
    const spent = spentBy(name, from, to);
    total += spent;
    print(
      `  ${name.padEnd(10)} ${spent.toFixed(1).padStart(7)} CPU s  ${(spent / clusters).toFixed(3)} each  peak ${cost.peakMiB.toFixed(0)} MiB`,
    );
  }
  print(`  all        ${total.toFixed(1).padStart(7)} CPU s  ${(total / clusters).toFixed(3)} each`);
}
