// @ts-check
/** Runs a program of `npm test`, and ends it if it hangs. */
import { spawn } from 'node:child_process';
import { delimiter, join } from 'node:path';
import { describeTime } from './describe-time.mjs';

/**
 * `deadline`: time in epoch milliseconds at which all programs must have ended. `silentMs`: milliseconds without output
 * after which a program counts as hung. `write`: receives its output.
 * @typedef {{root: string, deadline: number, silentMs: number, write: (text: string) => void, env?: Readonly<Record<string, string>>}} Limits
 */
/** @typedef {{ok: boolean, note: string}} Ended */

/** @type {Set<import('node:child_process').ChildProcess>} */
const running = new Set();

/** Ends all running programs with their child processes. */
export function stopRunning() {
  for (const child of running) stop(child);
}

/** @param {import('node:child_process').ChildProcess} child */
function stop({ pid }) {
  if (pid === undefined) return;
  try {
    process.kill(-pid, 'SIGKILL');
  } catch (error) {
    // kill() fails if the process has just ended.
    if (!(error instanceof Error) || !('code' in error) || error.code !== 'ESRCH') throw error;
  }
}

/**
 * @param {readonly string[]} command
 * @param {Limits} limits
 * @returns {Promise<Ended>}
 */
export function spawnWatched([program = '', ...args], { root, deadline, silentMs, write, env = {} }) {
  if (deadline <= Date.now()) return Promise.resolve({ ok: false, note: 'not run: the time for all checks was used up' });
  return new Promise((resolve) => {
    // A process group of its own, so that everything a test has started can be ended with it.
    const child = spawn(program, args, {
      cwd: root,
      stdio: ['ignore', 'pipe', 'pipe'],
      detached: true,
      env: { ...environment(root), ...env },
    });
    running.add(child);
    let stopped = '';
    /** @param {string} why */
    const end = (why) => {
      stopped = why;
      stop(child);
    };
    const whole = setTimeout(end, deadline - Date.now(), 'stopped: the time for all checks was used up');
    const silence = setTimeout(end, silentMs, `stopped: it hung, and wrote nothing for ${describeTime(silentMs)}`);
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding('utf8').on('data', (text) => {
        silence.refresh();
        write(text);
      });
    }
    /** @param {boolean} ok @param {string} note */
    const settle = (ok, note) => {
      clearTimeout(whole);
      clearTimeout(silence);
      running.delete(child);
      resolve({ ok, note: stopped || note });
    };
    child.once('error', (error) => settle(false, error.message));
    // Remaining child processes would keep the output open.
    child.once('exit', () => stop(child));
    child.once('close', (code, signal) =>
      settle(code === 0, code === 0 ? '' : signal === null ? `exit code ${code}` : `ended by ${signal}`),
    );
  });
}

/**
 * @param {string} root
 * @returns {NodeJS.ProcessEnv}
 */
function environment(root) {
  const path = `${join(root, 'node_modules', '.bin')}${delimiter}${process.env['PATH'] ?? ''}`;
  const coloured = process.stdout.isTTY && !process.env['NO_COLOR'] ? { FORCE_COLOR: '1' } : {};
  // With CI set, Vitest neither writes missing golden files nor accepts `only`.
  return { ...process.env, ...coloured, CI: 'true', PATH: path };
}
