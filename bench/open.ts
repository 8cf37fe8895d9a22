import { watchMemory } from './watch-memory.ts';
import { describeRun, inRounds, print, readFlags, removeOnSignals, writeResults } from './run-bench.ts';
import { median } from './statistics.ts';
import { startBareCluster } from '../test/e2e/harness/bare-cluster.ts';
import { startInstallation } from './installation.ts';

/**
 * Measures the seconds of `slipway backup open`, in turns with etcd's restore and an API server's start by hand. Then measures the worker's
 * memory while it exports all objects, which are ConfigMaps of a kilobyte.
 *
 *   npm run bench:open -- --rounds 3 --objects 100000 --port 19380 --ui-port 19381
 */
const flags = readFlags({ rounds: 3, objects: 100_000, port: 19_380, 'ui-port': 19_381 });

removeOnSignals();
await using installation = await startInstallation(flags);
await using cluster = await startBareCluster();
const { slipway, root } = installation;

async function byHand(): Promise<number> {
  const startedAt = performance.now();
  await using _ = await startBareCluster({ snapshot: cluster.snapshot });
  return (performance.now() - startedAt) / 1000;
}

const sizes = [];
for (const objects of [0, flags.objects]) {
  await cluster.fill('default', objects, (index) => `setting ${index}\n`.repeat(70));
  const backup = await cluster.backUp(root);
  const { result, memory } = await watchMemory(installation, () => slipway('backup', 'export', ...backup));
  const rounds = await inRounds(flags.rounds, async () => {
    const { seconds: opened } = await slipway('backup', 'open', ...backup);
    await slipway('backup', 'close', 'demo');
    return { opened, byHand: await byHand() };
  });
  const ratio = median(rounds.map((round) => round.opened / round.byHand));
  print(`${objects} objects: open, over by hand: ${ratio.toFixed(2)} (aimed at: at most 1.50)`);
  print(`  the worker grows by ${memory.growth.toFixed(0)} MiB in an export (aimed at: below 100)`);
  sizes.push({ objects, rounds, exportSeconds: result.seconds, memory });
}
await writeResults({ ...(await describeRun()), sizes }, 'open');
