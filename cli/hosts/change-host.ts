import { currentActor } from '../actor.ts';
import { renderNext } from '../render/next.ts';
import { withTemporal } from '../temporal/session.ts';
import { writeStory } from '../terminal.ts';
import { askInventory } from './ask-inventory.ts';
import { parseHost } from './host-argument.ts';

type Reason = { readonly reason?: string };

export async function cordonHost(argument: string, { reason = 'no reason given' }: Reason): Promise<void> {
  const name = parseHost(argument);
  await withTemporal((session) => askInventory(session, 'cordonHost', { name, cordoned: { actor: currentActor(), reason } }));
  writeStory(`host ${name} is cordoned: it gets no new Machine, and its current one stays`);
}

export async function uncordonHost(argument: string): Promise<void> {
  const name = parseHost(argument);
  await withTemporal((session) => askInventory(session, 'cordonHost', { name }));
  writeStory(`host ${name} is not cordoned any more`);
}

export async function removeHost(argument: string): Promise<void> {
  const name = parseHost(argument);
  await withTemporal((session) => askInventory(session, 'removeHost', { name }));
  writeStory(`host ${name} was removed from the inventory, and its stored key was deleted; nothing was changed on the host`);
  writeStory(renderNext(["on the host: remove Slipway's key from ~/.ssh/authorized_keys"]));
}
