import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, renameSync, statSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { LOG_KEPT_BYTES } from '../../config/tool-paths.mjs';
import { errnoOf, messageOf, SetupError } from '../errors.ts';
import { processIdentity } from '../../config/process-identity.mjs';

/**
 * Timeout for the start of a local process, such as the worker. It is long, because a start can take minutes on a busy host. A crash is
 * still detected immediately.
 */
export const START_LIMIT_MS = 15 * 60_000;

export type StartedProcess = {
  readonly pid: number;
  readonly identity: string;
  /** Resolves when the process ends. Does not keep the CLI running. */
  readonly exited: Promise<string>;
};

/**
 * Starts a program in its own session, so that neither Ctrl-C nor closing the terminal ends it. Appends its output to
 * `log`, which only the user can read; a large log is first renamed to `<log>.1`. Later the worker rotates it, which relies on the append mode.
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
  if ((statSync(log, { throwIfNoEntry: false })?.size ?? 0) > LOG_KEPT_BYTES) renameSync(log, `${log}.1`);
  const output = openSync(log, 'a', 0o600);
  let child: ChildProcess;
  try {
    child = spawn(command, args, { cwd, env, detached: true, stdio: ['ignore', output, output] });
    await once(child, 'spawn');
  } catch (cause) {
    throw new SetupError({
      what: `${command} cannot be started: ${messageOf(cause)}`,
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

/**
 * Polls a process that was just started until `isReady` is true.
 * @throws the error that `failure` returns, if the process exits or the start times out
 */
export async function untilReady(
  { exited }: StartedProcess,
  isReady: () => boolean | Promise<boolean>,
  failure: (ended: string | undefined) => SetupError,
): Promise<void> {
  let ended: string | undefined;
  void exited.then((how) => (ended = how));
  const deadline = Date.now() + START_LIMIT_MS;
  while (!(await isReady())) {
    if (ended !== undefined || Date.now() >= deadline) throw failure(ended);
    await delay(25);
  }
}
