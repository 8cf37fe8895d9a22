import { defined } from '../../api/defined.ts';
import type { CommandResult, CommandRunner, RemoteFile, SshTarget } from '../seams/command-runner.ts';
import { SshInputIncompleteError, WriteFilesError } from './command-errors.ts';
import { createConnectionPool, type PoolLimits, type SshKeys, type SshLog } from './connection-pool.ts';
import type { SshConnection } from './connection.ts';
import { exec, type ExecRequest } from './exec.ts';
import { INCOMPLETE, frameScript } from './framed-script.ts';
import { createOutputTail } from './output-tail.ts';
import { runDurable } from './run-durable.ts';
import { renderWriteFiles } from './write-files-script.ts';

const SECOND = 1000;

/** Timeouts and limits of SSH connections. Fields ending in Ms are milliseconds. */
export type SshLimits = PoolLimits & {
  /**
   * Milliseconds to wait for any output from a Machine that runs a durable command. The Machine sends a heartbeat every
   * 4 s.
   */
  readonly silenceMs: number;
};

/** With these keepalive limits, SSH detects a frozen Machine after (3 + 1) × 5 s. */
export const DEFAULT_LIMITS: SshLimits = {
  connectTimeoutMs: 10 * SECOND,
  keepaliveIntervalMs: 5 * SECOND,
  keepaliveCountMax: 3,
  idleMs: 60 * SECOND,
  silenceMs: 60 * SECOND,
};

export type SshCommandRunnerOptions = {
  readonly keys: SshKeys;
  readonly log?: SshLog;
  readonly limits?: Partial<SshLimits>;
  /** Folder in which Machines keep the state of durable commands. */
  readonly operationsDirectory?: string;
};

/**
 * Runs commands on Machines as root over SSH, with one connection per Machine that opens on demand and closes when idle. An abort rejects
 * immediately with the signal's reason, but does not stop the remote command: a plain command runs until its timeout, and a durable command
 * continues so that a retry can attach to it. Throws the errors of errors.ts and command-errors.ts.
 */
export function createSshCommandRunner(options: SshCommandRunnerOptions): CommandRunner {
  const limits = { ...DEFAULT_LIMITS, ...options.limits };
  const pool = createConnectionPool({ ...options, limits });

  const run: CommandRunner['run'] = async (target, script, { signal, timeoutMs, input }) => {
    const calledAt = performance.now();
    // The Machine kills the script 2 s after the worker's own timeout, so that the error always comes from the worker's timeout.
    const framed = frameScript({ user: target.user, script, ...defined({ input }), limitSeconds: timeoutMs / SECOND + 2 });
    const result = await pool.use(target, { signal, timeoutMs }, (connection) => {
      const leftMs = Math.max(1, timeoutMs - (performance.now() - calledAt));
      return collect(connection, { target, ...framed, signal, timeoutMs: leftMs, timeoutFrom: 'start' });
    });
    if (result.exitCode === INCOMPLETE.exitCode && result.stderr.includes(INCOMPLETE.prefix)) {
      throw new SshInputIncompleteError(target, result.stderr);
    }
    return result;
  };

  /** Runs a script that streams data to or from a Machine. It has no total timeout, and only times out if no data flows. */
  const transfer = (target: SshTarget, script: string, request: Pick<Collected, 'signal' | 'stdinRest' | 'onStdout'>) =>
    pool.use(target, { signal: request.signal, timeoutMs: limits.connectTimeoutMs }, (connection) => {
      // The script gets no buffered input, so that it reads the streamed data directly from the SSH session's standard input.
      const framed = frameScript({ user: target.user, script });
      return collect(connection, { target, ...framed, ...request, timeoutMs: limits.silenceMs, timeoutFrom: 'last-output' });
    });

  return {
    run,
    stream: async (target, script, { signal, onChunk, input }) => {
      const { exitCode, stderr } = await transfer(target, script, { signal, onStdout: onChunk, ...defined({ stdinRest: input }) });
      return { exitCode, stderr };
    },
    send: (target, script, { signal, input }) => transfer(target, script, { signal, stdinRest: input }),
    runDurable: (target, command, { signal, onOutput }) =>
      pool.use(target, { signal, timeoutMs: limits.connectTimeoutMs }, (connection) =>
        runDurable(connection, { target, command, signal, onOutput, silenceMs: limits.silenceMs, directory: options.operationsDirectory }),
      ),
    writeFiles: async (target, files, runOptions) => {
      runOptions.signal.throwIfAborted();
      if (files.length === 0) {
        return;
      }
      const { script, input } = renderWriteFiles(files);
      checkFilesWritten(target, files, await run(target, script, { ...runOptions, input }));
    },
    forget: pool.forget,
    close: pool.close,
  };
}

type Collected = Omit<ExecRequest, 'onStdout' | 'onStderr'> & Partial<Pick<ExecRequest, 'onStdout'>>;

/** Runs a command and returns its exit code and the end of its output. If the caller passes `onStdout`, stdout goes there instead. */
async function collect(connection: SshConnection, request: Collected): Promise<CommandResult> {
  const [stdout, stderr] = [createOutputTail(), createOutputTail()];
  const exitCode = await exec(connection, { onStdout: stdout.append, onStderr: stderr.append, ...request });
  return { exitCode, stdout: stdout.text(), stderr: stderr.text() };
}

/** Checks the result of the script that writes files. @throws WriteFilesError with the name of the failed file */
function checkFilesWritten(target: SshTarget, files: readonly RemoteFile[], result: CommandResult): void {
  if (result.exitCode === 0) {
    return;
  }
  const said = result.stdout.split('\n');
  const count = (word: string): number => said.filter((line) => line === word).length;
  const written = count('written');
  const isPlacing = said.lastIndexOf('placing') > said.lastIndexOf('prepared');
  const failed = files[isPlacing ? written : count('prepared')] ?? files[written];
  throw new WriteFilesError({ target, path: failed?.path ?? '', written, result });
}
