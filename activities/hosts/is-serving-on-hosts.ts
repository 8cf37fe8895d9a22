import { onePerJumpHost } from '../../domain/hosts/jump-host.ts';
import { hasSecondNetwork } from '../../domain/hosts/node-address.ts';
import { urlAddress } from '../../domain/network/reach.ts';
import { answersAt, isServing, timeoutMs } from '../kubernetes/is-serving.ts';
import type { Inventory } from './inventory.ts';

/**
 * Returns `isServing` for clusters on hosts. It also asks through each jump host, and through each host with two networks that may be a
 * control plane, because the inventory may not know the cluster.
 */
export function isServingOnHosts(inventory: Pick<Inventory, 'list' | 'findJump' | 'findTunnel'>): typeof isServing {
  return async (where, signal) => {
    const entries = await inventory.list();
    const jumps = await Promise.all([
      ...onePerJumpHost(entries.map(({ host }) => host)).map((host) => inventory.findJump(host)),
      ...entries
        .filter(({ host, claim }) => hasSecondNetwork(host) && claim?.made?.role !== 'worker')
        .map(({ host }) => inventory.findTunnel(host)),
    ]);
    const answers = jumps.flatMap((jump) =>
      where.servers.map(async (server) => {
        const socket = await jump?.forward(urlAddress(server), timeoutMs).catch(() => undefined);
        return socket !== undefined && answersAt(new URL('/readyz', server), { ...where, signal, socket }).finally(() => socket.destroy());
      }),
    );
    return (await Promise.all([isServing(where, signal), ...answers])).includes(true);
  };
}
