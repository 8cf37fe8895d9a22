import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { isServing } from '../../../client/temporal/listening.ts';
import { toolPath } from '../../../config/tool-paths.mjs';
import { findFreePorts } from '../../e2e/harness/free-ports.ts';
import { untilTrue } from '../../e2e/harness/until.ts';
import { serverArgs } from '../temporal.ts';

/** A Temporal server that stories may stop, with its database in `folder`. */
export async function startOwnTemporal(folder: string) {
  const [port] = await findFreePorts(1);
  const address = `127.0.0.1:${port}`;
  const args = ['server', 'start-dev', '--headless', '--ip=127.0.0.1', `--port=${port}`, '--log-level=never', ...serverArgs];
  const database = [`--db-filename=${join(folder, 'temporal.db')}`, '--sqlite-pragma=journal_mode=WAL'];
  async function start(): Promise<ChildProcess> {
    await mkdir(folder, { recursive: true });
    const started = spawn(toolPath('temporal'), [...args, ...database], { env: { GOGC: '400' }, stdio: ['ignore', 'ignore', 'inherit'] });
    await untilTrue("Temporal's server", () => isServing(address), { timeoutMs: 120_000, everyMs: 50 });
    return started;
  }
  let server = await start();
  return {
    address,
    start: async () => void (server = await start()),
    signal: (signal: NodeJS.Signals) => server.kill(signal),
    stop: () => kill(server),
  };
}

export async function kill(child: ChildProcess): Promise<void> {
  if (child.kill('SIGKILL')) await once(child, 'exit');
}
