import { defined } from '../../api/defined.ts';
import type { FormerMachine, Host, HostQuarantine } from '../../domain/hosts/host.ts';
import { cleanUnlessReused, type NotCleaned } from './clean-host.ts';
import { HostInUseError, ReinstallError } from './errors.ts';
import type { HostDeps, Inventory } from './inventory.ts';

/** Recorded as the actor when Slipway, not a user, puts a host in quarantine. Slipway ends such a quarantine by itself. */
export const quarantineActor = 'slipway';

/** Quarantine reason of a host while `host check --clean` is cleaning it. */
export const beingCleaned = 'it is being cleaned';

/** Deletes the stale Node that a host's kubelet registered again after the host's Machine was removed. */
export type ForgetNode = (was: FormerMachine, signal: AbortSignal) => Promise<void>;

/** Sets the host's quarantine, or ends it if `quarantined` is undefined. @throws HostNotFoundError */
export async function setQuarantine(inventory: Inventory, name: string, quarantined?: HostQuarantine): Promise<void> {
  await inventory.update(name, ({ quarantined: _before, ...host }) => ({ ...host, ...defined({ quarantined }) }));
}

/** Returns the quarantine of a host that was not cleaned. */
export function quarantineFor({ reason, losses }: NotCleaned, was: FormerMachine | undefined, at: number): HostQuarantine {
  return { at, actor: quarantineActor, reason, ...defined({ was }), ...(losses && { isReused: true }) };
}

/** Ends the quarantine of a cleaned host, and deletes the Node of its former Machine. @throws HostNotFoundError */
export async function endQuarantine(
  { inventory, forgetNode }: { readonly inventory: Inventory; readonly forgetNode: ForgetNode },
  { name, quarantined }: Host,
  signal: AbortSignal,
): Promise<void> {
  if (quarantined?.was !== undefined) await forgetNode(quarantined.was, signal);
  await setQuarantine(inventory, name);
}

/**
 * Cleans an unused host. The host stays in quarantine until it is clean; after a failure, maintainHosts tries again
 * periodically. Returns the losses that are not in `mayLose`; the host is not changed if there are any. @throws HostNotFoundError, HostInUseError
 */
export async function cleanFreeHost(
  { inventory, runner, forgetNode, now }: HostDeps & { readonly forgetNode: ForgetNode; readonly now: () => number },
  { name, mayLose }: { readonly name: string; readonly mayLose?: readonly string[] },
  signal: AbortSignal,
): Promise<readonly string[]> {
  const refuseUse = async (): Promise<Host> => {
    const { host, claim } = await inventory.find(name);
    if (claim !== undefined) throw new HostInUseError(name, claim);
    return host;
  };
  const { quarantined: before, reinstall } = await refuseUse();
  if (before?.reinstall === 'running' && now() < before.at + (reinstall?.timeoutMs ?? 0)) {
    throw new ReinstallError(`host ${name} is being installed anew. Nothing was changed. It is free when that has ended.`);
  }
  const was = before?.was;
  await setQuarantine(inventory, name, quarantineFor({ reason: beingCleaned }, was, now()));
  // Checks again that the host is unused, because a Machine may have claimed it before the quarantine was set.
  const host = await refuseUse().catch(async (error: unknown) => {
    await setQuarantine(inventory, name, before);
    throw error;
  });
  const failure = await cleanUnlessReused({ inventory, runner }, host, { was, mayLose }, signal);
  if (failure === undefined) await endQuarantine({ inventory, forgetNode }, host, signal);
  else await setQuarantine(inventory, name, failure.losses === undefined ? quarantineFor(failure, was, now()) : before);
  return failure?.losses ?? [];
}
