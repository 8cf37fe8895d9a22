import { readFileSync, rmSync, existsSync } from 'node:fs';
import { versions } from '../../api/versions.mjs';
import { SetupError } from '../../client/errors.ts';
import type { LocalHome } from '../../client/local/home.ts';
import { runningRecord, writeRecord, type ProcessRecord } from '../../client/local/process-record.ts';
import { lastLogLines } from '../../client/local/read-files.ts';
import { startProcess, untilReady } from '../../client/local/start-process.ts';
import { accepts, isServing } from '../../client/temporal/listening.ts';
import { hasStuckDatabase } from '../../client/temporal/stuck-database.ts';
import { toolPath, ownerProfilePath } from '../../config/tool-paths.mjs';
import { writeStory, writeWarning } from '../terminal.ts';
import { rememberPorts, requireFreePorts, webUiPort } from './ports.ts';
import { SERVER_GRACE_MS, stopRecorded, stopWebUi } from './stop-process.ts';
import { migrateTemporalDatabase, forgetMembers, searchAttributeArgs } from './temporal-database.ts';
import { readOwnerProfile } from '../../config/temporal-config.mjs';
import { configureClosedServer } from './closed-server.ts';
import { isClosed } from './closing.ts';
import { credentialFiles, ensureCredentials, hasCredentials, ownUsers, revokeToken, SERVER_NAME } from './credentials.ts';
import { requireCli, requireServer } from './temporal-programs.ts';
import { stopForSuccessor } from './worker.ts';

/** Performance setting for the development server, which otherwise rereads the definitions of search attributes all the time. */
export const dynamicConfigArgs = ['--dynamic-config-value=system.forceSearchAttributesCacheRefreshOnRead=false'] as const;

type Request = { readonly home: LocalHome; readonly port: number; readonly uiPort: number };

/**
 * Starts Temporal's server, unless a healthy one of the pinned version is already running. An open installation gets the development
 * server, which includes the Web UI.
 * @throws SetupError if the program is missing, a port is in use, or the server does not start
 */
export async function ensureTemporalServer(request: Request): Promise<{ readonly record: ProcessRecord; readonly started: boolean }> {
  const { home, port, uiPort } = request;
  const closed = isClosed(home);
  const running = runningRecord(home, 'temporal');
  if (running !== undefined && !(await mustReplace(home, running))) return { record: running, started: false };
  const cli = await requireCli();
  if (closed) await requireServer();
  // A worker's polls would wait a minute on its former connection.
  const hasOtherLogin = closed ? !hasCredentials(home) : existsSync(ownerProfilePath());
  if (hasOtherLogin) await stopForSuccessor(home);
  await stopWebUi(home);
  if (running !== undefined) await stopRecorded({ home, name: 'temporal', graceMs: SERVER_GRACE_MS });
  await requireFreePorts([{ port, purpose: "Temporal's server", flag: '--port', variable: 'SLIPWAY_TEMPORAL_PORT' }, webUiPort(uiPort)]);
  const isMigrated = await migrateTemporalDatabase(cli, home.database, { creates: closed });
  if (isMigrated) writeStory("Temporal's database was migrated to the new version");
  return { record: await startServer(request, closed ? await prepareClosed(request) : prepareOpen(request)), started: true };
}

/** Prints the reason if a running server must be replaced. */
async function mustReplace(home: LocalHome, running: ProcessRecord): Promise<boolean> {
  const closed = isClosed(home);
  const version = closed ? versions.temporalServer : versions.temporal;
  if ((running.isClosed === true) !== closed) {
    writeStory(`Temporal's server is being restarted to ${closed ? 'close' : 'open'} this installation; its histories stay`);
  } else if (running.version !== version) {
    writeStory(`Temporal's server of ${closed ? 'version' : 'CLI'} ${running.version} is being replaced by that of ${version}`);
  } else if (closed && !hasCredentials(home)) {
    writeWarning("the owner's credentials are gone, so Temporal's server is being restarted with new ones");
  } else if (!(await accepts(running.address))) {
    throw new SetupError({
      what: `Temporal's server (process ${running.pid}) runs, but ${running.address} does not answer`,
      where: `log: ${running.log}`,
      next: ['slipway down', 'slipway up'],
    });
  } else if (await hasStuckDatabase({ ...(closed && readOwnerProfile()), address: running.address })) {
    writeWarning("Temporal's server cannot use its database any more, and is being restarted; no data is lost");
  } else return false;
  return true;
}

type Launch = Pick<ProcessRecord, 'version' | 'isClosed'> & {
  readonly command: string;
  readonly args: readonly string[];
  readonly tls?: Parameters<typeof isServing>[2];
};

async function prepareClosed({ home, port }: Request): Promise<Launch> {
  await ensureCredentials(home, { address: `127.0.0.1:${port}`, namespace: 'default' });
  await forgetMembers(home.database);
  // Another user may have listened on the Web UI's port while Slipway was down, and got this token from the owner's browser.
  revokeToken(home, ownUsers.webUi);
  return {
    command: toolPath('temporal-server'),
    args: await configureClosedServer(home, port),
    tls: { ca: readFileSync(credentialFiles(home).certificate, 'utf8'), servername: SERVER_NAME },
    version: versions.temporalServer,
    isClosed: true,
  };
}

function prepareOpen({ home, port, uiPort }: Request): Launch {
  rmSync(ownerProfilePath(), { force: true });
  const args = [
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
    ...searchAttributeArgs,
  ];
  return { command: toolPath('temporal'), args, version: versions.temporal };
}

async function startServer({ home, port, uiPort }: Request, { command, args, tls, ...facts }: Launch): Promise<ProcessRecord> {
  const log = `${home.logs}/temporal.log`;
  // Stops the server's daily request to Temporal's update service.
  const env = { ...process.env, TEMPORAL_VERSION_CHECK_DISABLED: '1' };
  const server = await startProcess({ command, args, env, cwd: home.root, log });
  const record: ProcessRecord = {
    name: 'temporal',
    pid: server.pid,
    identity: server.identity,
    startedAt: Date.now(),
    log,
    address: `127.0.0.1:${port}`,
    webUi: `http://127.0.0.1:${uiPort}`,
    ...facts,
  };
  writeRecord(home, record);
  rememberPorts(home, { port, uiPort });
  await untilReady(
    server,
    () => isServing(record.address, undefined, tls),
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
