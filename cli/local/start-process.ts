import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync, fstatSync, openSync, readSync, renameSync, statSync } from 'node:fs';
import { SetupError } from '../errors.ts';
import { errnoOf } from './errno.ts';
import { processIdentity } from './process-identity.ts';

/**
 * Milliseconds after which the start of a local process, such as the worker, counts as failed. It is long, because a start can take minutes
 * on a busy host. A process that ends is noticed at once.
 */
export const START_LIMIT_MS = 15 * 60_000;

const LOG_KEPT_BYTES = 20 * 1024 * 1024;
/** Number of bytes to read from the end of a log, because a log can be much larger than the size at which it is rotated. */
const LOG_TAIL_BYTES = 64 * 1024;

export type StartedProcess = {
  readonly pid: number;
  readonly identity: string;
  /** Resolves when the process ends. Does not keep the CLI running. */
  readonly exited: Promise<string>;
};

/**
 * Starts a program in its own session, so that neither Ctrl-C nor closing the terminal ends it. Appends its output to
 * `log`, which only the user can read; a large log is first renamed to `<log>.1`.
 * @throws SetupError if the program cannot be started
 */
export async function startProcess(request: {
  readonly command: string;
  readonly args: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  readonly cwd: string;
  readonly log: string;
}): Promise<StartedProcess> {
  const { command, args, env, cwd, log } = request;
  rotate(log);
  const output = openSync(log, 'a', 0o600);
  let child: ChildProcess;
  try {
    child = spawn(command, args, { cwd, env, detached: true, stdio: ['ignore', output, output] });
    await spawned(child);
  } catch (cause) {
    throw new SetupError({
      what: `${command} cannot be started: ${cause instanceof Error ? cause.message : String(cause)}`,
      unchanged: 'nothing was started',
      next: [errnoOf(cause) === 'ENOENT' ? 'slipway setup' : 'fix that, then run the command again'],
      cause,
    });
  } finally {
    closeSync(output);
  }
  const exited = new Promise<string>((resolve) => {
    child.once('exit', (code, signal) => resolve(signal === null ? `exit status ${code}` : `signal ${signal}`));
  });
  // Lets the CLI exit while the started process keeps running, even after an error.
  child.unref();
  const pid = child.pid ?? 0;
  return { pid, identity: processIdentity(pid) ?? '', exited };
}

async function spawned(child: ChildProcess): Promise<void> {
  await new Promise<void>((resolve, reject) => {
    child.once('spawn', resolve);
    child.once('error', reject);
  });
}

function rotate(log: string): void {
  try {
    if (statSync(log).size > LOG_KEPT_BYTES) renameSync(log, `${log}.1`);
  } catch {
    // The log does not exist yet, so there is nothing to rename.
  }
}

/** Returns the last lines of a log, for an error message. */
export function lastLogLines(log: string, count: number): string {
  try {
    const file = openSync(log, 'r');
    try {
      const tail = Buffer.alloc(LOG_TAIL_BYTES);
      const length = readSync(file, tail, 0, tail.length, Math.max(0, fstatSync(file).size - tail.length));
      return tail.toString('utf8', 0, length).trimEnd().split('\n').slice(-count).join('\n');
    } finally {
      closeSync(file);
    }
  } catch {
    return '';
  }
}
