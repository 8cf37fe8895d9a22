import { currentActor } from '../actor.ts';
import { ConflictError } from '../errors.ts';
import type { FollowFlags } from '../flags.ts';
import { renderNext } from '../render/next.ts';
import { replaceMachine } from '../change/change-after-plan.ts';
import { withTemporal, type TemporalSession } from '../temporal/session.ts';
import { writeStory } from '../terminal.ts';
import { askInventory } from './ask-inventory.ts';
import { parseHost } from './host-argument.ts';

/**
 * Replaces the Machine on a host by one on another host, and leaves the host cordoned.
 * @throws ConflictError if the host is part of a load balancer
 */
export async function drainHost(argument: string, flags: FollowFlags & { readonly yes?: true; readonly reason?: string }): Promise<void> {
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
      next: ['the other load balancer hosts take over while this one is off; the list of these hosts cannot be changed yet'],
    });
  }
  // Cordons the host before its Machine is removed, because the replacement could otherwise use the same host.
  const isReplaced = await replaceMachine(machine, { ...flags, cluster: cluster.name }, cordon);
  if (isReplaced && flags.detach !== true) {
    writeStory(renderNext([`slipway host remove ${name}   (or uncordon: Machines may be made there again)`]));
  }
}
