import { createLineScrubber } from '../../domain/secrets/scrub.ts';
import type { CommandResult, DurableCommand, SshTarget } from '../seams/command-runner.ts';
import { DurableCommandRefusedError, DurableCommandVanishedError, FencedAttemptError } from './command-errors.ts';
import type { SshConnection } from './connection.ts';
import { FrameError, createFrameReader } from './durable-frames.ts';
import { renderDurableScript } from './durable-script.ts';
import { parseDurableStatus, toCommandResult, type DurableStatus } from './durable-status.ts';
import { SshConnectionLostError } from './errors.ts';
import { exec } from './exec.ts';
import { frameScript } from './framed-script.ts';
import { createLineSplitter } from './line-splitter.ts';
import { createOutputTail } from './output-tail.ts';

type RunDurableRequest = {
  readonly target: SshTarget;
  readonly command: DurableCommand;
  readonly signal: AbortSignal;
  readonly onOutput: (line: string) => void;
  /**
   * Milliseconds without any byte from the Machine after which the attempt fails. The Machine sends a heartbeat every
   * few seconds.
   */
  readonly silenceMs: number;
  /** Folder in which the Machine keeps the state of durable commands. Defaults to OPERATIONS_DIRECTORY. */
  readonly directory: string | undefined;
};

/**
 * Starts a durable command on a Machine, or attaches to it, over one SSH connection. The command keeps running after an abort, a lost
 * connection or a worker crash. Secrets are removed from lines passed to `onOutput`, but not from the result's stdout and stderr.
 */
export async function runDurable(connection: SshConnection, request: RunDurableRequest): Promise<CommandResult> {
  const { target, command, signal, silenceMs } = request;
  const { operation } = command;
  const streams = { o: createStream(request.onOutput), e: createStream(request.onOutput) };
  const readFrames = createFrameReader();
  let status: DurableStatus | undefined;
  let refusal: string | undefined;

  const framed = frameScript({ user: request.target.user, script: renderDurableScript(command, request.directory) });
  // Error output of the Machine's shell itself. The standard error of the durable command arrives in frames.
  const complaints = createOutputTail();
  await exec(connection, {
    target,
    ...framed,
    signal,
    timeoutMs: silenceMs,
    timeoutFrom: 'last-output',
    onStderr: complaints.append,
    onStdout: (chunk) => {
      for (const { type, body } of readFrames(chunk)) {
        if (type === 'o' || type === 'e') {
          streams[type].push(body);
        } else if (type === 'r') {
          status = parseDurableStatus(body.toString());
        } else if (type === 'x') {
          refusal = body.toString();
        }
      }
    },
  }).catch((error: unknown) => {
    if (error instanceof FrameError) {
      throw new DurableCommandRefusedError({ target, operation, reason: error.message, outcome: 'unknown' });
    }
    throw error;
  });

  if (refusal !== undefined) {
    throw explainRefusal(target, command, refusal);
  }
  if (status === undefined) {
    const reason = `the Machine's shell ended without a result: ${complaints.text().trim() || 'it printed no error'}`;
    throw new SshConnectionLostError({ target, reason, outcome: 'unknown' });
  }
  const [stdout, stderr] = [streams.o.end(), streams.e.end()];
  if (status.verdict === 'vanished') {
    throw new DurableCommandVanishedError(target, operation);
  }
  return toCommandResult({ ...command, status, stdout, stderr });
}

/** Collects a remote command's stdout or stderr: keeps its last bytes, and passes each line without secrets to `onOutput`. */
function createStream(onOutput: (line: string) => void): { push: (bytes: Buffer) => void; end: () => string } {
  const tail = createOutputTail();
  const scrubLine = createLineScrubber();
  const lines = createLineSplitter((line) => {
    const shown = scrubLine(line);
    if (shown !== undefined) {
      onOutput(shown);
    }
  });
  return {
    push: (bytes) => {
      tail.append(bytes);
      lines.push(bytes);
    },
    end: () => {
      lines.end();
      return tail.text();
    },
  };
}

function explainRefusal(target: SshTarget, { operation, generation }: DurableCommand, refusal: string): Error {
  const fenced = /^fenced ([0-9]+)$/.exec(refusal);
  if (fenced !== null) {
    return new FencedAttemptError({ target, operation, generation, recorded: Number(fenced[1]) });
  }
  // systemd did not confirm the start in time, so the command may still start.
  const outcome = refusal.startsWith('start-failed') ? 'unknown' : 'unchanged';
  return new DurableCommandRefusedError({ target, operation, reason: refusal.trim(), outcome });
}
