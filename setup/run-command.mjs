// @ts-check
import { spawn } from 'node:child_process';
import { setMaxListeners } from 'node:events';
import { accessSync, constants, createWriteStream, statSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { finished } from 'node:stream/promises';
import { delimiter, dirname } from 'node:path';

const keptLines = 20;

/** A program failed or could not be started. */
export class CommandError extends Error {
  /**
   * @param {{command: string, status: string, tail: readonly string[], cause?: unknown}} outcome
   */
  constructor({ command, status, tail, cause }) {
    super(`${command}: ${status}${tail.length > 0 ? `\n    ${tail.join('\n    ')}` : ''}`, { cause });
    this.name = 'CommandError';
    this.status = status;
    this.tail = tail;
  }
}

/**
 * @typedef {object} CommandOptions
 * @property {string} [cwd]
 * @property {NodeJS.ProcessEnv} [env] variables to add to this process's environment
 * @property {string} [log] file that receives everything the program prints
 * @property {number} [timeoutMs]
 * @property {string} [input]
 * @property {(line: string) => void} [onLine] each line of stdout and stderr
 * @property {boolean} [tidiesUp] true for clean-up programs, which may start even while set-up is stopping
 */

/** Running programs. They are ended when this process is asked to stop. */
const running = new Set();
const stop = new AbortController();

/** Signal that aborts when set-up is stopping and no new program may start. */
export const stopping = stop.signal;
// Each download listens to it, and Node warns of more than ten listeners.
setMaxListeners(100, stopping);

/**
 * Runs a program and returns its standard output.
 * @param {string} command
 * @param {readonly string[]} args
 * @param {CommandOptions} [options]
 * @returns {Promise<string>}
 * @throws {CommandError}
 */
export async function runCommand(command, args, { cwd, env, log, timeoutMs = 45 * 60_000, input, onLine, tidiesUp = false } = {}) {
  if (log !== undefined) await mkdir(dirname(log), { recursive: true });
  // Nothing may be awaited from here to the start, or endAllCommands could miss the program.
  if (stopping.aborted && !tidiesUp) throw new CommandError({ command, status: 'not started: set-up is stopping', tail: [] });
  const sink = log === undefined ? undefined : createWriteStream(log, { flags: 'a' });
  sink?.write(`\n$ ${[command, ...args].join(' ')}\n`);
  /** @type {string[]} */
  const tail = [];
  const name = [command.split('/').at(-1), ...args.slice(0, 2)].join(' ');
  try {
    return await new Promise((resolve, reject) => {
      const child = spawn(command, args, {
        cwd,
        env: { ...process.env, ...env },
        stdio: [input === undefined ? 'ignore' : 'pipe', 'pipe', 'pipe'],
        // The program gets a process group of its own, so that its children can be ended with it.
        detached: true,
      });
      running.add(child);
      let stdout = '';
      let timedOut = false;
      const timer = setTimeout(() => {
        timedOut = true;
        endGroup(child);
      }, timeoutMs);
      const takeLines = splitLines((line) => {
        tail.push(line);
        if (tail.length > keptLines) tail.shift();
        onLine?.(line);
      });
      child.stdout?.setEncoding('utf8').on('data', (/** @type {string} */ text) => {
        stdout += text;
        sink?.write(text);
        takeLines(text);
      });
      child.stderr?.setEncoding('utf8').on('data', (/** @type {string} */ text) => {
        sink?.write(text);
        takeLines(text);
      });
      child.stdin?.on('error', () => undefined).end(input);
      child.on('error', (cause) => reject(new CommandError({ command: name, status: cause.message, tail, cause })));
      child.on('close', (code, signal) => {
        clearTimeout(timer);
        running.delete(child);
        if (code === 0 && !timedOut) return resolve(stdout);
        const ended = signal === null ? `exit status ${code}` : `ended by ${signal}`;
        const status = timedOut ? `timed out after ${Math.round(timeoutMs / 1000)} s` : ended;
        reject(new CommandError({ command: name, status, tail }));
      });
    });
  } finally {
    // Waits until the log is on disk, because errors refer to it.
    if (sink !== undefined) await finished(sink.end());
  }
}

/**
 * Like runCommand, but returns undefined if the program is missing or fails.
 * @param {string} command
 * @param {readonly string[]} args
 * @param {CommandOptions} [options]
 */
export async function tryCommand(command, args, options) {
  try {
    return await runCommand(command, args, { timeoutMs: 20_000, ...options });
  } catch (error) {
    if (error instanceof CommandError) return undefined;
    throw error;
  }
}

/** Ends all child processes of set-up. Afterwards only cleanup commands may start. */
export function endAllCommands() {
  stop.abort();
  for (const child of running) endGroup(child);
}

/** @param {import('node:child_process').ChildProcess} child */
function endGroup(child) {
  if (child.pid === undefined) return;
  try {
    process.kill(-child.pid, 'SIGTERM');
  } catch {
    // kill() fails if the program has ended by itself.
  }
}

/** @param {(line: string) => void} take */
function splitLines(take) {
  let rest = '';
  return (/** @type {string} */ text) => {
    const lines = (rest + text).split(/[\r\n]+/);
    rest = lines.pop() ?? '';
    for (const line of lines) if (line.trim() !== '') take(line);
  };
}

/** @param {NodeJS.ProcessEnv} [env] */
export function foldersOnPath(env = process.env) {
  return (env['PATH'] ?? '').split(delimiter).filter((folder) => folder !== '');
}

/**
 * True if the path is a file that this user may execute.
 * @param {string} path
 */
export function isProgram(path) {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
