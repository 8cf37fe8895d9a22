import { setTimeout as delay } from 'node:timers/promises';
import type { HostEntry } from '../../domain/hosts/host.ts';
import { cleanUnlessReused, cleanTimeoutMs } from './clean-host.ts';
import type { HostDeps } from './inventory.ts';
import { lookAtUsedHosts } from './look-at-used-hosts.ts';
import { switchOnAgain } from './power.ts';
import { beingCleaned, endQuarantine, quarantineActor, quarantineFor, setQuarantine, type ForgetNode } from './quarantine.ts';
import { untilAllEnded } from '../runtime/until-all-ended.ts';

type Deps = HostDeps & {
  readonly forgetNode: ForgetNode;
  readonly signal: AbortSignal;
  readonly everyMs?: number;
  /** False while the inventory may be an older copy, in which a host that serves again is still in quarantine. */
  readonly mayClean?: () => Promise<boolean>;
  readonly keepFirewalls?: () => Promise<void>;
  readonly warn: (message: string, facts: Readonly<Record<string, string>>) => void;
};

/**
 * Periodically checks the hosts in use and their firewalls, and cleans and releases hosts that Slipway quarantined because they were unreachable when their
 * Machine was removed. When such a host returns, its kubelet registers the old Node again. Quarantines set by users stay.
 */
export async function maintainHosts(deps: Deps): Promise<void> {
  const { inventory, signal, warn, everyMs = 60_000 } = deps;
  while (!signal.aborted) {
    await delay(everyMs, undefined, { signal }).catch(() => undefined);
    if (signal.aborted) return;
    try {
      const waiting = (await inventory.list()).filter(isWaiting);
      const due = waiting.length > 0 && (await deps.mayClean?.()) === false ? [] : waiting;
      await untilAllEnded([
        ...due.map((entry) => tend(deps, entry)),
        lookAtUsedHosts(deps, signal),
        deps.keepFirewalls?.() ?? Promise.resolve(),
      ]);
    } catch (error) {
      if (!signal.aborted) warn('the periodic check of hosts failed', { reason: String(error) });
    }
  }
}

/**
 * True if a quarantined host needs cleaning. False while it is being cleaned, because a second run could wipe the host after a new Machine
 * has claimed it.
 */
function isWaiting({ host: { quarantined, ordered }, claim }: HostEntry): boolean {
  if (claim !== undefined || ordered !== undefined || quarantined?.actor !== quarantineActor || quarantined.reinstall !== undefined) {
    return false;
  }
  if (quarantined.isReused) return false;
  return quarantined.reason !== beingCleaned || Date.now() - quarantined.at > cleanTimeoutMs;
}

async function tend({ inventory, runner, forgetNode, signal, warn }: Deps, { host }: HostEntry): Promise<void> {
  const was = host.quarantined?.was;
  const failure = await cleanUnlessReused({ inventory, runner }, host, { was }, signal);
  if (failure?.losses !== undefined) {
    await setQuarantine(inventory, host.name, quarantineFor(failure, was, Date.now()));
    return warn('a host answers again, and stays in quarantine', { host: host.name, reason: failure.reason });
  }
  // If cleaning failed because the host is off, switches it on for the next attempt.
  if (failure !== undefined) return switchOnAgain(inventory, host, signal);
  await endQuarantine({ inventory, forgetNode }, host, signal);
  warn('a host answers again, was cleaned, and is free', { host: host.name });
}
