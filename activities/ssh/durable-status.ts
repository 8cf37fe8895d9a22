import type { CommandResult } from '../seams/command-runner.ts';
import { exitCodeOfSignal } from './exit-code.ts';

/** How a durable command's systemd unit ended. Uses systemd's terms (systemd.exec(5), SERVICE_RESULT and EXIT_CODE). */
export type DurableStatus = {
  readonly verdict: 'succeeded' | 'failed' | 'vanished';
  /** systemd's result of the unit: "success", "exit-code", "signal", "timeout", "oom-kill" …, or Slipway's own "silent". */
  readonly result: string;
  /** How the unit's main process ended: "exited", "killed" or "dumped". Empty if it did not start. */
  readonly code: string;
  /** Exit code of the unit's main process, or the name of the signal that ended it. */
  readonly status: string;
};

/** Exit code for a timeout, as timeout(1) returns it. */
export const EXIT_TIMED_OUT = 124;

/** Parses the status file that a durable command leaves on a Machine. Returns undefined if the text has another format. */
export function parseDurableStatus(text: string): DurableStatus | undefined {
  const [verdict] = text.trim().split('\n');
  if (verdict !== 'succeeded' && verdict !== 'failed' && verdict !== 'vanished') {
    return undefined;
  }
  const field = (name: string): string => new RegExp(`^${name}=(.*)$`, 'm').exec(text)?.[1] ?? '';
  return { verdict, result: field('result'), code: field('code'), status: field('status') };
}

type EndedCommand = {
  readonly status: DurableStatus;
  readonly stdout: string;
  readonly stderr: string;
  readonly timeoutSeconds: number;
  readonly silenceSeconds?: number;
};

/**
 * Converts a durable command's systemd status into a command result. The exit code is 124 after a timeout and 128 + n after signal n.
 * Details that an exit code cannot express are appended to stderr as a last line.
 */
export function toCommandResult({ status, stdout, stderr, timeoutSeconds, silenceSeconds }: EndedCommand): CommandResult {
  const note = (text: string): string => `${stderr}${stderr === '' || stderr.endsWith('\n') ? '' : '\n'}slipway: ${text}\n`;
  if (status.verdict === 'succeeded') {
    return { exitCode: 0, stdout, stderr };
  }
  if (status.result === 'timeout' || status.result === 'silent') {
    const limit = status.result === 'silent' ? `${silenceSeconds} s without output` : `${Math.ceil(timeoutSeconds)} s`;
    return { exitCode: EXIT_TIMED_OUT, stdout, stderr: note(`timed out: stopped with all its processes after ${limit}`) };
  }
  if (status.code === 'exited' && /^[0-9]+$/.test(status.status)) {
    // The unit failed although its process exited with 0, so the result must not look like a success.
    const exitCode = Number(status.status) || 1;
    return { exitCode, stdout, stderr: status.result === 'exit-code' ? stderr : note(`ended by systemd: ${status.result}`) };
  }
  if (status.code === 'killed' || status.code === 'dumped') {
    const why = status.result === 'oom-kill' ? 'killed for lack of memory' : `killed by SIG${status.status}`;
    return { exitCode: exitCodeOfSignal(status.status), stdout, stderr: note(why) };
  }
  return { exitCode: 255, stdout, stderr: note(`could not be run: ${status.result || 'no reason given'}`) };
}
