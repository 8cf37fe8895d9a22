import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Client, Connection } from '@temporalio/client';
import { compactPayloads } from '../api/compact-payloads.ts';
import { localHome } from '../client/local/home.ts';
import { runningRecord } from '../client/local/process-record.ts';
import { repeatEarlyQueries } from '../workflows/contracts/early-queries.ts';
import { readProcessCost, type ProcessCost } from './process-cost.ts';
import { runCommand, type Timed } from './run-command.ts';
import { readOwnerProfile } from '../config/temporal-config.mjs';

export const thisCheckout = fileURLToPath(new URL('..', import.meta.url));

/** An installation of Slipway with a home, a Temporal server and a worker of its own, for one benchmark. */
export type Installation = AsyncDisposable & {
  readonly root: string;
  readonly env: NodeJS.ProcessEnv;
  readonly slipway: (...args: string[]) => Promise<Timed>;
  readonly client: Client;
  readonly workerCost: () => Promise<ProcessCost>;
};

export async function startInstallation(
  ports: { readonly port: number; readonly 'ui-port': number },
  checkout = thisCheckout,
): Promise<Installation> {
  const bin = join(checkout, 'cli/bin.mjs');
  const root = await mkdtemp(join(tmpdir(), 'slipway-bench-'));
  const env = { ...process.env, SLIPWAY_HOME: root, SLIPWAY_SOFTWARE: 'file', NO_COLOR: '1' };
  const slipway = (...args: string[]): Promise<Timed> => runCommand(process.execPath, [bin, ...args], env);
  await slipway('up', '--port', String(ports.port), '--ui-port', String(ports['ui-port']));
  // Raises gRPC's limit of 4 MiB, because one page of the workflow history of a hundred Machines exceeds it.
  const channelArgs = { 'grpc.max_receive_message_length': 64 * 2 ** 20 };
  const connection = await Connection.connect({ ...readOwnerProfile(env), address: `127.0.0.1:${ports.port}`, channelArgs });
  return {
    root,
    env,
    slipway,
    client: new Client({ connection, dataConverter: compactPayloads, interceptors: { workflow: [repeatEarlyQueries] } }),
    async workerCost() {
      const worker = runningRecord(localHome(env), 'worker');
      if (worker === undefined) throw new Error('no worker runs');
      return readProcessCost(worker.pid);
    },
    async [Symbol.asyncDispose]() {
      await connection.close();
      await slipway('down');
      await rm(root, { recursive: true });
    },
  };
}
