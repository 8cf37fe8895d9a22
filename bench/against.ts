import { join } from 'node:path';
import { newestRelease, releaseBefore } from '../api/kubernetes-releases.mjs';
import { nodeImage } from '../api/versions.mjs';
import { applyGenerated, deleteAtEnd, readState } from './by-slipway.ts';
import { startInstallation, thisCheckout, type Installation } from './installation.ts';
import { describeRun, printTable, readFlags, removeOnSignals, say, writeResults } from './run-bench.ts';
import { runCommand } from './run-command.ts';
import { formatSeconds, median } from './statistics.ts';

/**
 * Compares this checkout with another one, in which `npm ci` has run. They take turns, each with its own Machine images.
 * Create no other cluster meanwhile, because the benchmark moves the tags of slipway/node before each turn.
 * `--only` runs some of the measures: create, scale, upgrade, list, simulated, large.
 *
 *   npm run bench:against -- --checkout ../last-release --rounds 3 --port 19360 --ui-port 19361 [--only create,scale]
 */
const flags = readFlags({ checkout: '', only: '', rounds: 3, port: 19_360, 'ui-port': 19_361 });
if (flags.checkout === '') throw new RangeError('--checkout takes the folder of the checkout to compare with');

/** Seconds for each row of the results, such as "create 3 + 3". */
type Timings = Readonly<Record<string, number>>;
const name = 'bench-against';

async function create(checkout: string): Promise<Timings> {
  await using installation = await startInstallation(flags, checkout);
  await using _cluster = deleteAtEnd(installation, name);
  return { 'create 3 + 3': await applyGenerated(installation, name, { controlPlanes: 3, workers: 3 }) };
}

async function list(checkout: string): Promise<Timings> {
  await using installation = await startInstallation(flags, checkout);
  await installation.slipway('apply', '-f', join(checkout, 'examples/in-memory.yaml'), '--yes');
  let total = 0;
  for (let count = 0; count < 30; count += 1) total += (await installation.slipway('get', 'clusters')).seconds;
  return { 'get clusters, 30 times': total };
}

async function scale(checkout: string): Promise<Timings> {
  await using installation = await startInstallation(flags, checkout);
  await using _cluster = deleteAtEnd(installation, name);
  return {
    'create 1 + 1': await applyGenerated(installation, name, { controlPlanes: 1, workers: 1 }),
    'scale to 3 + 2': await applyGenerated(installation, name, { controlPlanes: 3, workers: 2 }),
  };
}

async function upgrade(checkout: string): Promise<Timings> {
  await using installation = await startInstallation(flags, checkout);
  await using _cluster = deleteAtEnd(installation, name);
  const size = { controlPlanes: 3, workers: 2 };
  await applyGenerated(installation, name, size, releaseBefore);
  return { 'upgrade 3 + 2': (await applyGenerated(installation, name, size, newestRelease)) - (await readRehearsalSeconds(installation)) };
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

async function createLarge(checkout: string): Promise<Timings> {
  const { seconds, output } = await runCommand(process.execPath, [join(checkout, 'bench/large.ts'), '--workers', '997']);
  say(output.trimEnd());
  return { 'create one simulated cluster of 1000 Machines': seconds };
}

type Side = 'theirs' | 'ours';
const checkouts = { theirs: flags.checkout, ours: thisCheckout };
const allMeasures = new Map(Object.entries({ create, scale, upgrade, list, simulated: createSimulated, large: createLarge }));
const measures = (flags.only === '' ? [...allMeasures.keys()] : flags.only.split(',')).map((word) => {
  const measure = allMeasures.get(word);
  if (measure === undefined) throw new RangeError(`--only takes some of ${[...allMeasures.keys()].join(',')}`);
  return measure;
});
const hasMachines = [create, scale, upgrade].some((measure) => measures.includes(measure));
const releases = [...(measures.includes(upgrade) ? [releaseBefore] : []), ...(hasMachines ? [newestRelease] : [])];
const keptImage = (side: Side, version: string): string => `slipway-bench/${side}:${version}`;

/** Builds a checkout's Machine images, and keeps them under a second name, because both checkouts use the same names. */
async function buildImages(side: Side): Promise<void> {
  for (const version of releases) {
    say(`${side}: setting up the image of ${version}`);
    await runCommand(process.execPath, [join(checkouts[side], 'setup/main.mjs'), '--only', 'image', '--kubernetes-version', version]);
    await runCommand('docker', ['tag', nodeImage(version), keptImage(side, version)]);
  }
}

async function useImages(side: Side): Promise<void> {
  for (const version of releases) await runCommand('docker', ['tag', keptImage(side, version), nodeImage(version)]);
}

const seconds: Record<string, Record<Side, number[]>> = {};

async function takeTurn(side: Side, measure: (checkout: string) => Promise<Timings>): Promise<void> {
  await useImages(side);
  for (const [work, took] of Object.entries(await measure(checkouts[side]))) {
    (seconds[work] ??= { theirs: [], ours: [] })[side].push(took);
    say(`${side}, ${work}: ${formatSeconds(took)}`);
  }
}

removeOnSignals();
const against = (await runCommand('git', ['-C', flags.checkout, 'rev-parse', '--short', 'HEAD'])).output.trim();
const sides = ['theirs', 'ours'] as const;
const orders = Array.from({ length: flags.rounds }, (_, round) => (round % 2 === 0 ? sides : sides.toReversed()));
const turns = orders.flatMap((order) => measures.flatMap((measure) => order.map((side) => ({ side, measure }))));
for (const side of sides) await buildImages(side);
try {
  for (const { side, measure } of turns) await takeTurn(side, measure);
} finally {
  await useImages('ours');
  for (const version of releases) await runCommand('docker', ['rmi', ...sides.map((side) => keptImage(side, version))]);
}

// RATIO is the median of ours / theirs in each round, because a shared host's speed can halve between rounds.
const rows = Object.entries(seconds).map(([work, { theirs, ours }]) => {
  const ratios = ours.map((took, round) => took / (theirs[round] ?? Number.NaN));
  return [work, formatSeconds(median(theirs)), formatSeconds(median(ours)), median(ratios).toFixed(2)];
});
printTable(['MEDIANS', against, 'THIS CHECKOUT', 'RATIO'], rows);
await writeResults({ ...(await describeRun()), against, seconds }, 'against');
