import { join } from 'node:path';
import { newestRelease, releaseBefore } from '../api/kubernetes-releases.mjs';
import { applyGenerated, deleteAtEnd, readState } from './by-slipway.ts';
import { startInstallation, thisCheckout, type Installation } from './installation.ts';
import { describeRun, printTable, readFlags, removeOnSignals, say, writeResults } from './run-bench.ts';
import { runCommand } from './run-command.ts';
import { formatSeconds, median } from './statistics.ts';

/**
 * Compares this checkout with another one, in which `npm ci` has run. They take turns, with this checkout's Machine images.
 *
 *   npm run bench:against -- --checkout ../last-release --rounds 3 --port 19360 --ui-port 19361
 */
const flags = readFlags({ checkout: '', rounds: 3, port: 19_360, 'ui-port': 19_361 });
if (flags.checkout === '') throw new RangeError('--checkout takes the folder of the checkout to compare with');

/** Seconds for each row of the results, such as "create 3 + 3". */
type Timings = Readonly<Record<string, number>>;
const name = 'bench-against';

async function create(checkout: string): Promise<Timings> {
  await using installation = await startInstallation(flags, checkout);
  await using _cluster = deleteAtEnd(installation, name);
  return { 'create 3 + 3': await applyGenerated(installation, name, { controlPlanes: 3, workers: 3 }) };
}

async function scaleAndUpgrade(checkout: string): Promise<Timings> {
  await using installation = await startInstallation(flags, checkout);
  await using _cluster = deleteAtEnd(installation, name);
  const grown = { controlPlanes: 3, workers: 2 };
  return {
    'create 1 + 1': await applyGenerated(installation, name, { controlPlanes: 1, workers: 1 }, releaseBefore),
    'scale to 3 + 2': await applyGenerated(installation, name, grown, releaseBefore),
    'upgrade 3 + 2': (await applyGenerated(installation, name, grown, newestRelease)) - (await readRehearsalSeconds(installation)),
  };
}

async function readRehearsalSeconds({ client }: Installation): Promise<number> {
  const { steps } = await readState(client, name);
  const rehearsal = steps.flatMap(({ phases }) => phases).find((phase) => phase.name === 'rehearsal');
  const seconds = rehearsal?.endedAt === undefined ? 0 : (rehearsal.endedAt - rehearsal.startedAt) / 1000;
  say(`not counted: a rehearsal of ${formatSeconds(seconds)}`);
  return seconds;
}

/** Runs the checkout's own bench/fleet.ts, because it bypasses the CLI, and the workflows' inputs differ between releases. */
async function createSimulated(checkout: string): Promise<Timings> {
  const { seconds, output } = await runCommand(process.execPath, [join(checkout, 'bench/fleet.ts'), '--clusters', '200']);
  say(output.trimEnd());
  return { 'create 200 simulated clusters': seconds };
}

removeOnSignals();
const against = (await runCommand('git', ['-C', flags.checkout, 'rev-parse', '--short', 'HEAD'])).output.trim();
const checkouts = { theirs: flags.checkout, ours: thisCheckout };
const sides = ['theirs', 'ours'] as const;
const seconds: Record<string, { readonly theirs: number[]; readonly ours: number[] }> = {};
for (let round = 1; round <= flags.rounds; round += 1) {
  for (const measure of [create, scaleAndUpgrade, createSimulated]) {
    for (const side of round % 2 === 1 ? sides : sides.toReversed()) {
      for (const [work, took] of Object.entries(await measure(checkouts[side]))) {
        (seconds[work] ??= { theirs: [], ours: [] })[side].push(took);
        say(`round ${round}, ${side}, ${work}: ${formatSeconds(took)}`);
      }
    }
  }
}

const rows = Object.entries(seconds).map(([work, each]) => {
  const [theirs, ours] = [median(each.theirs), median(each.ours)];
  return [work, formatSeconds(theirs), formatSeconds(ours), (ours / theirs).toFixed(2)];
});
printTable(['MEDIANS', against, 'THIS CHECKOUT', 'RATIO'], rows);
await writeResults({ ...(await describeRun()), against, seconds }, 'against');
