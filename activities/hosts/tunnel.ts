import type { Duplex } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import { DEFAULT_NETWORK } from '../../api/defaults.ts';
import type { JumpLogin } from '../../api/host-pool.ts';
import { warn, type HostFinding } from '../../domain/hosts/host-finding.ts';
import type { Host } from '../../domain/hosts/host.ts';
import type { HostAndPort } from '../../domain/network/reach.ts';
import { jumpCheckMs, type Jump } from '../ssh/connection.ts';
import { ForwardingRefusedError } from '../ssh/errors.ts';
import { createJumpHosts } from '../ssh/jump-hosts.ts';
import type { Inventory } from './inventory.ts';

/** Milliseconds after which the worker also tries the next host, so that a dead host does not cost a request its whole timeout. */
const headStartMs = 500;

type Opened = { readonly host: Host; readonly socket: Duplex };

/** Opens a TCP connection from the first of these hosts that reaches `to`. @throws AggregateError with each host's error */
export async function forwardThroughAny(
  inventory: Pick<Inventory, 'findTunnel'>,
  hosts: readonly Host[],
  to: HostAndPort,
  timeoutMs: number,
): Promise<Opened> {
  const open = async (host: Host): Promise<Opened> => ({ host, socket: await (await inventory.findTunnel(host)).forward(to, timeoutMs) });
  const attempts: Promise<Opened>[] = [];
  for (const host of hosts) {
    attempts.push(open(host));
    if (await Promise.race([Promise.any(attempts).catch(() => undefined), delay(headStartMs)])) break;
  }
  const first = await Promise.any(attempts);
  for (const attempt of attempts) attempt.then((late) => late !== first && late.socket.destroy()).catch(() => undefined);
  return first;
}

/** Warns if a host's sshd refuses to forward to its Node's address. That is no failure, because the worker may have another route. */
export async function checkTunnel(login: JumpLogin, via: Jump | undefined, nodeAddress: string): Promise<readonly HostFinding[]> {
  // Logs in anew, because an open connection keeps the settings that sshd had at its start.
  const connections = createJumpHosts();
  try {
    (await connections.through(login, via).forward({ host: nodeAddress, port: DEFAULT_NETWORK.apiServerPort }, jumpCheckMs)).destroy();
    return [];
  } catch (error) {
    if (!(error instanceof ForwardingRefusedError)) return [];
    return [
      warn(
        'tunnel',
        `its sshd refuses to forward to ${nodeAddress}, so it can be a control plane only if Slipway's worker reaches the endpoint without it`,
        error.next,
      ),
    ];
  } finally {
    await connections.close();
  }
}
