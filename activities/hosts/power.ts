import { runProgram } from '../../config/run-program.mjs';
import { hideGivenSecrets } from '../../domain/secrets/given-secrets.ts';
import type { HostPower } from '../../api/host-pool.ts';
import type { Host } from '../../domain/hosts/host.ts';
import { fail, warn, type HostFinding } from '../../domain/hosts/host-finding.ts';
import { readPowerStatus } from '../../domain/hosts/power-status.ts';
import { HostPowerError } from './errors.ts';

const timeoutMs = 30_000;

/**
 * True only if the host's own status command says that it is off. A host that does not answer may be busy or
 * disconnected, but still running.
 */
export async function isOff(host: Host, signal: AbortSignal): Promise<boolean> {
  return readPowerStatus(await runPower(host, 'status', signal)) === 'off';
}

/** Tries the status command of a host that answers. */
export async function checkPower(host: Host, signal: AbortSignal): Promise<readonly HostFinding[]> {
  if (host.power?.status === undefined) return [];
  const next = 'Correct power.status in its SSHHostPool: it must print the state of this host, such as "on" or "off".';
  try {
    const status = readPowerStatus(await runPower(host, 'status', signal));
    if (status === 'off') return [fail('power', 'it answers, but its status command says that it is off', next)];
    return status === 'on' ? [] : [warn('power', 'its status command says neither on nor off, so Slipway will never switch it on', next)];
  } catch (error) {
    if (!(error instanceof HostPowerError)) throw error;
    return [warn('power', error.message, next)];
  }
}

/**
 * Switches the host on if its status command says that it is off. Does nothing without a status command, or if a user
 * cordoned the host.
 */
export async function switchOnAgain(host: Host, signal: AbortSignal): Promise<void> {
  if (host.power?.status !== undefined && host.cordoned === undefined && (await isOff(host, signal))) await runPower(host, 'on', signal);
}

/** Runs one of the host's power commands and returns its output. Does nothing if the host has none. @throws HostPowerError */
export async function runPower({ name, power }: Host, what: keyof HostPower, signal: AbortSignal): Promise<string> {
  const [program, ...args] = power?.[what] ?? [];
  if (program === undefined) return '';
  const { stdout, stderr, problem } = await runProgram(program, args, { signal, timeoutMs });
  if (problem === undefined) return stdout.toString();
  // Names only the program, because the arguments may contain a password.
  const said = hideGivenSecrets(stderr, { args, inherited: process.env }).trim().slice(-500);
  throw new HostPowerError(name, what, `${program} ${problem}${said === '' ? '' : `: ${said}`}`);
}
