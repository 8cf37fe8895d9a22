import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { versions } from '../../api/versions.mjs';
import { SetupError } from '../../client/errors.ts';
import type { LocalHome } from '../../client/local/home.ts';
import { runningRecord, writeRecord, type ProcessRecord } from '../../client/local/process-record.ts';
import { lastLogLines } from '../../client/local/read-files.ts';
import { startProcess, untilReady } from '../../client/local/start-process.ts';
import { accepts, isServing } from '../../client/temporal/listening.ts';
import { searchAttributes } from '../../client/temporal/search-attributes.ts';
import { hasStuckDatabase } from '../../client/temporal/stuck-database.ts';
import { cacheDir, toolPath } from '../../config/tool-paths.mjs';
import { writeStory, writeWarning } from '../terminal.ts';
import { rememberPorts, requireFreePorts } from './ports.ts';
import { runSetup } from './run-setup.ts';
import { SERVER_GRACE_MS, stopRecorded } from './stop-process.ts';
import { migrateTemporalDatabase } from './temporal-database.ts';

/** Performance setting for the development server, which otherwise rereads the definitions of search attributes all the time. */
export const dynamicConfigArgs = ['--dynamic-config-value=system.forceSearchAttributesCacheRefreshOnRead=false'] as const;

/**
 * Starts Temporal's development server, unless a healthy one of the pinned version is already running.
 * @throws SetupError if the program is missing, a port is in use, or the server does not start
 */
export async function ensureTemporalServer(request: {
  readonly home: LocalHome;
  readonly port: number;
  readonly uiPort: number;
}): Promise<{ readonly record: ProcessRecord; readonly started: boolean }> {
  const { home, port, uiPort } = request;
  const running = runningRecord(home, 'temporal');
  if (running?.version === versions.temporal) {
    if (!(await accepts(running.address))) {
      throw new SetupError({
        what: `Temporal's server (process ${running.pid}) runs, but ${running.address} does not answer`,
        where: `log: ${running.log}`,
        next: ['slipway down', 'slipway up'],
      });
    }
    if (!(await hasStuckDatabase(running.address))) return { record: running, started: false };
    writeWarning("Temporal's server cannot use its database any more, and is being restarted; no data is lost");
  } else if (running !== undefined) {
    writeStory(`Temporal's server of CLI ${running.version} is being replaced by that of ${versions.temporal}`);
  }
  const command = await requireProgram();
  if (running !== undefined) await stopRecorded({ home, name: 'temporal', graceMs: SERVER_GRACE_MS });
  await requireFreePorts([
    { port, purpose: "Temporal's server", flag: '--port', variable: 'SLIPWAY_TEMPORAL_PORT' },
    { port: uiPort, purpose: "Temporal's Web UI", flag: '--ui-port', variable: 'SLIPWAY_UI_PORT' },
  ]);
  if (await migrateTemporalDatabase(command, home.database)) writeStory("Temporal's database was migrated to the new version");
  return { record: await startServer(command, request), started: true };
}

/** Returns the path of Temporal's CLI. Runs set-up if the cache has only another version, as it does after an upgrade of Slipway. */
async function requireProgram(): Promise<string> {
  const command = toolPath('temporal');
  if (!existsSync(command) && existsSync(join(cacheDir(), 'temporal'))) await runSetup(['--only', 'temporal']);
  if (existsSync(command)) return command;
  throw new SetupError({
    what: "Temporal's dev server is not installed yet",
    where: command,
    unchanged: 'nothing was started or stopped',
    next: ['slipway setup'],
  });
}

async function startServer(command: string, request: { home: LocalHome; port: number; uiPort: number }): Promise<ProcessRecord> {
  const { home, port, uiPort } = request;
  const log = `${home.logs}/temporal.log`;
  const server = await startProcess({
    command,
    args: [
      'server',
      'start-dev',
      '--ip=127.0.0.1',
      `--port=${port}`,
      `--ui-port=${uiPort}`,
      '--ui-disable-news-fetch',
      ...(process.env['TEMPORAL_CODEC_ENDPOINT'] ? [`--ui-codec-endpoint=${process.env['TEMPORAL_CODEC_ENDPOINT']}`] : []),
      `--db-filename=${home.database}`,
      // WAL mode lowers Temporal's latency, because SQLite then writes to disk only once per transaction. With synchronous=FULL, committed
      // transactions survive a power failure.
      '--sqlite-pragma=journal_mode=WAL',
      '--sqlite-pragma=synchronous=FULL',
      '--log-level=warn',
      ...dynamicConfigArgs,
      ...Object.entries(searchAttributes).map(([name, type]) => `--search-attribute=${name}=${type}`),
    ],
    env: process.env,
    cwd: home.root,
    log,
  });
  const record: ProcessRecord = {
    name: 'temporal',
    pid: server.pid,
    identity: server.identity,
    startedAt: Date.now(),
    log,
    address: `127.0.0.1:${port}`,
    webUi: `http://127.0.0.1:${uiPort}`,
    version: versions.temporal,
  };
  writeRecord(home, record);
  rememberPorts(home, { port, uiPort });
  await untilReady(
    server,
    () => isServing(record.address),
    (ended) => startFailed(record, ended),
  );
  return record;
}

function startFailed({ address, log }: ProcessRecord, ended: string | undefined): SetupError {
  return new SetupError({
    what: ended === undefined ? "Temporal's server did not answer in time" : `Temporal's server ended (${ended})`,
    where: `${address}, log: ${log}`,
    evidence: lastLogLines(log, 10),
    next:
      ended === undefined
        ? ['slipway status   (shows whether it answers now)', 'slipway down, then slipway up']
        : ['fix the error in the log, then: slipway up'],
  });
}
