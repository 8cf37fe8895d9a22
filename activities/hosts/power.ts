import { runProgram } from '../../config/run-program.mjs';
import { hideGivenSecrets } from '../../domain/secrets/given-secrets.ts';
import type { HostPower } from '../../api/host-pool.ts';
import type { Host } from '../../domain/hosts/host.ts';
import { fail, warn, type HostFinding } from '../../domain/hosts/host-finding.ts';
import { readPowerStatus } from '../../domain/hosts/power-status.ts';
import { ifDamaged } from '../store/errors.ts';
import { powerOfOrder, type AskPower } from './cloud-power.ts';
import { HostGoneError, HostPowerError } from './errors.ts';
import type { Inventory } from './inventory.ts';
import { ProvisionerError } from './pool-errors.ts';

/** `gone`: the cloud has deleted the server. `unknown`: the answer is unclear, or the host is between two states. */
export type PowerState = 'on' | 'off' | 'gone' | 'unknown';

const timeoutMs = 30_000;

/**
 * Asks the host's status command or provisioner. Returns undefined if the host has neither. Only `off` and `gone` prove that nothing runs
 * there: a host that does not answer may be busy or disconnected. @throws HostPowerError
 */
export async function readPower(inventory: Inventory, host: Host, signal: AbortSignal): Promise<PowerState | undefined> {
  if (host.power === undefined) return (await findProvisioner(inventory, host))?.('read', signal);
  return host.power.status && readPowerStatus(await runPower(host, 'status', signal));
}

/**
 * Switches a host on, or cuts its power without a shutdown. Succeeds if the host is in that state already; a deleted server is off. Only
 * `readPower` proves the result. @throws HostPowerError, also if the host cannot be switched
 */
export async function setPower(inventory: Inventory, host: Host, to: 'on' | 'off', signal: AbortSignal): Promise<void> {
  const ask = host.power === undefined ? await findProvisioner(inventory, host) : undefined;
  if (ask !== undefined) {
    if ((await ask(to, signal)) === 'gone' && to === 'on') throw new HostGoneError(host.name);
    return;
  }
  try {
    await runPower(host, to, signal);
  } catch (error) {
    // Some commands fail if the host is in the wanted state already.
    if ((await readPower(inventory, host, signal).catch(() => undefined)) !== to) throw error;
  }
}

/** True if `setPower` has a way to switch the host to this state. */
export async function canSetPower(inventory: Inventory, host: Host, to: 'on' | 'off'): Promise<boolean> {
  return (host.power === undefined ? await findProvisioner(inventory, host) : host.power[to]) !== undefined;
}

/** Returns undefined unless a provisioner that knows power has made the host. The returned function throws HostPowerError. */
async function findProvisioner(inventory: Inventory, { name, pool: poolName, ordered }: Host): Promise<AskPower | undefined> {
  if (ordered === undefined) return undefined;
  const { pools } = inventory;
  const [pool, state] = [
    await pools.load(poolName).catch(ifDamaged(undefined)),
    (await pools.list()).find((each) => each.name === poolName),
  ];
  const order = state?.orders.find(({ id, machine }) => id === name && machine?.id === ordered.machineId);
  const ask = pool && state && order && powerOfOrder(inventory, { pool, state }, order);
  if (ask === undefined) return undefined;
  return async (action, signal) => {
    const found = await ask(action, signal).catch((error: unknown) => {
      if (!(error instanceof ProvisionerError)) throw error;
      throw new HostPowerError(name, action === 'read' ? 'status' : action, error.message, 'provisioner');
    });
    if (found === 'gone') await pools.expireListing(poolName, name);
    return found;
  };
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

/** Switches the host on if it is known to be off, unless a user has cordoned it. */
export async function switchOnAgain(inventory: Inventory, host: Host, signal: AbortSignal): Promise<void> {
  if (host.cordoned === undefined && (await readPower(inventory, host, signal)) === 'off') await setPower(inventory, host, 'on', signal);
}

/** Runs one of the host's power commands and returns its output. @throws HostPowerError */
async function runPower({ name, power }: Host, what: keyof HostPower, signal: AbortSignal): Promise<string> {
  const [program, ...args] = power?.[what] ?? [];
  if (program === undefined) throw new HostPowerError(name, what, 'the host has no such command');
  const { stdout, stderr, problem } = await runProgram(program, args, { signal, timeoutMs });
  if (problem === undefined) return stdout.toString();
  // Names only the program, because the arguments may contain a password.
  const said = hideGivenSecrets(stderr, { args, inherited: process.env }).trim().slice(-500);
  throw new HostPowerError(name, what, `${program} ${problem}${said === '' ? '' : `: ${said}`}`);
}
