import { defined } from '../../api/defined.ts';
import { currentActor } from '../../client/actor.ts';
import { ConflictError, NotFoundError, UsageError } from '../../client/errors.ts';
import { askInventory } from '../../client/hosts/ask-inventory.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import { parseHost, requireName } from '../arguments/resources.ts';
import { replaceMachine } from '../change/replace-machine.ts';
import { confirmOrRefuse } from '../confirm.ts';
import type { FollowFlags, DataLossFlags } from '../flags.ts';
import { renderNext } from '../render/next.ts';
import { writeStory } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';
import { removeLoginByHand } from '../../domain/hosts/own-login.ts';
import { stateOfHost } from '../../domain/hosts/host-state.ts';
import { findLeftFiles, howToFree } from '../../domain/hosts/volume-files.ts';
import { printableLine } from '../../domain/printable.ts';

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

export async function removeHost(argument: string, { allowDataLoss }: DataLossFlags): Promise<void> {
  if (argument.startsWith('pool/')) return removePool(requireName(argument.slice('pool/'.length)));
  const name = parseHost(argument);
  const { pool, login } = await withTemporal((session) => askInventory(session, 'removeHost', { name, ...defined({ allowDataLoss }) }));
  if (pool !== undefined) {
    return writeStory(`the provisioner of pool ${pool} is deleting machine ${name}\n${renderNext(['slipway host list'])}`);
  }
  if (login === 'removed') return writeStory(`host ${name} was removed from the inventory, and Slipway's login from the host`);
  const done = `host ${name} was removed from the inventory, and its stored key was deleted`;
  if (login === undefined) {
    writeStory(`${done}; nothing was changed on the host`);
    return writeStory(renderNext(["on the host: remove Slipway's key from ~/.ssh/authorized_keys"]));
  }
  writeStory(`${done}. Slipway's login stays on the host: it has keys of another or a lost installation, or the host did not answer`);
  writeStory(renderNext([`as root on the host, unless another installation uses it: ${removeLoginByHand}`]));
}

export type FreeFlags = { readonly wipe?: true; readonly keepFiles?: true; readonly yes?: true };

/** Frees a host that has files of a former cluster's volumes. @throws UsageError unless the flags say what becomes of them */
export async function freeHost(argument: string, { wipe, keepFiles, yes }: FreeFlags): Promise<void> {
  const name = parseHost(argument);
  await withTemporal(async (session) => {
    const [entry] = await askInventory(session, 'listHosts', { names: [name] });
    const files = entry && findLeftFiles(entry);
    if (files === undefined) {
      return writeStory(`host ${name} is ${entry && stateOfHost(entry).state}, and no files keep it; nothing was changed`);
    }
    const what = `files of the volumes of cluster ${files.cluster.name} in ${files.folders.map((folder) => printableLine(folder)).join(', ')}`;
    if (!wipe && !keepFiles) {
      throw new UsageError({ what: `host ${name} has ${what}`, unchanged: 'nothing was changed', next: [howToFree(name)] });
    }
    if (wipe && !(await confirmOrRefuse({ yes, question: `Delete all ${what} on host ${name}?`, what: `this deletes all ${what}` }))) {
      return writeStory('nothing was changed');
    }
    const left = await askInventory(session, 'freeHost', { name, ...(wipe && { wipe: files.folders }) });
    if (left.length === 0) return writeStory(`host ${name} is free; the ${what} ${wipe ? 'are deleted' : 'stay'}`);
    throw new ConflictError({
      what: `host ${name} still has files in ${left.join(', ')}: Slipway deletes no backup, nothing through a mount, and not its own login`,
      unchanged: 'no other cluster gets the host',
      next: [`slipway host free ${name} --keep-files   (after you have deleted what must go)`],
    });
  });
}

async function removePool(name: string): Promise<void> {
  if (!(await withTemporal((session) => askInventory(session, 'removePool', { name })))) throw noSuchPool(name);
  writeStory(`the provisioner of pool ${name} and its stored secrets were removed`);
}

export async function forgetMachines(argument: string, { yes }: { readonly yes?: true }): Promise<void> {
  const name = requireName(argument.replace(/^pool\//, ''));
  const isAgreed = await confirmOrRefuse({
    yes,
    question: `Have you deleted all that pool ${name} does not find? You would go on paying for what is left.`,
    what: `this makes Slipway take all that pool ${name} does not find for deleted`,
  });
  if (!isAgreed) return writeStory('nothing was changed');
  if (!(await withTemporal((session) => askInventory(session, 'forgetPoolMachines', { name })))) throw noSuchPool(name);
  writeStory(`what pool ${name} does not find counts as deleted now`);
}

function noSuchPool(name: string): NotFoundError {
  return new NotFoundError({
    what: `there is no pool "${name}" with a provisioner`,
    next: ['slipway host list -o yaml   (lists the pools)'],
  });
}

/**
 * Moves a Machine off an SSH host by replacing it on another host, and leaves the first host cordoned.
 * @throws ConflictError if the host is part of a load balancer
 */
export async function drainHost(
  argument: string,
  flags: FollowFlags & DataLossFlags & { readonly yes?: true; readonly reason?: string },
): Promise<void> {
  const name = parseHost(argument);
  const { reason = 'drained' } = flags;
  const cordon = async (session: TemporalSession): Promise<void> => {
    await askInventory(session, 'cordonHost', { name, cordoned: { actor: currentActor(), reason } });
    writeStory(`host ${name} is cordoned: it gets no new Machine`);
  };
  const claim = await withTemporal(async (session) => {
    const [entry] = await askInventory(session, 'listHosts', { names: [name] });
    if (entry?.claim === undefined) await cordon(session);
    return entry?.claim;
  });
  if (claim === undefined) return;
  const { machine, cluster } = claim;
  if (machine === undefined) {
    throw new ConflictError({
      what: `host ${name} runs the load balancer of cluster ${cluster.name}`,
      unchanged: 'nothing was changed',
      next: ['you can switch the host off without a drain, because the other load balancer hosts take over; Slipway cannot replace it yet'],
    });
  }
  // Cordons the host before its Machine is removed, because the replacement could otherwise use the same host.
  const isReplaced = await replaceMachine(machine, { ...flags, cluster: cluster.name }, cordon);
  if (isReplaced && flags.detach !== true) {
    writeStory(renderNext([`slipway host remove ${name}   (or uncordon it, to allow new Machines on it again)`]));
  }
}
