// @ts-check

const largestOutput = 256 * 1024 * 1024;

/**
 * @typedef {object} Options
 * @property {NodeJS.ProcessEnv} [env] all of the program's variables; by default those of this process
 * @property {string} [cwd]
 * @property {number} [timeoutMs]
 * @property {AbortSignal} [signal]
 * @property {(child: import('node:child_process').ChildProcess) => void} [onStart]
 */

/**
 * @typedef {object} Ran
 * @property {Buffer} stdout
 * @property {string} stderr
 * @property {number | undefined} status exit status; undefined if the program was killed or could not be started
 * @property {boolean} isMissing true if there is no such program
 * @property {string | undefined} problem why the program has failed, such as "ended with status 2". It quotes no argument and no output
 */

/**
 * Runs a program to its end. Its standard input is empty, so one that asks for a password fails at once.
 * No error of execa leaves this function, because those quote arguments and output, which may be secret.
 * @param {string} program
 * @param {readonly string[]} args
 * @param {Options} [options] `timeoutMs` and `signal` also kill the program's children
 * @returns {Promise<Ran>}
 * @throws the reason of `signal`, if that has aborted
 */
export async function runProgram(program, args, { env = process.env, cwd = process.cwd(), timeoutMs, signal, onStart } = {}) {
  // Imports execa lazily, because most commands run no program.
  const { execa } = await import('execa');
  signal?.throwIfAborted();
  if ([program, ...args].some((word) => word.includes('\0'))) {
    return { stdout: Buffer.alloc(0), stderr: '', status: undefined, isMissing: false, problem: 'cannot be run with a zero byte' };
  }
  const isLimited = timeoutMs !== undefined || signal !== undefined;
  const running = execa(program, args, {
    env,
    extendEnv: false,
    cwd,
    stdin: 'ignore',
    encoding: 'buffer',
    stripFinalNewline: false,
    maxBuffer: largestOutput,
    reject: false,
    // NODE_DEBUG=execa would otherwise print the arguments.
    verbose: 'none',
    timeout: timeoutMs ?? 0,
    ...(signal && { cancelSignal: signal }),
    // A child that outlives the program would keep its output open, and execa would wait for that.
    killDescendants: isLimited,
    cleanup: isLimited,
  });
  onStart?.(running.nodeChildProcess);
  const result = await running;
  signal?.throwIfAborted();
  return {
    stdout: Buffer.from(result.stdout),
    stderr: Buffer.from(result.stderr).toString(),
    status: result.exitCode,
    isMissing: result.code === 'ENOENT',
    problem: result.failed ? describeFailure(result, timeoutMs) : undefined,
  };
}

/**
 * @param {Pick<import('execa').Result, 'timedOut' | 'isMaxBuffer' | 'signal' | 'exitCode' | 'code'>} result
 * @param {number} [timeoutMs]
 */
function describeFailure({ timedOut, isMaxBuffer, signal, exitCode, code }, timeoutMs = 0) {
  if (timedOut) return `did not end within ${timeoutMs / 1000} s`;
  if (isMaxBuffer) return `printed more than ${largestOutput / 1024 / 1024} MiB`;
  if (signal !== undefined) return `was killed by ${signal}`;
  return exitCode === undefined ? `cannot be run (${code})` : `ended with status ${exitCode}`;
}
