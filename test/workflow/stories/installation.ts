import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdtemp, open, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { expect, inject } from 'vitest';
import { withoutCallStacks } from '../../../cli/local/worker.ts';
import { closeSession, openSession } from '../../../client/temporal/session.ts';
import { createClock } from '../../../simulator/clock.ts';
import { serveSimulator } from '../../start-simulator.ts';
import { namespaceOf } from '../temporal.ts';
import type { Ended } from './terminal-thread.ts';
import { World } from './world.ts';
import { exitCodeOf } from '../../../cli/exit-codes.ts';
import { MirrorTable } from './mirror-table.ts';

const replayMs = 5 * 60_000;

export type Installation = Awaited<ReturnType<typeof startInstallation>>;

/** Starts what all stories of a test file share: a simulator, a worker process, and this many terminals for commands. */
export async function startInstallation(terminalCount: number) {
  const home = await mkdtemp(join(existsSync('/dev/shm') ? '/dev/shm' : tmpdir(), 'slipway-stories-'));
  const [{ address }, namespace] = [inject('temporal'), namespaceOf(expect.getState().testPath ?? '')];
  const env = {
    ...Object.fromEntries(Object.entries(process.env).filter(([name]) => /^(PATH|HOME|NODE_COMPILE_CACHE)$/.test(name))),
    NO_COLOR: '1',
    SLIPWAY_HOME: home,
    SLIPWAY_SIMULATOR: join(home, 'simulator-access.json'),
    TEMPORAL_ADDRESS: address,
    TEMPORAL_NAMESPACE: namespace,
  };
  const clock = createClock({ speed: 50, start: Date.now() });
  const world = new World(clock);
  const stopSimulator = await serveSimulator(env.SLIPWAY_SIMULATOR, { simulator: world, clock });
  const threads = Array.from(
    { length: terminalCount },
    () => new Worker(join(import.meta.dirname, 'terminal-thread.ts'), { env, execArgv: [] }),
  );
  const terminals = lend(threads);
  let worker = await startWorker(env);
  let killedAt = 0;
  const session = await openSession({ address, namespace, origin: 'environment', connection: { address } });
  return {
    home,
    world,
    mirrors: new MirrorTable(home),
    session,
    async slipway(words: readonly string[]): Promise<Ended> {
      for (;;) {
        const terminal = await terminals.take();
        terminal.postMessage(words, []);
        const [ended] = await once(terminal, 'message');
        terminals.giveBack(terminal);
        // A new worker first replays the histories of all stories. A person repeats a command that times out meanwhile.
        if (ended.code !== exitCodeOf('noWorker') || Date.now() > killedAt + replayMs) return ended;
      }
    },
    checkHealth: (name: string) => worker.stdin?.write(`${name} ${world.find(name)?.uid}\n`),
    /** Kills the worker between two commands, because no judge could know whether an unanswered command counts. */
    async killWorker(): Promise<void> {
      const all = await Promise.all(threads.map(terminals.take));
      worker.kill('SIGKILL');
      worker = await startWorker(env);
      killedAt = Date.now();
      all.forEach(terminals.giveBack);
    },
    async [Symbol.asyncDispose](): Promise<void> {
      if (worker.kill('SIGKILL')) await once(worker, 'exit');
      await Promise.all([closeSession(session), ...threads.map((thread) => thread.terminate())]);
      stopSimulator();
      await rm(home, { recursive: true });
    },
  };
}

async function startWorker(env: { readonly SLIPWAY_HOME: string }) {
  const path = join(env.SLIPWAY_HOME, 'worker.log');
  await using log = await open(path, 'a');
  const worker = spawn(process.execPath, [...withoutCallStacks, join(import.meta.dirname, 'worker-program.ts')], {
    env,
    stdio: ['pipe', 'pipe', log.fd],
  });
  // A killed worker cannot be asked for a health check. Its successor checks all clusters.
  worker.stdin?.on('error', () => undefined);
  await Promise.race([once(worker.stdout ?? worker, 'data'), once(worker, 'exit')]);
  if (worker.exitCode !== null) throw new Error(await readFile(path, 'utf8'));
  return worker;
}

/** Lends each thing to one caller at a time, in the order of their calls. */
function lend<Thing>(things: readonly Thing[]) {
  const free = [...things];
  const waiting: ((thing: Thing) => void)[] = [];
  return {
    take: async (): Promise<Thing> => free.pop() ?? new Promise<Thing>((resolve) => waiting.push(resolve)),
    giveBack: (thing: Thing): void => (waiting.shift() ?? ((back) => void free.push(back)))(thing),
  };
}
