import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { Client, Connection } from '@temporalio/client';
import { compactPayloads } from '../api/compact-payloads.ts';
import { localHome } from '../client/local/home.ts';
import { runningRecord, type LocalProcessName } from '../client/local/process-record.ts';
import { dynamicConfigArgs } from '../cli/local/temporal-server.ts';
import { toolPath } from '../config/tool-paths.mjs';
import { repeatEarlyQueries } from '../workflows/contracts/early-queries.ts';
import { runCommand, type Timed } from './run-command.ts';

const bin = fileURLToPath(new URL('../cli/bin.mjs', import.meta.url));

/** Temporal's dev server in memory, a worker and the simulator, for a benchmark with many clusters. */
export type FleetInstallation = AsyncDisposable & {
  readonly client: Client;
  /** Process IDs of Temporal, the worker, the simulator and the benchmark's client. */
  readonly processes: Readonly<Record<'temporal' | 'worker' | 'simulator' | 'client', number>>;
  /** Runs a `slipway` command to its end, and returns its result with its duration. */
  readonly slipway: (...args: readonly string[]) => Promise<Timed>;
};

/**
 * Starts Temporal, the worker and the simulator. If one fails to start, stops the others, because a leftover worker would take tasks of the
 * next run.
 */
export async function startFleetInstallation(options: { readonly port: number; readonly speed: string }): Promise<FleetInstallation> {
  await using started = new AsyncDisposableStack();
  const root = await mkdtemp(join(tmpdir(), 'slipway-fleet-'));
  started.defer(() => rm(root, { recursive: true }));
  const address = `127.0.0.1:${options.port}`;
  const server = spawn(
    toolPath('temporal'),
    ['server', 'start-dev', '--ip=127.0.0.1', `--port=${options.port}`, '--headless', '--log-level=error', ...dynamicConfigArgs],
    { stdio: 'ignore' },
  );
  started.defer(() => endServer(server));
  const connection = await connect(address, server);
  started.defer(() => connection.close());
  const env = { ...process.env, SLIPWAY_HOME: root, TEMPORAL_ADDRESS: address, NO_COLOR: '1' };
  started.defer(async () => void (await runCommand(process.execPath, [bin, 'down'], env)));
  const slipway = (...args: readonly string[]): Promise<Timed> => runCommand(process.execPath, [bin, ...args], env);
  await slipway('up', '--simulator-speed', options.speed);
  const pidOf = (name: LocalProcessName): number => runningRecord(localHome(env), name)?.pid ?? 0;
  const processes = { temporal: server.pid ?? 0, worker: pidOf('worker'), simulator: pidOf('simulator'), client: process.pid };
  const running = started.move();
  const remove = (): Promise<void> => running.disposeAsync();
  // Stops the worker and the simulator on a signal, because they would otherwise outlive this process.
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => void remove().finally(() => process.exit(1)));
  return {
    client: new Client({ connection, dataConverter: compactPayloads, interceptors: { workflow: [repeatEarlyQueries] } }),
    processes,
    slipway,
    [Symbol.asyncDispose]: remove,
  };
}

async function endServer(server: ChildProcess): Promise<void> {
  if (server.exitCode !== null || server.signalCode !== null) return;
  server.kill('SIGTERM');
  await once(server, 'exit');
}

async function connect(address: string, server: ChildProcess): Promise<Connection> {
  for (let tries = 0; ; tries += 1) {
    try {
      return await Connection.connect({ address, connectTimeout: '2 seconds' });
    } catch (error) {
      if (server.exitCode !== null || tries > 100) throw error;
      await delay(100);
    }
  }
}
