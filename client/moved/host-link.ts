import { once } from 'node:events';
import { createServer } from 'node:net';
import type { Duplex } from 'node:stream';
import type { Client } from 'ssh2';
import { describeJumpHost } from '../../domain/hosts/jump-host.ts';
import type { HostLogin } from '../../domain/move/move.ts';
import { messageOf, TemporalUnreachableError } from '../errors.ts';
import { localHome } from '../local/home.ts';
import { findMoved, moveFile } from './move-record.ts';

/** Logs in to the host of a move. It needs no program and no file for the key, and ends with this process. @throws TemporalUnreachableError */
export async function logIn({ host, login }: { readonly host: string; readonly login: HostLogin }): Promise<Client> {
  try {
    return await connect(login);
  } catch (cause) {
    const ways = [`if its address has changed, correct it in ${moveFile(localHome())}`, 'if the host is lost: slipway move --lost'];
    throw new TemporalUnreachableError({
      what: `SSH to Slipway's host ${host} has failed: ${messageOf(cause)}`,
      where: describeJumpHost(login),
      unchanged: 'clusters keep running',
      next: ['check that the host runs and that its firewall admits this computer', ...(findMoved(localHome()) ? ways : [])],
      cause,
    });
  }
}

async function connect({ address, port, user, hostKey, privateKey, jumpHost }: HostLogin): Promise<Client> {
  const { default: ssh2 } = await import('ssh2');
  const [client, jump] = [new ssh2.Client(), jumpHost && (await connect(jumpHost))];
  client.on('error', () => client.destroy()).once('close', () => jump?.end());
  try {
    client.connect({
      ...(jump === undefined ? { host: address, port } : { sock: await forward(jump, port, address) }),
      username: user,
      privateKey,
      algorithms: { serverHostKey: ['ssh-ed25519'] },
      hostVerifier: (key: Buffer) => key.toString('base64') === hostKey.split(' ')[1],
      keepaliveInterval: 10_000,
    });
    await once(client, 'ready');
    return client.setNoDelay(true);
  } catch (error) {
    jump?.end();
    throw error;
  }
}

export function forward(client: Client, port: number, address = '127.0.0.1'): Promise<Duplex> {
  return new Promise((resolve, reject) => {
    client.forwardOut('127.0.0.1', 0, address, port, (error, channel) => (error ? reject(error) : resolve(channel)));
  });
}

export type Tunnel = { readonly address: string; readonly close: () => void };

/**
 * Leads a port of this computer's loopback, by default a free one, to a port of the host's. Logs in again after a lost connection.
 * @throws TemporalUnreachableError
 */
export async function openTunnel(move: Parameters<typeof logIn>[0], port: number, localPort = 0): Promise<Tunnel> {
  let link: Promise<Client> | undefined;
  const lost = (): void => void (link = undefined);
  const linked = (): Promise<Client> => {
    if (link === undefined) (link = logIn(move)).then((client) => client.once('close', lost), lost);
    return link;
  };
  const server = createServer({ noDelay: true }, (socket) => {
    const end = (): void => void socket.destroy();
    const join = (channel: Duplex): void => {
      socket.once('close', () => channel.destroy());
      socket.pipe(channel.on('error', end).once('close', end)).pipe(socket);
    };
    socket.on('error', end);
    linked()
      .then((client) => forward(client, port))
      .then(join, end);
  });
  const close = (): void => {
    server.close();
    link?.then((client) => client.end(), lost);
  };
  try {
    const probe = await forward(await linked(), port).catch((cause: unknown) => {
      const what = `this installation is down: nothing answers at port ${port} of its host ${move.host}`;
      throw new TemporalUnreachableError({ what, unchanged: 'clusters keep running; nothing was sent', next: ['slipway up'], cause });
    });
    probe.destroy();
    await once(server.listen(localPort, '127.0.0.1'), 'listening');
  } catch (error) {
    close();
    throw error;
  }
  const address = server.address();
  return { address: `127.0.0.1:${typeof address === 'object' ? address?.port : localPort}`, close };
}
