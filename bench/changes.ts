import { randomBytes } from 'node:crypto';
import { readdir, rename, stat, writeFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { KubeConfig } from '@kubernetes/client-node';
import { Agent, request } from 'undici';
import { untilTrue } from '../test/e2e/harness/until.ts';
import { applyGenerated, deleteAtEnd } from './by-slipway.ts';
import { startInstallation } from './installation.ts';
import { describeRun, inRounds, print, readFlags, removeOnSignals, say, writeResults } from './run-bench.ts';
import { median } from './statistics.ts';
import { localHome } from '../client/local/home.ts';
import { runningRecord } from '../client/local/process-record.ts';

/**
 * Measures what recording a cluster's changes costs: objects and bytes at rest, the API server's 99th percentile under load in turns with a
 * paused schedule, the worker's memory while the destination is away, and restores with and without the changes of that time.
 *
 * The worker runs with `--nice`, because it is usually not on a control plane's computer. With 0 it competes for the same cores.
 *
 *   npm run bench:changes -- --only rest|latency|away --rounds 12 --idle 600 --away 600 --port 19420 --ui-port 19421
 */
const flags = readFlags({
  only: '',
  nice: 19,
  rounds: 12,
  seconds: 10,
  idle: 600,
  away: 600,
  rate: 200,
  objects: 5000,
  port: 19_420,
  'ui-port': 19_421,
});
const cluster = 'bench-changes';

removeOnSignals();
await using installation = await startInstallation(flags);
await using _cluster = deleteAtEnd(installation, cluster);
const { slipway, root } = installation;
const [backups, kubeconfig] = [join(root, 'backups'), join(root, 'kubeconfig')];

const untilRecorded = () =>
  untilTrue('recording', async () => /would lose the last \ds/.test((await slipway('describe', 'cluster', cluster)).output), {
    everyMs: 1000,
  });

async function countStored(): Promise<{ readonly objects: number; readonly bytes: number }> {
  const entries = await readdir(backups, { recursive: true, withFileTypes: true });
  const files = entries.filter((entry) => entry.isFile() && entry.parentPath.includes('etcd.changes'));
  const sizes = await Promise.all(files.map(async ({ parentPath, name }) => (await stat(join(parentPath, name))).size));
  return { objects: files.length, bytes: sizes.reduce((sum, size) => sum + size, 0) };
}

await applyGenerated(installation, cluster, { controlPlanes: 1, workers: 2 });
await slipway('backup', 'schedule', cluster, '--cron', '0 0 29 2 *');
await untilRecorded();
await slipway('get', 'kubeconfig', cluster, '-f', kubeconfig);
const config = new KubeConfig();
config.loadFromFile(kubeconfig);
const [{ server = '', caData = '', tlsServerName = '' } = {}, { certData = '', keyData = '' } = {}] = [config.clusters[0], config.users[0]];
const tls = { ca: atob(caData), cert: atob(certData), key: atob(keyData), ...(tlsServerName !== '' && { servername: tlsServerName }) };
await using dispatcher = Object.assign(new Agent({ connect: tls, connections: 64 }), { [Symbol.asyncDispose]: () => dispatcher.close() });

let written = 0;
/** Writes a ConfigMap of a kilobyte, half of which cannot be compressed. Returns the milliseconds until the answer. */
async function write(): Promise<number> {
  const [index, startedAt, path] = [written++, performance.now(), `${server}/api/v1/namespaces/default/configmaps`];
  const name = `map-${index % flags.objects}`;
  const body = JSON.stringify({ metadata: { name }, data: { text: randomBytes(512).toString('hex') } });
  const [method, url] = index < flags.objects ? ['POST', path] : ['PUT', `${path}/${name}`];
  const answer = await request(url, { dispatcher, method, body, headers: { 'content-type': 'application/json' } });
  const text = await answer.body.text();
  if (answer.statusCode >= 300) throw new Error(text);
  return performance.now() - startedAt;
}

/** Writes at the rate, however slow the answers are. Returns their milliseconds. */
async function load(seconds: number): Promise<readonly number[]> {
  const [writes, startedAt]: [Promise<number>[], number] = [[], performance.now()];
  while (writes.length < seconds * flags.rate) {
    await delay(Math.max(0, startedAt + (writes.length * 1000) / flags.rate - performance.now()));
    writes.push(write());
    writes.at(-1)?.catch(() => undefined);
  }
  return Promise.all(writes);
}

const percentile = (all: readonly number[], share: number): number =>
  all.toSorted((a, b) => a - b)[Math.floor(all.length * share)] ?? Number.NaN;

async function atRest() {
  await delay(60_000);
  const before = await countStored();
  await delay(flags.idle * 1000);
  const after = await countStored();
  const perDay = (what: keyof typeof after): number => Math.round(((after[what] - before[what]) * 86_400) / flags.idle);
  const idle = { objectsPerDay: perDay('objects'), bytesPerDay: perDay('bytes') };
  print(`at rest: ${idle.objectsPerDay} objects and ${(idle.bytesPerDay / 1e6).toFixed(1)} MB a day (aimed at: at most 2000 and 5)`);
  return { idle };
}

const describe = (own: readonly (readonly number[])[]) => ({
  p50: percentile(own.flat(), 0.5),
  p99: percentile(own.flat(), 0.99),
  turns: own.map((each) => Math.round(percentile(each, 0.99))),
});

/** The percentile differs more between two turns than recording changes it. So there are many, each order comes as often, and all are pooled. */
async function latency() {
  const { pid = 0 } = runningRecord(localHome({ SLIPWAY_HOME: root }), 'worker') ?? {};
  // The worker has a session of its own, and Linux shares the cores between sessions first.
  await writeFile(`/proc/${pid}/autogroup`, String(flags.nice));
  await load(60);
  const turns = { without: [] as (readonly number[])[], recorded: [] as (readonly number[])[] };
  for (let turn = 0; turn < 2 * flags.rounds; turn += 1) {
    const isRecorded = turn % 4 === 0 || turn % 4 === 3;
    if (turn % 2 === 1) await slipway('backup', 'schedule', cluster, isRecorded ? '--resume' : '--pause');
    await (isRecorded ? untilRecorded() : slipway('describe', 'cluster', cluster));
    await load(3);
    turns[isRecorded ? 'recorded' : 'without'].push(await load(flags.seconds));
  }
  await slipway('backup', 'schedule', cluster, '--resume');
  const [without, recorded] = [describe(turns.without), describe(turns.recorded)];
  say(JSON.stringify({ without, recorded }));
  print(`99th percentile, recorded over not: ${(recorded.p99 / without.p99).toFixed(2)} (aimed at: at most 1.10)`);
  return { nice: flags.nice, without, recorded };
}

async function away() {
  await load(flags.objects / flags.rate);
  const [snapshot = ''] = /\d{8}-\d{6}-\w{6}/.exec((await slipway('backup', 'create', cluster)).output) ?? [];
  // A file in its place, because the worker would create its own directory again.
  await rename(backups, `${backups}.away`).then(() => writeFile(backups, ''));
  const [residentMiB, changes] = [[(await installation.workerCost()).residentMiB], flags.away * flags.rate];
  for (let tenth = 0; tenth < 10; tenth += 1) {
    await load(flags.away / 10);
    residentMiB.push((await installation.workerCost()).residentMiB);
  }
  await rm(backups).then(() => rename(`${backups}.away`, backups));
  await untilRecorded();
  print(`the worker's MiB while the destination is away: ${residentMiB.map(Math.round).join(' ')}`);

  const moment = ['--at', new Date().toISOString()];
  const exports = await inRounds(3, async () => ({ without: await exporting(snapshot), replayed: await exporting(...moment) }));
  const recoveries = await inRounds(2, async () => ({
    without: await recovering('--backup', snapshot),
    replayed: await recovering(...moment),
  }));
  for (const [name, timed] of Object.entries({ 'backup export': exports, recover: recoveries })) {
    const ratio = median(timed.map(({ replayed, without }) => replayed / without));
    print(`${name} with ${changes} changes, over one without: ${ratio.toFixed(2)} (aimed at: at most 2.00)`);
  }
  return { residentMiB, changes, exports, recoveries };
}

const exporting = async (...source: readonly string[]) =>
  (await slipway('backup', 'export', cluster, ...source, '--kind', 'cm', '--name', 'map-0')).seconds;
const recovering = async (...source: readonly string[]) => (await slipway('recover', cluster, ...source, '--yes', '--skip-backup')).seconds;

for (const [name, measure] of Object.entries({ rest: atRest, away, latency })) {
  if (['', name].includes(flags.only)) await writeResults({ ...(await describeRun()), ...(await measure()) }, `changes-${name}`);
}
