import { currentActor } from '../actor.ts';
import { renderNext } from '../render/next.ts';
import { withTemporal } from '../temporal/session.ts';
import { writeStory } from '../terminal.ts';
import { askInventory } from './ask-inventory.ts';
import { parseHost } from './host-argument.ts';
import { requireName } from '../arguments/resources.ts';
import { NotFoundError } from '../errors.ts';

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
  if (argument.startsWith('pool/')) return removePool(requireName(argument.slice('pool/'.length)));
  const name = parseHost(argument);
  const { pool } = await withTemporal((session) => askInventory(session, 'removeHost', { name }));
  if (pool !== undefined) {
    return writeStory(`the provisioner of pool ${pool} removes machine ${name}\n${renderNext(['slipway host list'])}`);
  }
  writeStory(`host ${name} was removed from the inventory, and its stored key was deleted; nothing was changed on the host`);
  writeStory(renderNext(["on the host: remove Slipway's key from ~/.ssh/authorized_keys"]));
}

async function removePool(name: string): Promise<void> {
  if (!(await withTemporal((session) => askInventory(session, 'removePool', { name })))) {
    throw new NotFoundError({ what: `there is no pool "${name}" with a provisioner`, next: ['slipway host list -o yaml   (pools)'] });
  }
  writeStory(`the provisioner of pool ${name} and its stored secrets were removed`);
}
