import type { Host, HostNote } from '../../domain/hosts/host.ts';
import type { CommandRunner } from '../seams/command-runner.ts';
import { cleanHost } from './clean-host.ts';
import { HostInUseError } from './errors.ts';
import type { Inventory } from './inventory.ts';
import { beingCleaned, endQuarantine, quarantineActor, setQuarantine, type ForgetNode } from './quarantine.ts';

/**
 * Cleans an unused host. The host stays in quarantine until it is clean; after a failure, tendHosts tries again
 * periodically. @throws HostNotFoundError, HostInUseError
 */
export async function cleanFreeHost({
  inventory,
  runner,
  forgetNode,
  name,
  signal,
  now,
}: {
  readonly inventory: Inventory;
  readonly runner: CommandRunner;
  readonly forgetNode: ForgetNode;
  readonly name: string;
  readonly signal: AbortSignal;
  readonly now: () => number;
}): Promise<void> {
  const note = (reason: string): HostNote => ({ at: now(), actor: quarantineActor, reason });
  const refuseUse = async (): Promise<Host> => {
    const { host, claim } = await inventory.find(name);
    if (claim !== undefined) throw new HostInUseError(name, claim);
    return host;
  };
  const { quarantined: before } = await refuseUse();
  await setQuarantine(inventory, name, { ...before, ...note(beingCleaned) });
  // Checks again that the host is unused, because a Machine may have claimed it before the quarantine was set.
  const host = await refuseUse().catch(async (error: unknown) => {
    await setQuarantine(inventory, name, before);
    throw error;
  });
  const reason = await cleanHost(runner, host, signal);
  if (reason === undefined) return endQuarantine({ inventory, forgetNode }, host, signal);
  await setQuarantine(inventory, name, { ...host.quarantined, ...note(reason) });
}
