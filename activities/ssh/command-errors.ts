import type { CommandResult, SshTarget } from '../seams/command-runner.ts';
import { lastLines } from './last-lines.ts';
import { scrub } from '../../domain/secrets/scrub.ts';
import { SshError, type RemoteOutcome } from './errors.ts';

/** A script or its input was truncated on its way over SSH, so the Machine did not run the script. */
export class SshInputIncompleteError extends SshError {
  override readonly name = 'SshInputIncompleteError';

  constructor(target: SshTarget, stderr: string) {
    super({
      target,
      what: `the script or its input arrived incomplete: ${lastLines(stderr, 3)}.`,
      outcome: 'unchanged',
      next: 'Check that /run has free space there.',
    });
  }
}

/** A command ended with an exit code that is not 0. Activities throw this; `run` itself resolves with any exit code. */
export class CommandFailedError extends SshError {
  override readonly name = 'CommandFailedError';

  /** `what` is the name of the failed command in the error message, for example "kubeadm init". */
  constructor({ target, what, result, next }: { target: SshTarget; what: string; result: CommandResult; next: string }) {
    const output = lastLines(scrub(result.stderr), 8) || lastLines(scrub(result.stdout), 8);
    // Puts the program's last output line into the error's first line, because lists and progress displays show only that line.
    const last = lastLines(output, 1).trim().replace(/[.:]$/, '');
    const more = output.includes('\n') ? ` Its last lines:\n${output}\n` : '';
    super({
      target,
      what: `${what} failed with exit code ${result.exitCode}${last === '' ? '' : `: ${last}`}.${more}`,
      outcome: 'failed',
      next,
    });
  }
}

/** Files could not be written: missing permission, full disk, unknown owner, or a folder with the file's name. */
export class WriteFilesError extends SshError {
  override readonly name = 'WriteFilesError';
  /** Path of the file that could not be written. This file and all files after it in the request are unchanged. */
  readonly path: string;

  constructor({ target, path, written, result }: { target: SshTarget; path: string; written: number; result: CommandResult }) {
    const reason = lastLines(scrub(result.stderr), 3) || `exit code ${result.exitCode}`;
    super({
      target,
      what: `cannot write ${path}: ${reason}. ${written} of the files were written, this one was not.`,
      outcome: 'failed',
      next: 'Check free space and permissions there; writing the same files again is safe.',
    });
    this.path = path;
  }
}

/** A newer attempt of the same command has already reached the Machine, so this outdated attempt must stop. */
export class FencedAttemptError extends SshError {
  override readonly name = 'FencedAttemptError';
  readonly generation: number;
  readonly recorded: number;

  constructor({ target, operation, generation, recorded }: { target: SshTarget; operation: string; generation: number; recorded: number }) {
    super({
      target,
      what: `attempt ${generation} of the command ${operation} was refused, because the later attempt ${recorded} has taken over.`,
      outcome: 'unchanged',
      next: 'The earlier attempt stops.',
      isFinal: true,
    });
    this.generation = generation;
    this.recorded = recorded;
  }
}

/** The Machine did not start a durable command, because systemd or the disk refused it or gave no answer. */
export class DurableCommandRefusedError extends SshError {
  override readonly name = 'DurableCommandRefusedError';

  constructor({ target, operation, reason, outcome }: { target: SshTarget; operation: string; reason: string; outcome: RemoteOutcome }) {
    super({
      target,
      what: `the command ${operation} was not started: ${reason}.`,
      outcome,
      next: 'The next attempt first checks the state of the Machine.',
    });
  }
}

/** A durable command's systemd unit ended without an exit status, because the Machine rebooted or its disk is full. */
export class DurableCommandVanishedError extends SshError {
  override readonly name = 'DurableCommandVanishedError';

  constructor(target: SshTarget, operation: string) {
    super({
      target,
      what: `the command ${operation} disappeared without an exit status.`,
      outcome: 'unknown',
      next: 'The next attempt cleans up and starts it again.',
    });
  }
}
