import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, fstatSync, openSync, readFileSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Client, Connection } from '@temporalio/client';
import { compactPayloads } from '../api/compact-payloads.ts';
import { dynamicConfigArgs } from '../cli/local/temporal-server.ts';
import { allocatorSettings, workerProgram } from '../cli/local/worker.ts';
import { toolPath } from '../config/tool-paths.mjs';
import { findFreePorts } from '../test/e2e/harness/free-ports.ts';
import { untilTrue } from '../test/e2e/harness/until.ts';
import { startPostgres } from '../test/integration/store/postgres-server.ts';
import { searchAttributes } from '../client/temporal/search-attributes.ts';
import { repeatEarlyQueries } from '../workflows/contracts/early-queries.ts';

/** Duration of a network cut. It exceeds the ten seconds after which Temporal times out an activity without heartbeats. */
const cutMs = 15_000;
const postgresAwayMs = 3_000;

/**
 * Starts PostgreSQL, Temporal's dev server with a database file, the simulator and two workers, all on loopback. Data
 * and logs go to `root`.
 */
export async function startFaultyInstallation(root: string, started: AsyncDisposableStack) {
  const postgres = await startPostgres();
  started.defer(postgres.remove);
  const store = await postgres.newPlace();
  const [port = 0, ...linkPorts] = await findFreePorts(3);
  const start = (name: string, [command = '', ...args]: readonly string[], env = process.env) =>
    started.use(supervise({ command, args, env, log: join(root, `${name}.log`) }));

  const temporal = start('temporal', [
    toolPath('temporal'),
    'server',
    'start-dev',
    '--ip=127.0.0.1',
    `--port=${port}`,
    '--headless',
    '--log-level=error',
    ...dynamicConfigArgs,
    `--db-filename=${join(root, 'temporal.db')}`,
    '--sqlite-pragma=journal_mode=WAL',
    '--sqlite-pragma=synchronous=NORMAL',
    ...Object.entries(searchAttributes).map(([name, type]) => `--search-attribute=${name}=${type}`),
  ]);
  const accessFile = join(root, 'simulator.json');
  const simulatorMain = join(import.meta.dirname, '../simulator/main.ts');
  const simulator = start('simulator', [process.execPath, simulatorMain, '--access-file', accessFile, '--speed', '100']);
  const connection = Connection.lazy({ address: `127.0.0.1:${port}` });
  await untilTrue('Temporal to answer', async () => {
    const { customAttributes } = await connection.operatorService.listSearchAttributes({ namespace: 'default' });
    return Object.keys(searchAttributes).every((name) => name in customAttributes);
  });

  const workers = linkPorts.map((linkPort, index) => ({
    link: started.use(link(linkPort, port)),
    ...start(`worker-${index + 1}`, [process.execPath, workerProgram()], {
      ...allocatorSettings,
      PATH: process.env['PATH'],
      SLIPWAY_HOME: root,
      SLIPWAY_STORE: store,
      SLIPWAY_SIMULATOR: accessFile,
      TEMPORAL_ADDRESS: `127.0.0.1:${linkPort}`,
      // Points to a socket that does not exist, because simulated clusters need no Docker engine.
      DOCKER_HOST: `unix://${join(root, 'no-docker.sock')}`,
    }),
  }));
  const client = new Client({ connection, dataConverter: compactPayloads, interceptors: { workflow: [repeatEarlyQueries] } });
  return {
    client,
    store,
    accessFile,
    postgres,
    processes: { temporal, simulator, ...Object.fromEntries(workers.map((worker, index) => [`worker ${index + 1}`, worker])) },
    workers,
    /** Functions that each inject one fault, such as a PostgreSQL restart, and resolve when the fault is over. */
    faults: {
      'PostgreSQL restarted': () => postgres.restart(() => delay(postgresAwayMs)),
      'network cut': async (worker: number) => workers[worker]?.link.cut(),
      'Temporal killed': async () => temporal.kill(),
    },
  };
}

/** Runs a program, and starts it again a second after it has ended, as systemd or Compose do. */
function supervise(program: {
  readonly command: string;
  readonly args: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  readonly log: string;
}) {
  const stopped = new AbortController();
  let child: ChildProcess | undefined;
  let loggedBefore = 0;
  const running = (async () => {
    const log = openSync(program.log, 'a');
    while (!stopped.signal.aborted) {
      child = spawn(program.command, program.args, { env: program.env, stdio: ['ignore', log, log] });
      await once(child, 'exit');
      loggedBefore = fstatSync(log).size;
      await delay(1_000, undefined, { signal: stopped.signal }).catch(() => undefined);
    }
    closeSync(log);
  })();
  const kill = (): void => void child?.kill('SIGKILL');
  return {
    pid: () => child?.pid ?? 0,
    kill,
    /** True once the supervised process has written `text` to its log since its last start. */
    hasSaid: (text: string) => readFileSync(program.log).subarray(loggedBefore).includes(text),
    async [Symbol.asyncDispose]() {
      stopped.abort();
      kill();
      await running;
    },
  };
}

/** Relays TCP between two ports. To simulate a network cut, it holds back all bytes but closes no socket, so that neither side notices. */
function link(from: number, to: number) {
  const sockets = new Set<Socket>();
  let isCut = false;
  const relay = (source: Socket, target: Socket): void => {
    sockets.add(source.setNoDelay());
    source.on('data', (chunk) => target.write(chunk)).on('error', () => undefined);
    source.on('close', () => sockets.delete(source) && target.destroy());
    if (isCut) source.pause();
  };
  const server = createServer((near) => {
    const far = connect(to, '127.0.0.1');
    relay(near, far);
    relay(far, near);
  }).listen(from, '127.0.0.1');
  return {
    async cut() {
      isCut = true;
      for (const socket of sockets) socket.pause();
      await delay(cutMs);
      isCut = false;
      for (const socket of sockets) socket.resume();
    },
    [Symbol.dispose]() {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
