import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { cp, mkdtemp, open, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { WorkflowNotFoundError, type WorkflowHandle } from '@temporalio/client';
import { expect, inject } from 'vitest';
import { exitCodeOf } from '../../../cli/exit-codes.ts';
import { productRoot } from '../../../client/local/own-program.ts';
import { prepareNamespace } from '../../../client/temporal/prepare-namespace.ts';
import { closeSession, openSession } from '../../../client/temporal/session.ts';
import { createClock } from '../../../simulator/clock.ts';
import { serveSimulator } from '../../start-simulator.ts';
import { namespaceOf } from '../temporal.ts';
import { MirrorTable } from './mirror-table.ts';
import { makeNewerVersion } from './newer-version.ts';
import { kill, startOwnTemporal } from './temporal-server.ts';
import type { Ended } from './terminal-thread.ts';
import { World } from './world.ts';

const replayMs = 5 * 60_000;
/** Longer than the timeout of a heartbeat, than a story's soak, and than the 20 s that Slipway may miss unnoticed. */
const sleepMs = 25_000;
/** Long enough to use up the attempts of a chore. */
const fullDiskMs = 12_000;

/** The folders of the home that a person can put back from a copy. */
const folders = { database: ['temporal'], store: ['store'], home: ['temporal', 'store', 'backups'] } as const;
export type Part = keyof typeof folders;

/** What a running story learns of the installation. The calls come while Slipway's processes stand still. */
export type Listener = {
  readonly faults: string[];
  readonly meet: (mishap: string) => void;
  readonly noteCopy: () => void;
  readonly notePutBack: (part: Part) => void;
};

export type Terminal = (words: readonly string[]) => Promise<Ended>;

export type Installation = Awaited<ReturnType<typeof startInstallation>>;

/**
 * Starts what all stories of a test file share: a simulator, a worker process, and this many terminals for commands. With `hasMishaps` it
 * also starts a Temporal server, because mishaps would harm the other test files on theirs.
 */
export async function startInstallation(terminalCount: number, { hasMishaps }: { readonly hasMishaps: boolean }) {
  const home = await mkdtemp(join(existsSync('/dev/shm') ? '/dev/shm' : tmpdir(), 'slipway-stories-'));
  const temporal = hasMishaps ? await startOwnTemporal(join(home, 'temporal')) : undefined;
  const { address } = temporal ?? inject('temporal');
  const namespace = hasMishaps ? 'default' : namespaceOf(expect.getState().testPath ?? '');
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
  let [root, upgrades] = [productRoot, 0];
  const openTerminal = () => new Worker(join(root, 'test/workflow/stories/terminal-thread.ts'), { env, execArgv: [] });
  const seats = Array.from({ length: terminalCount }, () => ({ terminal: openTerminal() }));
  const terminals = lend(seats);
  const session = await openSession({ address, namespace, origin: 'environment', connection: { address } });
  if (hasMishaps) await prepareNamespace(session, { retain: false });
  let worker = await launch();
  const listeners = new Set<Listener>();
  /** Names of the clusters that stories have deleted since the last copy of the home. */
  const deleted: string[] = [];
  /** When the last mishap ended. Infinity while one lasts. */
  let troubledAt = 0;
  const turns = lend(['the next mishap']);

  /** Starts a worker. If it ends by itself, the running stories fail, and the later ones get a new worker. */
  async function launch(): Promise<ChildProcess> {
    const started = await startWorker(root, env);
    return started.once('exit', (_code, signal) => {
      if (signal === 'SIGKILL' || started !== worker) return;
      for (const listener of listeners) listener.faults.push('rule 7: the worker has ended');
      void suffer('the worker has ended', async () => (worker = await launch()));
    });
  }

  /** Lets one mishap happen after the other. */
  async function suffer(mishap: string, happen: () => Promise<unknown>): Promise<void> {
    const turn = await turns.take();
    troubledAt = Infinity;
    try {
      for (const listener of listeners) listener.meet(mishap);
      await happen();
    } finally {
      troubledAt = Date.now();
      turns.giveBack(turn);
    }
  }

  /** Acts between two commands, because no judge could know whether an unanswered command counts. */
  async function betweenCommands(act: () => Promise<unknown>): Promise<void> {
    const all = await Promise.all(seats.map(terminals.take));
    await act().finally(() => all.forEach(terminals.giveBack));
  }

  function ownTemporal() {
    if (temporal === undefined) throw new Error('this installation was started without mishaps');
    return temporal;
  }

  const signal = (name: NodeJS.Signals) => [worker.kill(name), ownTemporal().signal(name)];

  async function whileFrozen(act: () => Promise<unknown>): Promise<void> {
    signal('SIGSTOP');
    await act().finally(() => signal('SIGCONT'));
  }

  async function whileDown(act: () => Promise<unknown>): Promise<void> {
    await Promise.all([kill(worker), ownTemporal().stop()]);
    // Starts again also after an error, so that one story's fault does not end all later ones.
    await act().finally(async () => {
      await ownTemporal().start();
      await prepareNamespace(session, { retain: false });
      worker = await launch();
    });
  }

  async function slipway(words: readonly string[]): Promise<Ended> {
    for (;;) {
      const seat = await terminals.take();
      const ended = await type(seat.terminal, words);
      terminals.giveBack(seat);
      // A new worker first replays the histories of all stories. A person repeats a command that times out meanwhile.
      if (ended.code !== exitCodeOf('noWorker') || Date.now() > troubledAt + replayMs) return ended;
    }
  }

  const limitFiles = (bytes: string) => execFileSync('prlimit', [`--pid=${worker.pid}`, `--fsize=${bytes}:`]);

  return {
    home,
    world,
    mirrors: new MirrorTable(home),
    session,
    listeners,
    deleted,
    isCalmSince: (time: number): boolean => troubledAt < time,
    slipway,
    /** Deletes a cluster, also one that is protected or has moved on, so that it costs the other stories nothing. */
    async remove(name: string): Promise<void> {
      const remove = async () =>
        (await slipway(['delete', 'cluster', name, '--yes', '--detach', '--allow-data-loss', '--skip-backup'])).code !==
        exitCodeOf('conflict');
      if (!(await remove())) {
        await slipway(['adopt', `cluster/${name}`]);
        await slipway(['annotate', `cluster/${name}`, 'slipway.dev/deletion-protection-']);
        await remove();
      }
      deleted.push(name);
    },
    /** Waits until the mishap is over that keeps commands waiting. */
    async untilUp(): Promise<void> {
      if (troubledAt === Infinity) terminals.giveBack(await terminals.take());
    },
    /** Acts on a workflow through Temporal, unless it has ended. */
    async toWorkflow<Result>(id: string, act: (workflow: WorkflowHandle) => Promise<Result>): Promise<Result | void> {
      const seat = await terminals.take();
      return act(session.client.getHandle(id))
        .catch((error: unknown) => {
          if (!(error instanceof WorkflowNotFoundError)) throw error;
        })
        .finally(() => terminals.giveBack(seat));
    },
    checkHealth: (name: string) => worker.stdin?.write(`${name} ${world.find(name)?.uid}\n`),
    killWorker: () =>
      suffer('the worker is killed', () =>
        betweenCommands(async () => {
          await kill(worker);
          worker = await launch();
        }),
      ),
    loseDatabase: () =>
      suffer("Temporal's database is lost", () => betweenCommands(() => whileDown(() => rm(join(home, 'temporal'), { recursive: true })))),
    /** Copies the home as a snapshot of its file system would. */
    copyHome: () =>
      suffer('the home is copied', () =>
        betweenCommands(() =>
          whileFrozen(async () => {
            await replace(folders.home, { from: home, to: join(home, 'copy') });
            deleted.length = 0;
            for (const listener of listeners) listener.noteCopy();
          }),
        ),
      ),
    putBack: (part: Part) =>
      suffer(`an older ${part} is put back`, () =>
        betweenCommands(() =>
          whileDown(async () => {
            await replace(folders[part], { from: join(home, 'copy'), to: home });
            for (const listener of listeners) listener.notePutBack(part);
          }),
        ),
      ),
    sleep: (meanwhile: () => Promise<unknown>) =>
      suffer('Slipway sleeps', () => betweenCommands(() => whileFrozen(() => Promise.all([meanwhile(), delay(sleepMs)])))),
    /** Lets all writes of the worker fail: to the store, to backups and to its log. Commands go on meanwhile. */
    fillDisk: () =>
      suffer('the disk is full', async () => {
        limitFiles('0');
        await delay(fullDiskMs);
        if (worker.exitCode === null) limitFiles('unlimited');
      }),
    /** Starts a newer worker beside the old one, lets `withOlder` run the older command, and stops the old worker. */
    upgrade: (withOlder: (slipway: Terminal) => Promise<unknown>) =>
      suffer('a newer worker starts', async () => {
        const [olderWorker, olderTerminal] = [worker, openTerminal()];
        root = join(home, `version-${(upgrades += 1)}`);
        await makeNewerVersion(root, upgrades);
        await betweenCommands(async () => {
          for (const seat of seats) {
            await seat.terminal.terminate();
            seat.terminal = openTerminal();
          }
          worker = await launch();
        });
        try {
          await withOlder((words) => type(olderTerminal, words));
        } finally {
          await Promise.all([kill(olderWorker), olderTerminal.terminate()]);
        }
      }),
    async [Symbol.asyncDispose](): Promise<void> {
      await kill(worker);
      await Promise.all([closeSession(session), temporal?.stop(), ...seats.map(({ terminal }) => terminal.terminate())]);
      stopSimulator();
      await rm(home, { recursive: true });
    },
  };
}

async function type(terminal: Worker, words: readonly string[]): Promise<Ended> {
  terminal.postMessage(words, []);
  const [ended] = await once(terminal, 'message');
  return ended;
}

async function replace(names: readonly string[], { from, to }: { readonly from: string; readonly to: string }): Promise<void> {
  for (const name of names) {
    await rm(join(to, name), { recursive: true, force: true });
    if (existsSync(join(from, name))) await cp(join(from, name), join(to, name), { recursive: true });
  }
}

async function startWorker(root: string, env: { readonly SLIPWAY_HOME: string }): Promise<ChildProcess> {
  const path = join(env.SLIPWAY_HOME, 'worker.log');
  await using log = await open(path, 'a');
  const worker = spawn(
    process.execPath,
    ['--import', join(root, 'test/workflow/stories/no-call-stacks.mjs'), join(root, 'test/workflow/stories/worker-program.ts')],
    {
      env,
      stdio: ['pipe', 'pipe', log.fd],
    },
  );
  // A killed worker cannot be asked for a health check. Its successor checks all clusters.
  worker.stdin?.on('error', () => undefined);
  await Promise.race([once(worker.stdout ?? worker, 'data'), once(worker, 'exit')]);
  if (worker.exitCode !== null) throw new Error((await readFile(path, 'utf8')).slice(-4000));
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
