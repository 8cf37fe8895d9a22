import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { constants, mkdtemp, open, readdir, rm, statfs } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { findLastWords } from '../../domain/kubeadm/last-words.ts';
import { readEnd } from '../store/atomic-files.ts';

const prefix = 'slipway-backup-';

/**
 * Reads the IDs of the running programs, and cleans up when its input ends, as it does when the worker dies. It holds a named pipe open, by
 * which other workers see that the folder is in use.
 */
const guardScript = `trap '' HUP INT TERM PIPE
mkfifo "$1/new" && exec 4<>"$1/new" && mv "$1/new" "$1/guarded"; echo
while read -r line; do running=$line; done
[ -z "$running" ] || kill -9 $running
rm -rf "$1" || { sleep 1; rm -rf "$1"; }`;

/** A private folder for a backup's plain data, with the programs that work in it. Neither outlives the worker. */
export type Scratch = Awaited<ReturnType<typeof makeScratch>>;

export async function makeScratch() {
  const folder = await mkdtemp(join(tmpdir(), prefix));
  const guard = spawn('/bin/sh', ['-c', guardScript, 'sh', folder], { stdio: ['pipe', 'pipe', 'ignore'], detached: true });
  await once(guard, 'spawn');
  await once(guard.stdout, 'readable');
  // The worker cleans up by itself if the guard was killed.
  guard.stdin.on('error', () => undefined);
  const running = new Set<ChildProcess>();
  const tellGuard = (): void => void guard.stdin.write(`${[...running].map(({ pid }) => pid).join(' ')}\n`);
  const adopt = (child: ChildProcess): void => {
    if (child.pid === undefined) return;
    running.add(child.once('exit', () => running.delete(child) && tellGuard()));
    tellGuard();
  };

  return {
    folder,
    /** Ends this program together with the folder. */
    adopt,

    /** Starts a server. It gets none of the worker's variables, because they hold keys, and etcd takes some for its settings. */
    async start(name: string, [program = '', ...args]: readonly string[]) {
      await using log = await open(join(folder, `${name}.log`), 'w');
      const child = spawn(program, args, { cwd: folder, env: {}, stdio: ['ignore', log.fd, log.fd] });
      adopt(child);
      await once(child, 'spawn');
      return new TemporaryServer(name, child, folder);
    },

    async [Symbol.asyncDispose](): Promise<void> {
      await Promise.all([...running].map(async (child) => child.kill('SIGKILL') && new Promise((resolve) => child.once('exit', resolve))));
      await rm(folder, { recursive: true, force: true }).finally(() => guard.stdin.end());
    },
  };
}

/** A temporary etcd or API server has ended, or does not answer. The message has its words. */
export class TemporaryServerError extends Error {
  override readonly name = 'TemporaryServerError';
}

class TemporaryServer {
  readonly #name: string;
  readonly #child: ChildProcess;
  readonly #folder: string;

  constructor(name: string, child: ChildProcess, folder: string) {
    [this.#name, this.#child, this.#folder] = [name, child, folder];
  }

  /** Asks until the server answers. */
  async untilServing<T>(ask: (signal: AbortSignal) => Promise<T>, seconds: number, signal: AbortSignal): Promise<T> {
    const limit = AbortSignal.timeout(seconds * 1000);
    for (;;) {
      signal.throwIfAborted();
      await this.requireRunning();
      if (limit.aborted) throw await this.#explain(`did not serve within ${seconds} s`);
      try {
        return await ask(AbortSignal.any([signal, limit]));
      } catch {
        await sleep(100);
      }
    }
  }

  async requireRunning(): Promise<void> {
    const ended = this.#child.exitCode ?? this.#child.signalCode;
    if (ended !== null) throw await this.#explain(`ended (${ended})`);
  }

  async #explain(what: string): Promise<Error> {
    const log = await readEnd(join(this.#folder, `${this.#name}.log`), 256 * 1024);
    return new TemporaryServerError(`the temporary ${this.#name} ${what}: ${findLastWords(log.toString())}`);
  }
}

/** Removes the folders whose guard has died together with its worker, as in a power failure. */
export async function removeLeftScratch(): Promise<void> {
  for (const name of (await readdir(tmpdir())).filter((each) => each.startsWith(prefix))) {
    try {
      await (await open(join(tmpdir(), name, 'guarded'), constants.O_WRONLY | constants.O_NONBLOCK)).close();
    } catch (error) {
      if (error instanceof Error && 'code' in error && error.code === 'ENXIO') {
        await rm(join(tmpdir(), name), { recursive: true, force: true });
      }
    }
  }
}

/** Returns why there is no room for a snapshot, its restored copy and etcd's log. Undefined: there is. */
export async function findLackOfRoom(snapshotBytes: number): Promise<string | undefined> {
  const { bavail, bsize } = await statfs(tmpdir());
  const [free, needed] = [Math.floor((bavail * bsize) / 1e6), Math.ceil((2 * snapshotBytes) / 1e6) + 200];
  return free >= needed ? undefined : `${tmpdir()} has ${free} MB free, and needs ${needed} MB. Make room, or set the worker's TMPDIR`;
}
