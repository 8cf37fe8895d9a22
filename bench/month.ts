/**
 * Measures how an installation at rest grows with a month of hourly backups of one simulated cluster. Temporal's schedule starts them as a
 * backfill, one after the other, so the month takes minutes and Temporal's retention removes nothing meanwhile.
 *
 *   npm run bench:month -- [--days 30] [--port 19400] [--ui-port 19401]
 */
import { readdir, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { ScheduleOverlapPolicy } from '@temporalio/client';
import { backupScheduleId } from '../workflows/contracts/backup-contracts.ts';
import { clusterWorkflowId } from '../workflows/contracts/messages.ts';
import { startInstallation } from './installation.ts';
import { describeRun, printTable, readFlags, removeOnSignals, say, writeResults } from './run-bench.ts';
import { simulatedManifest } from './simulated-manifest.ts';

const flags = readFlags({ days: 30, port: 19_400, 'ui-port': 19_401 });

const cluster = 'bench-month';
const dayMs = 24 * 3_600_000;

removeOnSignals();
await using installation = await startInstallation(flags);
const { root, client, slipway } = installation;
const manifest = join(root, 'cluster.yaml');
await writeFile(manifest, simulatedManifest(cluster, { controlPlanes: 1, workers: 3 }));
await slipway('apply', '--yes', '-f', manifest);
// A paused schedule still takes a backfill, and adds no backup of its own at the full hour.
await slipway('backup', 'schedule', cluster, '--cron', '0 * * * *');
await slipway('backup', 'schedule', cluster, '--pause');

const firstAt = Math.floor(Date.now() / dayMs - flags.days) * dayMs;
const samples = [await measure(0)];
for (let day = 1; day <= flags.days; day += 1) {
  await backUpDay(day);
  samples.push(await measure(day));
  say(JSON.stringify(samples.at(-1)));
}

const shown = samples.filter(({ day }) => day <= 1 || day % 5 === 0 || day === flags.days);
printTable(
  ['DAY', 'STORE KIB', 'BACKUPS KIB', 'DATABASE KIB', 'WAL KIB', 'LOGS KIB', 'WORKER MIB', 'CLUSTER EVENTS'],
  shown.map((sample) => Object.values(sample).map(String)),
);
await writeResults({ ...(await describeRun()), samples: shown }, 'month');

/** Starts the 24 backups of a day, counted from 1, and waits until they have ended. @throws Error if one has failed */
async function backUpDay(day: number): Promise<void> {
  const start = firstAt + (day - 1) * dayMs;
  await client.schedule
    .getHandle(backupScheduleId(cluster))
    .backfill({ start: new Date(start), end: new Date(start + dayMs - 1000), overlap: ScheduleOverlapPolicy.BUFFER_ALL });
  while ((await countBackups("ExecutionStatus!='Running'")) < day * 24) await delay(1000);
  const failed = await countBackups("ExecutionStatus!='Running' AND ExecutionStatus!='Completed'");
  if (failed > 0) throw new Error(`${failed} backups have failed`);
}

async function countBackups(condition: string): Promise<number> {
  return (await client.workflow.count(`WorkflowType='backupCluster' AND ${condition}`)).count;
}

async function measure(day: number) {
  return {
    day,
    storeKiB: await kibibytesOf('store'),
    backupsKiB: await kibibytesOf('backups'),
    databaseKiB: await kibibytesOf('temporal.db'),
    walKiB: await kibibytesOf('temporal.db-wal'),
    logsKiB: await kibibytesOf('logs'),
    workerMiB: Math.round((await installation.workerCost()).residentMiB),
    clusterEvents: (await client.workflow.getHandle(clusterWorkflowId(cluster)).describe()).historyLength,
  };
}

/** Returns the size of a file in the installation's home, or of all files below a folder there. */
async function kibibytesOf(name: string): Promise<number> {
  const path = join(root, name);
  const below = (await stat(path)).isDirectory() ? await readdir(path, { recursive: true }) : [''];
  // A file may be replaced or removed between the listing and this look at it.
  const found = await Promise.all(below.map((file) => stat(join(path, file)).catch(() => undefined)));
  return Math.round(found.reduce((sum, file) => sum + (file?.isFile() === true ? file.size : 0), 0) / 1024);
}
