/**
 * Times the commands and the typed client's calls with simulated clusters: on one small cluster, on one of 1000 Machines, and among many
 * clusters, deleted clusters and hosts. Each large scene is also timed at a tenth of its size.
 *
 *   npm run bench:commands -- [--only small|large|many] [--workers 997] [--clusters 500] [--pool 3] [--tries 5] [--rollout 1] [--port 19390]
 */
import { setTimeout as delay } from 'node:timers/promises';
import { verbs } from '../cli/verbs.ts';
import { untimed, timedCalls } from './command-table.ts';
import { createClusters } from './create-clusters.ts';
import { addDeletedClusters, addHosts } from './fill-store.ts';
import { print, printTable, readFlags, removeOnSignals, say, writeResults } from './run-bench.ts';
import { openScene, type Scene } from './scene.ts';
import { median } from './statistics.ts';

const flags = readFlags({ only: '', workers: 997, clusters: 500, pool: 3, tries: 5, rollout: 0, port: 19_390 });

type Times = Readonly<Record<string, number>>;

/** Returns the median seconds of each call. The calls take turns, so that other load slows all of them alike. */
async function timeCalls(scene: Scene): Promise<Times> {
  const calls = Object.entries(await timedCalls(scene));
  const seconds = calls.map((): number[] => []);
  for (let round = 0; round < flags.tries; round += 1) {
    for (const [index, [, call]] of calls.entries()) seconds[index]?.push(await call());
  }
  return Object.fromEntries(calls.map(([name], index) => [name, median(seconds[index] ?? [])]));
}

function compare(title: string, tenth: Times, whole: Times): void {
  const rows = Object.entries(whole).map(([name, seconds]) => [
    name,
    (tenth[name] ?? 0).toFixed(3),
    seconds.toFixed(3),
    (seconds / (tenth[name] ?? 0)).toFixed(1),
  ]);
  printTable([title, 'SECONDS AT A TENTH', 'SECONDS', 'RATIO'], rows);
}

const times = async (measure: () => Promise<number>): Promise<readonly number[]> => {
  const all: number[] = [];
  while (all.length < flags.tries) all.push(await measure());
  return all;
};

async function small(scene: Scene) {
  await scene.apply(3);
  const seconds = await timeCalls(scene);
  const rows = Object.entries(seconds).map(([name, each]) => [name, each.toFixed(3), (each / (seconds['node'] ?? 0)).toFixed(1)]);
  printTable(['ONE SMALL CLUSTER', 'SECONDS', 'STARTS OF NODE'], rows);
  const late = { cli: await times(() => scene.lateness('cli')), client: await times(() => scene.lateness('client')) };
  for (const [name, all] of Object.entries(late)) {
    print(`the ${name} sees an operation's end at most ${Math.max(...all).toFixed(2)} s late`);
  }
  return { seconds, late };
}

async function large(scene: Scene) {
  await scene.apply(Math.round(flags.workers / 10));
  const tenth = await timeCalls(scene);
  await scene.apply(flags.workers);
  const whole = await timeCalls(scene);
  compare(`${flags.workers} WORKERS`, tenth, whole);
  const beside = median(
    await times(
      async () =>
        (await Promise.all([scene.plan(), delay(500 * (whole['plan a rollout'] ?? 0)).then(() => scene.time('get', 'clusters'))]))[1],
    ),
  );
  print(`get clusters beside that plan, over its usual time: ${(beside / (whole['get clusters'] ?? 0)).toFixed(1)}`);
  const rollout = flags.rollout === 0 ? undefined : await scene.rollOut();
  if (rollout !== undefined) print(`the rollout took ${rollout.toFixed(0)} s`);
  return { tenth, whole, beside, rollout };
}

async function many(scene: Scene) {
  const emptyUp = await scene.restartWorker();
  await scene.apply(3);
  const names = Array.from({ length: flags.clusters - 1 }, (_, index) => `fleet-${index + 1}`);
  const hundreds: number[] = [];
  const create = async (all: readonly string[]): Promise<void> => {
    for (const part of Map.groupBy(all, (_, index) => Math.floor(index / 100)).values()) {
      const startedAt = performance.now();
      await createClusters(scene.client, { names: part, parallel: 20, workers: flags.pool });
      hundreds.push((performance.now() - startedAt) / 10 / part.length);
      say(`${part.at(-1)}: ${hundreds.at(-1)?.toFixed(0)} s for a hundred`);
    }
  };
  const few = Math.round(flags.clusters / 10);
  await create(names.slice(0, few));
  await addHosts(scene, 2 * few);
  const withoutDeleted = await scene.coresAtRest();
  const deleted = await addDeletedClusters(scene, 10 * few);
  const tenth = await timeCalls(scene);
  await deleted.addMore(10 * (flags.clusters - few));
  const withDeleted = await scene.coresAtRest();
  await create(names.slice(few));
  await addHosts(scene, 2 * flags.clusters);
  const whole = await timeCalls(scene);
  compare(`${flags.clusters} CLUSTERS`, tenth, whole);
  const up = await scene.restartWorker();
  print(
    `the worker at rest: ${withoutDeleted.toFixed(3)} of a core, and ${withDeleted.toFixed(3)} with ${10 * flags.clusters} deleted clusters`,
  );
  print(`up: ${up.toFixed(1)} s, ${(up / emptyUp).toFixed(1)} times that of an empty installation`);
  return { tenth, whole, hundreds, withoutDeleted, withDeleted, emptyUp, up };
}

removeOnSignals();
for (const [name, measure] of Object.entries({ small, large, many })) {
  if (!['', name].includes(flags.only)) continue;
  await using scene = await openScene(flags.port);
  const timed = Object.keys(await timedCalls(scene)).map((call) => call.split(' ')[0]);
  const forgotten = verbs.map(({ verb }) => verb).filter((verb) => !timed.includes(verb) && !untimed.includes(verb));
  if (forgotten.length > 0) throw new Error(`command-table.ts lacks ${forgotten.join(', ')}`);
  await writeResults({ date: new Date().toISOString(), ...flags, ...(await measure(scene)) }, `commands-${name}`);
}
