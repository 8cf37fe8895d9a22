import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { makeScratch } from '../activities/backup/scratch.ts';
import { ask, startBareEtcd } from '../test/integration/changes/bare-etcd.ts';
import { startRecordingWorker } from '../test/integration/changes/recording-worker.ts';
import { describeRun, print, readFlags, writeResults } from './run-bench.ts';

/**
 * Measures the processor time of recording idle clusters, in a process that does nothing else. Each cluster is an etcd behind an SSH server,
 * whose Leases are renewed twice a second, as with three control planes.
 *
 *   npm run bench:changes-idle -- --clusters 20 --seconds 240
 */
const flags = readFlags({ clusters: 20, seconds: 240 });

async function record(): Promise<void> {
  const [{ home, clusters }] = await once(process, 'message');
  await using worker = await startRecordingWorker(home, clusters);
  const isRecording = (losses = [...worker.recorders.losses().values()]) =>
    losses.length === flags.clusters && Math.max(...losses) < 10_000;
  while (!isRecording()) await delay(1000);
  await delay(15_000);
  const before = process.cpuUsage();
  await delay(flags.seconds * 1000);
  const { user, system } = process.cpuUsage(before);
  if (!isRecording()) throw new Error('not every cluster was recorded');
  process.send?.((user + system) / 1e6 / flags.seconds);
}

async function serve(): Promise<void> {
  await using stack = new AsyncDisposableStack();
  const [{ folder: home }, ended] = [stack.use(await makeScratch()), new AbortController()];
  await mkdir(join(home, 'backups'));
  const members = [];
  while (members.length < flags.clusters) {
    const etcd = stack.use(await startBareEtcd(1, ['--watch-progress-notify-interval=5s']));
    members.push(...etcd.members.map(({ access }) => access));
  }
  const lease = { key: btoa('/registry/leases/kube-system/kube-scheduler'), value: btoa('held '.repeat(100)) };
  const renewing = members.map(async ({ url }) => {
    while (await delay(1000 * Math.random(), true, ended).catch(() => false)) await ask(url, 'put', lease);
  });
  const named = members.map((access, index) => [`idle-${index}`, [access]]);
  const child = fork(import.meta.filename, process.argv.slice(2));
  child.send({ home, clusters: Object.fromEntries(named) });
  const [[cores]] = await Promise.all([once(child, 'message').finally(() => child.disconnect()), once(child, 'exit')]);
  ended.abort();
  await Promise.all(renewing);
  print(`${flags.clusters} idle clusters: ${Number(cores).toFixed(3)} of a core (aimed at: at most 0.05 for 20)`);
  await writeResults({ ...(await describeRun()), ...flags, cores }, 'changes-idle');
}

await (process.send === undefined ? serve() : record());
