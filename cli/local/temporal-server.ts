import { existsSync } from 'node:fs';
import { toolPath } from '../../node-image/tool-paths.mjs';
import { versions } from '../../node-image/versions.mjs';
import { SetupError } from '../errors.ts';
import { accepts } from '../temporal/listening.ts';
import { writeWarning } from '../terminal.ts';
import type { LocalHome } from './home.ts';
import { rememberPorts, requireFreePorts } from './ports.ts';
import { runningRecord, writeRecord, type ProcessRecord } from './process-record.ts';
import { lastLogLines } from './read-files.ts';
import { startProcess, untilReady } from './start-process.ts';
import { SERVER_GRACE_MS, stopRecorded } from './stop-process.ts';
import { hasStuckDatabase } from './stuck-database.ts';

/** Search attributes that are registered when the server starts. `slipway get clusters` and columns of the Web UI use them. */
export const searchAttributes = {
  ClusterName: 'Keyword',
  ClusterPhase: 'Keyword',
  KubernetesVersion: 'Keyword',
  ClusterHealthy: 'Bool',
  ClusterBlocked: 'Bool',
} as const;

/**
 * Performance settings for the Temporal server that Slipway starts; other servers do not need them. Eager activity execution saves requests
 * (default since Temporal 1.32). Caching search attributes stops the development server from constantly rereading their definitions.
 */
export const dynamicConfigArgs = [
  '--dynamic-config-value=system.enableActivityEagerExecution=true',
  '--dynamic-config-value=system.forceSearchAttributesCacheRefreshOnRead=false',
] as const;

/**
 * Starts Temporal's development server, unless a healthy one is already running.
 * @throws SetupError if the program is missing, a port is in use, or the server does not start
 */
export async function ensureTemporalServer(request: {
  readonly home: LocalHome;
  readonly port: number;
  readonly uiPort: number;
}): Promise<{ readonly record: ProcessRecord; readonly started: boolean }> {
  const { home, port, uiPort } = request;
  const running = runningRecord(home, 'temporal');
  if (running !== undefined) {
    if (!(await accepts(running.address))) {
      throw new SetupError({
        what: `Temporal's server (process ${running.pid}) runs, but ${running.address} does not answer`,
        where: `log: ${running.log}`,
        next: ['slipway down', 'slipway up'],
      });
    }
    if (!(await hasStuckDatabase(running.address))) return { record: running, started: false };
    writeWarning("Temporal's server cannot use its database any more, and is being restarted; no data is lost");
    await stopRecorded({ home, name: 'temporal', graceMs: SERVER_GRACE_MS });
  }
  await requireFreePorts([
    { port, purpose: "Temporal's server", flag: '--port', variable: 'SLIPWAY_TEMPORAL_PORT' },
    { port: uiPort, purpose: "Temporal's Web UI", flag: '--ui-port', variable: 'SLIPWAY_UI_PORT' },
  ]);
  return { record: await startServer(request), started: true };
}

async function startServer(request: { home: LocalHome; port: number; uiPort: number }): Promise<ProcessRecord> {
  const { home, port, uiPort } = request;
  const command = toolPath('temporal');
  if (!existsSync(command)) {
    throw new SetupError({
      what: "Temporal's dev server is not built yet",
      where: command,
      unchanged: 'nothing was started',
      next: ['slipway setup'],
    });
  }
  const log = `${home.logs}/temporal.log`;
  const server = await startProcess({
    command,
    args: [
      'server',
      'start-dev',
      '--ip=127.0.0.1',
      `--port=${port}`,
      `--ui-port=${uiPort}`,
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
    () => accepts(record.address, 500),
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
