import { cleanAfterUseScript } from '../../domain/hosts/balancer-scripts.ts';
import { cleanMark } from '../../domain/hosts/clean-script.ts';
import type { FormerMachine, Host } from '../../domain/hosts/host.ts';
import { occupantScript, readOccupant } from '../../domain/hosts/occupant.ts';
import { findLosses } from '../../domain/loss/find-losses.ts';
import { namesOf, withoutAgreed } from '../../domain/loss/loss.ts';
import type { CommandRunner } from '../seams/command-runner.ts';
import { SshError } from '../ssh/errors.ts';
import { lastLines } from '../ssh/last-lines.ts';
import { hostTarget } from './host-target.ts';
import { CommandFailedError } from '../ssh/command-errors.ts';
import { HostDiskFullError } from './errors.ts';
import type { HostDeps } from './inventory.ts';
import { noUsers, setUsers } from './set-users.ts';
import { lookForVolumeFiles } from './volume-files.ts';

/** Timeout for cleaning a host. Resetting a control plane with many containers takes one to two minutes. */
export const cleanTimeoutMs = 5 * 60_000;

/** The Machine that Slipway expects on a host, and the losses that a user has agreed to. */
type Expected = { readonly was?: FormerMachine | undefined; readonly mayLose?: readonly string[] | undefined };

/** Why a host was not cleaned. `losses` names what runs there instead of the expected Machine. */
export type NotCleaned = { readonly reason: string; readonly losses?: readonly string[] };

/** Returns why a host must not be wiped, or undefined if it runs the expected Machine or nothing. @throws SshError */
export async function whyNotToWipe(
  runner: CommandRunner,
  host: Host,
  { was, mayLose }: Expected,
  signal: AbortSignal,
): Promise<NotCleaned | undefined> {
  const { exitCode, stdout, stderr } = await runner.run(hostTarget(host), occupantScript, { signal, timeoutMs: 30_000 });
  if (exitCode !== 0) return { reason: `the host does not tell what it runs, so it was not changed: ${lastLines(stderr, 1).trim()}` };
  const losses = namesOf(withoutAgreed(findLosses({ action: 'wipe host', host: host.name, found: readOccupant(stdout), was }), mayLose));
  if (losses.length === 0) return undefined;
  const whose = was === undefined ? 'a Machine that Slipway knows' : `Machine ${was.machine} of cluster ${was.cluster.name}`;
  return { reason: `${losses.join(', ')} is not ${whose}, so the host was not changed`, losses };
}

/**
 * Cleans a host, unless its owner has joined it to another cluster. Also takes back what the manifest's users were granted, and notes the
 * files that volumes have left. Returns undefined if the host is clean.
 */
export async function cleanUnlessReused(
  deps: HostDeps,
  host: Host,
  { script, ...expected }: Expected & { readonly script?: string },
  signal: AbortSignal,
): Promise<NotCleaned | undefined> {
  const { runner } = deps;
  const refusal = await whyNotToWipe(runner, host, expected, signal).catch((error: unknown) => ({ reason: explainSilence(error) }));
  if (refusal !== undefined) return refusal;
  try {
    const reason = await cleanHost(runner, host, signal, script);
    await setUsers(deps, host, noUsers, signal);
    if (reason !== undefined) return { reason };
    await lookForVolumeFiles(deps, { name: host.name, left: expected.was?.cluster }, signal);
    return undefined;
  } catch (error) {
    return { reason: error instanceof CommandFailedError || error instanceof HostDiskFullError ? error.message : explainSilence(error) };
  }
}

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
    return explainSilence(error);
  }
}

function explainSilence(error: unknown): string {
  if (!(error instanceof SshError)) throw error;
  return `the host could not be cleaned, so its old Pods may still run: ${error.message}`;
}
