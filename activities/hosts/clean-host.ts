import { cleanAfterUseScript } from '../../domain/hosts/balancer-scripts.ts';
import { cleanMark } from '../../domain/hosts/clean-script.ts';
import type { Host } from '../../domain/hosts/host.ts';
import type { CommandRunner } from '../seams/command-runner.ts';
import { SshError } from '../ssh/errors.ts';
import { hostTarget } from './host-target.ts';

/** Timeout for cleaning a host. Resetting a control plane with many containers takes one to two minutes. */
export const cleanTimeoutMs = 5 * 60_000;

/**
 * Removes everything that a Machine or a load balancer left on the host, and checks the result. Idempotent. Callers that know what ran
 * there can pass a more specific `script`.
 * @returns why the host is not clean, or undefined if it is
 */
export async function cleanHost(
  runner: CommandRunner,
  host: Host,
  signal: AbortSignal,
  script = cleanAfterUseScript(host),
): Promise<string | undefined> {
  try {
    const { stdout } = await runner.run(hostTarget(host), script, { signal, timeoutMs: cleanTimeoutMs });
    if (stdout.trimEnd().endsWith(cleanMark)) return undefined;
    const left = stdout.split('\n').flatMap((line) => /^left: (.+)$/.exec(line)?.[1] ?? []);
    return `the host could not be cleaned: ${left.length > 0 ? `it still has ${left.join(', ')}` : stdout.trim().slice(-300)}`;
  } catch (error) {
    if (!(error instanceof SshError)) throw error;
    return `the host could not be cleaned, so its old Pods may still run: ${error.message}`;
  }
}
