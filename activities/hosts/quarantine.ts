import { defined } from '../../api/defined.ts';
import type { FormerMachine, Host, HostQuarantine } from '../../domain/hosts/host.ts';
import type { Inventory } from './inventory.ts';

/** Actor of quarantines that Slipway sets and ends itself. */
export const quarantineActor = 'slipway';

/** Quarantine reason of a host while `host check --clean` is cleaning it. */
export const beingCleaned = 'it is being cleaned';

/** Deletes the Node that a host registered again after its Machine was removed. */
export type ForgetNode = (was: FormerMachine, signal: AbortSignal) => Promise<void>;

/** Sets the host's quarantine, or ends it if `quarantined` is undefined. @throws HostNotFoundError */
export async function setQuarantine(inventory: Inventory, name: string, quarantined?: HostQuarantine): Promise<void> {
  await inventory.update(name, ({ quarantined: _before, ...host }) => ({ ...host, ...defined({ quarantined }) }));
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
