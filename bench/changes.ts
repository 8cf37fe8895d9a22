import { randomBytes } from 'node:crypto';
import { readdir, rename, stat, writeFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { KubeConfig } from '@kubernetes/client-node';
import { Agent, request } from 'undici';
import { untilTrue } from '../test/e2e/harness/until.ts';
import { applyGenerated, deleteAtEnd } from './by-slipway.ts';
import { startInstallation } from './installation.ts';
import { describeRun, inRounds, print, readFlags, removeOnSignals, writeResults } from './run-bench.ts';
import { median } from './statistics.ts';

/**
 * Measures what recording a cluster's changes costs: objects and bytes at rest, the API server's 99th percentile under load in turns with a
 * paused schedule, the worker's memory while the destination is away, and restores with and without the changes of that time.
 *
 *   npm run bench:changes -- --rounds 5 --idle 600 --away 600 --port 19420 --ui-port 19421
 */
const flags = readFlags({ rounds: 5, seconds: 20, idle: 600, away: 600, rate: 200, objects: 5000, port: 19_420, 'ui-port': 19_421 });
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

/** Writes at the rate, however slow the answers are. Returns their 99th percentile. */
async function load(seconds: number): Promise<number> {
  const [writes, startedAt]: [Promise<number>[], number] = [[], performance.now()];
  while (writes.length < seconds * flags.rate) {
    await delay(Math.max(0, startedAt + (writes.length * 1000) / flags.rate - performance.now()));
    writes.push(write());
    writes.at(-1)?.catch(() => undefined);
  }
  return (await Promise.all(writes)).toSorted((a, b) => a - b)[Math.floor(writes.length * 0.99)] ?? Number.NaN;
}

await delay(Math.min(60, flags.idle) * 1000);
const atFirst = await countStored();
await delay(flags.idle * 1000);
const atRest = await countStored();
const perDay = (what: keyof typeof atRest): number => Math.round(((atRest[what] - atFirst[what]) * 86_400) / flags.idle);
const idle = { objectsPerDay: perDay('objects'), bytesPerDay: perDay('bytes') };
print(`at rest: ${idle.objectsPerDay} objects and ${(idle.bytesPerDay / 1e6).toFixed(1)} MB a day (aimed at: at most 2000 and 5)`);

await load(flags.objects / flags.rate);
const rounds = await inRounds(flags.rounds, async () => {
  await slipway('backup', 'schedule', cluster, '--pause');
  await delay(3000);
  const without = await load(flags.seconds);
  await slipway('backup', 'schedule', cluster, '--resume');
  await untilRecorded();
  await delay(3000);
  return { without, recorded: await load(flags.seconds) };
});
const latency = median(rounds.map(({ recorded, without }) => recorded / without));
print(`99th percentile, recorded over not: ${latency.toFixed(2)} (aimed at: at most 1.10)`);

const [snapshot = ''] = /\d{8}-\d{6}-\w{6}/.exec((await slipway('backup', 'create', cluster)).output) ?? [];
const before = written;
// A file in its place, because the worker would create its own directory again.
await rename(backups, `${backups}.away`).then(() => writeFile(backups, ''));
const residentMiB = [(await installation.workerCost()).residentMiB];
for (let tenth = 0; tenth < 10; tenth += 1) {
  await load(flags.away / 10);
  residentMiB.push((await installation.workerCost()).residentMiB);
}
await rm(backups).then(() => rename(`${backups}.away`, backups));
await untilRecorded();
print(`the worker's MiB while the destination is away: ${residentMiB.map(Math.round).join(' ')}`);

const moment = ['--at', new Date().toISOString()];
const exporting = async (...source: readonly string[]) =>
  (await slipway('backup', 'export', cluster, ...source, '--kind', 'cm', '--name', 'map-0')).seconds;
const recovering = async (...source: readonly string[]) => (await slipway('recover', cluster, ...source, '--yes', '--skip-backup')).seconds;
const exports = await inRounds(3, async () => ({ without: await exporting(snapshot), replayed: await exporting(...moment) }));
const recoveries = await inRounds(2, async () => ({
  without: await recovering('--backup', snapshot),
  replayed: await recovering(...moment),
}));
for (const [name, timed] of Object.entries({ 'backup export': exports, recover: recoveries })) {
  const ratio = median(timed.map(({ replayed, without }) => replayed / without));
  print(`${name} with ${written - before} changes, over one without: ${ratio.toFixed(2)} (aimed at: at most 2.00)`);
}
await writeResults({ ...(await describeRun()), idle, rounds, residentMiB, changes: written - before, exports, recoveries }, 'changes');
