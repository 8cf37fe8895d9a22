import { setTimeout as delay } from 'node:timers/promises';
import { restartScript, secondsUpScript } from '../../domain/hosts/restart-scripts.ts';
import type { Host } from '../../domain/hosts/host.ts';
import type { CommandRunner } from '../seams/command-runner.ts';
import { SshError, SshJumpHostError } from '../ssh/errors.ts';
import { HostGoneError, HostNotBackError, HostOutOfReachError, HostPowerError } from './errors.ts';
import type { Inventory } from './inventory.ts';
import { canSetPower, readPower, setPower } from './power.ts';
import { answers, createRunOnHost } from './run-on-host.ts';
import { runsSlipway } from './own-host.ts';

const timeoutMs = 5_000;
/** Milliseconds that a physical machine may take to boot, including its firmware's checks. */
const bootTimeoutMs = 5 * 60_000;
const pollMs = 1_000;
/** Milliseconds between two questions to a cloud, which limits the rate of requests. */
const cloudPollMs = 5_000;

type Deps = { readonly runner: Pick<CommandRunner, 'run'>; readonly inventory: Inventory; readonly now: () => number };
type Restart = { readonly host: Host; readonly since: number; readonly signal: AbortSignal; readonly keepsPower?: true };

/** Switches the host on if it does not answer and can be switched, and waits until it answers. @throws HostPowerError, HostGoneError */
export async function switchOn({ runner, inventory, now }: Deps, host: Host, signal: AbortSignal): Promise<void> {
  if ((host.power ?? host.ordered) === undefined || (await answers(runner, host, signal))) return;
  if (!(await canSetPower(inventory, host, 'on'))) return;
  const deadline = now() + bootTimeoutMs;
  const by = host.power === undefined ? 'provisioner' : 'command';
  let isSent = false;
  do {
    // Sends power-on once, or whenever the host reports that it is off, because some power-on commands fail when repeated.
    const state = await readPower(inventory, host, signal);
    if (state === 'gone') throw new HostGoneError(host.name);
    if (state === 'off' || (state === undefined && !isSent)) await setPower(inventory, host, 'on', signal);
    isSent = true;
    if (now() > deadline) throw new HostPowerError(host.name, 'on', `it does not answer ${bootTimeoutMs / 1000} s after the command`, by);
    await delay(by === 'command' ? pollMs : cloudPollMs, undefined, { signal });
  } while (!(await answers(runner, host, signal)));
}

/**
 * Restarts a host and waits for SSH. Skips the restart if the host has booted after `since` (epoch milliseconds). With `keepsPower`, never
 * power-cycles an unresponsive host, because it may still be booting.
 * @throws HostOutOfReachError, HostPowerError, HostGoneError, HostNotBackError
 */
export async function restartHost(deps: Deps, { host, since, signal, keepsPower }: Restart): Promise<void> {
  const { runner, inventory, now } = deps;
  const isUp = await answers(runner, host, signal);
  if (!isUp && keepsPower !== true) {
    // Nobody would switch Slipway's own host on again.
    if (!(await canSetPower(inventory, host, 'on')) || runsSlipway(host.facts)) throw new HostOutOfReachError(host.name);
    // Skips the power-off if an earlier attempt did it, because each retry would otherwise interrupt the host's boot.
    if ((host.switchedOffAt ?? 0) <= since) {
      if (await canSetPower(inventory, host, 'off')) await setPower(inventory, host, 'off', signal);
      await inventory.update(host.name, (known) => ({ ...known, switchedOffAt: now() }));
    }
    return switchOn(deps, host, signal);
  }
  const runOn = createRunOnHost(runner);
  /** Uses the host's uptime instead of its clock, which may be corrected during the boot. */
  const hasRestarted = async (): Promise<boolean> => {
    const { stdout } = await runOn(host, 'reading its uptime', secondsUpScript, { signal, timeoutMs });
    return Number(stdout) * 1000 < now() - since;
  };
  if (isUp) {
    if (await hasRestarted()) return;
    await runOn(host, 'restarting', restartScript, { signal, timeoutMs: 30_000 });
  }
  const deadline = now() + bootTimeoutMs;
  do {
    if (now() > deadline) throw new HostNotBackError(host.name, bootTimeoutMs / 1000);
    await delay(pollMs, undefined, { signal });
  } while (!(await hasRestarted().catch(falseWhileAway)));
}

function falseWhileAway(error: unknown): false {
  if (error instanceof SshError && !(error instanceof SshJumpHostError)) return false;
  throw error;
}
