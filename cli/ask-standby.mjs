// @ts-check
/** Has `get` and `describe` answered by a process that has loaded Temporal's client already, because that is most of their time (ADR 64). */
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { slipwayHome } from '../config/tool-paths.mjs';

/** @typedef {{readonly isTTY: boolean, readonly columns: number}} Screen */
/** @typedef {{code: string, words: string[], cwd: string, env: NodeJS.ProcessEnv, stdout: Screen, stderr: Screen}} Question */
/** @typedef {{readonly to?: 'stdout' | 'stderr', readonly text?: string, readonly exitCode?: number}} Part of an answer */

export const standbySocket = () => join(slipwayHome(), 'run', 'standby.sock');

const plainFlag = /^(-[ol].*|--(output|cluster|selector|no-headers|blocked|show-conditions|grouping)(=.*)?)$/;
const longestSocket = 100;
const takenWithinMs = 1000;

const isPlain = (/** @type {string} */ word) => (word.startsWith('-') ? plainFlag.test(word) : !/^(kubeconfig|manifest)/i.test(word));

/**
 * True for a command that prints no secret, writes no file, asks nothing, and ends by itself.
 * @param {readonly string[]} words
 */
export function isForStandby([verb = '', ...rest]) {
  return ['get', 'describe'].includes(verb) && rest.every(isPlain);
}

/**
 * Runs a command in the standby. If that does not take it, runs it here, and leaves a standby behind for the next.
 * @param {string} code identifies this build of the CLI
 * @param {() => Promise<unknown>} runHere
 */
export async function runInStandby(code, runHere) {
  const words = process.argv.slice(2);
  const outcome = isForStandby(words) && hasClosedServer() ? await ask(code, words) : 'declined';
  if (outcome !== 'answered') await runHere();
  if (outcome !== 'absent' || process.exitCode) return;
  rmSync(standbySocket(), { force: true });
  const options = { cwd: '/', env: { SLIPWAY_HOME: slipwayHome(), ...pick('HOME', 'PATH', 'SLIPWAY_CACHE') }, detached: true };
  const { spawn } = process.getBuiltinModule('node:child_process');
  spawn(process.execPath, [join(import.meta.dirname, 'bin.mjs'), '__standby', code], { ...options, stdio: 'ignore' })
    .on('error', () => undefined)
    .unref();
}

const pick = (/** @type {string[]} */ ...names) => Object.fromEntries(names.map((name) => [name, process.env[name]]));

function hasClosedServer() {
  try {
    return (
      standbySocket().length <= longestSocket && JSON.parse(readFileSync(join(slipwayHome(), 'run', 'temporal.json'), 'utf8')).isClosed
    );
  } catch {
    return false;
  }
}

const screenOf = (/** @type {Screen} */ { isTTY, columns }) => ({ isTTY, columns });

/**
 * @param {string} code
 * @param {string[]} words
 * @returns {Promise<'answered' | 'declined' | 'absent'>} A standby declines while it is busy. One of another build declines and ends.
 */
function ask(code, words) {
  /** @type {Question} */
  const question = {
    code,
    words,
    cwd: process.cwd(),
    env: process.env,
    stdout: screenOf(process.stdout),
    stderr: screenOf(process.stderr),
  };
  const socket = process.getBuiltinModule('node:net').connect(standbySocket()).setEncoding('utf8');
  socket.setTimeout(takenWithinMs, () => socket.destroy()).write(`${JSON.stringify(question)}\n`);
  let [isPresent, rest] = [false, ''];
  /** @type {Part[]} */
  const parts = [];
  socket.on('connect', () => (isPresent = true)).on('error', () => undefined);
  socket.on('data', (/** @type {string} */ chunk) => {
    socket.setTimeout(0);
    const lines = chunk.split('\n');
    lines[0] = rest + lines[0];
    rest = lines.pop() ?? '';
    for (const line of lines) {
      /** @type {Part} */
      const part = JSON.parse(line);
      // The result waits for the end, so that it is printed once even if the standby dies.
      if (part.to === 'stderr' && parts.length === 0) process.stderr.write(part.text ?? '');
      else if (part.to !== undefined || part.exitCode !== undefined) parts.push(part);
    }
  });
  return new Promise((resolve) => {
    socket.on('close', () => {
      const exitCode = parts.at(-1)?.exitCode;
      if (exitCode === undefined) return resolve(isPresent ? 'declined' : 'absent');
      for (const { to, text = '' } of parts) if (to !== undefined) process[to].write(text);
      process.exitCode = exitCode;
      resolve('answered');
    });
  });
}
