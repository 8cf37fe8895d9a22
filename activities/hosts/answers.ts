import type { Host } from '../../domain/hosts/host.ts';
import type { CommandRunner } from '../seams/command-runner.ts';
import { HostKeyChangedError, SshAuthenticationError, SshError } from '../ssh/errors.ts';
import { hostTarget } from './host-target.ts';

export const answerTimeoutMs = 5_000;

/**
 * Returns whether the host answers over SSH. A host that rejects the key or has a changed host key counts as answering;
 * the next command on it reports that problem.
 */
export async function answers(runner: Pick<CommandRunner, 'run'>, host: Host, signal: AbortSignal): Promise<boolean> {
  try {
    await runner.run(hostTarget(host), 'true', { signal, timeoutMs: answerTimeoutMs });
    return true;
  } catch (error) {
    if (!(error instanceof SshError)) throw error;
    return error instanceof HostKeyChangedError || error instanceof SshAuthenticationError;
  }
}
