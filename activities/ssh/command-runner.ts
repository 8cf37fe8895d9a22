import { defined } from '../../api/defined.ts';
import type { CommandResult, CommandRunner, RemoteFile, RunOptions, SshTarget } from '../seams/command-runner.ts';
import { SshInputIncompleteError, WriteFilesError } from './command-errors.ts';
import { createConnectionPool, type PoolLimits, type SshKeys, type SshLog } from './connection-pool.ts';
import { exec } from './exec.ts';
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
const DEFAULT_LIMITS: SshLimits = {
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
 * Runs commands on Machines as root over SSH. Each Machine has one connection, opened on demand and closed when idle,
 * with a session for each command. Throws the errors of errors.ts and command-errors.ts; an aborted signal rejects
 * immediately with its own reason.
 *
 * After an abort or timeout, the Machine stops a `run` command once its time is up. A durable command continues, and a
 * later attempt attaches to it.
 */
export function createSshCommandRunner(options: SshCommandRunnerOptions): CommandRunner {
  const limits = { ...DEFAULT_LIMITS, ...options.limits };
  const pool = createConnectionPool({
    keys: options.keys,
    limits,
    ...defined({ log: options.log }),
  });

  const run = (target: SshTarget, script: string, { signal, timeoutMs, input }: RunOptions): Promise<CommandResult> => {
    const calledAt = performance.now();
    const framed = frameScript({
      user: target.user,
      script,
      ...defined({ input }),
      // The Machine kills the script 2 s after the worker's own timeout, so that the error always comes from the worker's timeout.
      limitSeconds: timeoutMs / SECOND + 2,
    });
    return pool.use(target, { signal, timeoutMs }, async (connection) => {
      const [stdout, stderr] = [createOutputTail(), createOutputTail()];
      const exitCode = await exec(connection, {
        target,
        ...framed,
        signal,
        timeoutMs: Math.max(1, timeoutMs - (performance.now() - calledAt)),
        timeoutFrom: 'start',
        onStdout: stdout.append,
        onStderr: stderr.append,
      });
      const result = { exitCode, stdout: stdout.text(), stderr: stderr.text() };
      if (exitCode === INCOMPLETE.exitCode && result.stderr.includes(INCOMPLETE.prefix)) {
        throw new SshInputIncompleteError(target, result.stderr);
      }
      return result;
    });
  };

  return {
    run: async (target, script, runOptions) => {
      runOptions.signal.throwIfAborted();
      return run(target, script, runOptions);
    },
    stream: async (target, script, { signal, onChunk }) => {
      signal.throwIfAborted();
      const { connectTimeoutMs, silenceMs } = limits;
      return pool.use(target, { signal, timeoutMs: connectTimeoutMs }, async (connection) => {
        const stderr = createOutputTail();
        const exitCode = await exec(connection, {
          target,
          ...frameScript({ user: target.user, script }),
          signal,
          timeoutMs: silenceMs,
          timeoutFrom: 'last-output',
          onStdout: onChunk,
          onStderr: stderr.append,
        });
        return { exitCode, stderr: stderr.text() };
      });
    },
    send: async (target, script, { signal, input }) => {
      signal.throwIfAborted();
      const { connectTimeoutMs, silenceMs } = limits;
      return pool.use(target, { signal, timeoutMs: connectTimeoutMs }, async (connection) => {
        const [stdout, stderr] = [createOutputTail(), createOutputTail()];
        const exitCode = await exec(connection, {
          target,
          // Sends the script without input of its own, so that it reads the streamed data that follows it on standard input.
          ...frameScript({ user: target.user, script }),
          stdinRest: input,
          signal,
          timeoutMs: silenceMs,
          timeoutFrom: 'last-output',
          onStdout: stdout.append,
          onStderr: stderr.append,
        });
        return { exitCode, stdout: stdout.text(), stderr: stderr.text() };
      });
    },
    runDurable: async (target, command, { signal, onOutput }) => {
      signal.throwIfAborted();
      const { connectTimeoutMs: timeoutMs, silenceMs } = limits;
      const { operationsDirectory } = options;
      return pool.use(target, { signal, timeoutMs }, (connection) =>
        runDurable(connection, {
          target,
          command,
          signal,
          onOutput,
          silenceMs,
          ...defined({ operationsDirectory }),
        }),
      );
    },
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
