import { architectures } from '../../api/versions.mjs';
import { architectureOf, type Host } from '../../domain/hosts/host.ts';
import { scrub } from '../../domain/secrets/scrub.ts';
import type { CommandResult, CommandRunner, RunOptions } from '../seams/command-runner.ts';
import { CommandFailedError } from '../ssh/command-errors.ts';
import { HostKeyChangedError, SshAuthenticationError, SshError, SshJumpHostError } from '../ssh/errors.ts';
import { HostDiskFullError } from './errors.ts';
import { hostTarget } from './host-target.ts';

/**
 * Throws if a command on a host failed. `what` names the command in the error message, such as "restarting".
 * @throws CommandFailedError, HostDiskFullError
 */
export function requireSuccess(host: Host, what: string, result: Omit<CommandResult, 'stdout'> & Partial<CommandResult>): void {
  if (result.exitCode === 0) return;
  // Searches for English messages, because all commands run in the C locale. apt, rpm and tar have their own wording.
  const full = `${result.stderr}\n${result.stdout ?? ''}`
    .split('\n')
    .find((line) => /no space left on device|enough free space in|on the \S+ filesystem|wrote only \d+ of \d+ bytes/i.test(line));
  if (full !== undefined) throw new HostDiskFullError(host.name, what, scrub(full.trim()).replace(/\.$/, '').slice(0, 300));
  throw new CommandFailedError({ target: hostTarget(host), what, result: { stdout: '', ...result }, next: 'Slipway retries.' });
}

/** Runs a command on a host and throws if it fails. `what` names it in messages, "restarting". */
export type RunOnHost = (host: Host, what: string, script: string, options: RunOptions) => Promise<CommandResult>;

export function createRunOnHost(runner: Pick<CommandRunner, 'run'>): RunOnHost {
  return async (host, what, script, options) => {
    const result = await runner.run(hostTarget(host), script, options);
    requireSuccess(host, what, result);
    return result;
  };
}

/** Returns a function that streams input to a command on a host, and throws if the command fails. */
export function createSendToHost(runner: Pick<CommandRunner, 'send'>) {
  return async (host: Host, what: string, script: string, options: Parameters<CommandRunner['send']>[2]): Promise<void> =>
    requireSuccess(host, what, await runner.send(hostTarget(host), script, options));
}

/** Returns a host's architecture, such as arm64. Asks a host that has not been checked, as after a recovery. */
export async function findArchitecture(runner: Pick<CommandRunner, 'run'>, host: Host, signal: AbortSignal): Promise<string> {
  const known = architectureOf(host);
  if (known !== undefined) return known;
  const { stdout } = await createRunOnHost(runner)(host, 'asking for its architecture', 'uname -m', { signal, timeoutMs: 30_000 });
  return architectures[stdout.trim()] ?? stdout.trim();
}

export const answerTimeoutMs = 5_000;

/**
 * Returns whether the host answers over SSH. A host that rejects the key or has a changed host key counts as answering;
 * the next command on it reports that problem.
 * @throws SshJumpHostError, instead of returning false, so that callers do not power-cycle a host whose jump host has failed
 */
export async function answers(runner: Pick<CommandRunner, 'run'>, host: Host, signal: AbortSignal, script = 'true'): Promise<boolean> {
  return (await whoAnswers(runner, host, signal, script)) !== 'nobody';
}

/** Returns `stranger` if the server at the host's address shows another host key. @throws SshJumpHostError */
export async function whoAnswers(runner: Pick<CommandRunner, 'run'>, host: Host, signal: AbortSignal, script = 'true') {
  try {
    await runner.run(hostTarget(host), script, { signal, timeoutMs: answerTimeoutMs });
    return 'host';
  } catch (error) {
    if (!(error instanceof SshError) || error instanceof SshJumpHostError) throw error;
    if (error instanceof HostKeyChangedError) return 'stranger';
    return error instanceof SshAuthenticationError ? 'host' : 'nobody';
  }
}

/**
 * Runs `ask` on all hosts in parallel. Returns the answers, and the SSH errors of the other hosts. @throws any other
 * error, after all have ended
 */
export async function askAll<T>(
  hosts: readonly Host[],
  ask: (host: Host) => Promise<T>,
): Promise<{ readonly answers: readonly T[]; readonly silent: readonly SshError[] }> {
  const outcomes = await Promise.allSettled(hosts.map(ask));
  const failures = outcomes.flatMap((outcome) => (outcome.status === 'rejected' ? [outcome.reason as unknown] : []));
  const other = failures.find((error) => !(error instanceof SshError));
  if (other !== undefined) throw other;
  return {
    answers: outcomes.flatMap((outcome) => (outcome.status === 'fulfilled' ? [outcome.value] : [])),
    silent: failures.filter((error) => error instanceof SshError),
  };
}
