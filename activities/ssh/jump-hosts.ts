import { hash } from 'node:crypto';
import { Duplex } from 'node:stream';
import type { ClientChannel } from 'ssh2';
import type { JumpLogin } from '../../api/host-pool.ts';
import { describeAddress, type HostAndPort } from '../../domain/network/reach.ts';
import { explainUnreachable } from './explain-unreachable.ts';
import { raceAbort } from '../runtime/race-abort.ts';
import { withinTime } from '../runtime/within-time.ts';
import { DEFAULT_LIMITS } from './command-runner.ts';
import { createConnectionPool, type ConnectionPool } from './connection-pool.ts';
import { jumpCheckMs, type Jump, type SshConnection } from './connection.ts';
import {
  ForwardingRefusedError,
  HostKeyChangedError,
  JumpHostError,
  SshAuthenticationError,
  SshError,
  SshUnreachableError,
} from './errors.ts';

/** The only reason for refusing a channel (RFC 4254, 5.1) that says something about its destination. */
const CONNECT_FAILED = 2;

export type JumpHosts = {
  /** `via`: the way to this SSH server, if it is itself behind a jump host. */
  readonly through: (login: JumpLogin, via?: Jump) => Jump;
  readonly close: () => Promise<void>;
};

/**
 * Keeps one SSH connection for each login to a jump host. All hosts behind it share that connection, because sshd drops connections when
 * more than ten log in at once (MaxStartups). It runs no command there, so the jump host's user needs no shell.
 */
export function createJumpHosts(): JumpHosts {
  const pools = new Map<string, ConnectionPool>();
  /** The latest way to each SSH server, because a host can get another jump host. */
  const ways = new Map<string, Jump | undefined>();
  return {
    through(login, via) {
      const { address, port, user, hostKey, privateKey } = login;
      const id = hash('sha256', JSON.stringify([address, port, user, hostKey, privateKey]));
      ways.set(id, via);
      const keys = { clientKey: async () => privateKey, hostKey: async () => hostKey, findJump: async () => ways.get(id) };
      const pool = pools.get(id) ?? createConnectionPool({ keys, limits: DEFAULT_LIMITS });
      pools.set(id, pool);
      return createJump(login, pool);
    },
    close: async () => void (await Promise.all([...pools.values()].map((pool) => pool.close()))),
  };
}

function createJump(login: JumpLogin, pool: ConnectionPool): Jump {
  const { address, port, user } = login;
  const target = { clusterUid: 'jump-hosts', machine: address, machineUid: address, host: address, port, user };
  const use = (timeoutMs: number, work: (connection: SshConnection) => Promise<void>): Promise<void> =>
    pool
      .use(target, { signal: new AbortController().signal, timeoutMs }, work)
      .catch((error: unknown) => Promise.reject(error instanceof SshError ? explain(login, error) : error));

  const check: Jump['check'] = (timeoutMs) =>
    use(timeoutMs, (connection) =>
      withinTime(new AbortController().signal, timeoutMs, (limited) => raceAbort(limited, ping(connection))).catch(() =>
        Promise.reject(new JumpHostError(login, 'does not answer', checkItRuns)),
      ),
    );

  return {
    check,
    forward(to, timeoutMs) {
      const { promise, resolve, reject } = Promise.withResolvers<Duplex>();
      // The work lasts until the socket closes, so that the pool does not close the connection as idle.
      use(DEFAULT_LIMITS.connectTimeoutMs, async (connection) => {
        const socket = await openSocket(connection, to, timeoutMs).catch(async (error: unknown) => {
          const reason = error instanceof Error && 'reason' in error ? error.reason : undefined;
          if (error instanceof Error && reason === CONNECT_FAILED) {
            throw new Error(`its jump host reports "${error.message.replace('(SSH) Channel open failure: ', '')}"`, { cause: error });
          }
          if (typeof reason === 'number') {
            const next = 'Allow it in its sshd_config and authorized_keys: AllowTcpForwarding, PermitOpen, permitopen.';
            throw new ForwardingRefusedError(login, `refuses to forward to ${describeAddress(to)}`, next);
          }
          // Either the destination is silent, or the jump host.
          await check(jumpCheckMs);
          throw error;
        });
        resolve(socket);
        await new Promise((closed) => socket.once('close', closed));
      }).catch(reject);
      return promise;
    },
  };
}

/** Resolves when sshd answers a request that changes nothing: to cancel a forwarding that does not exist. */
function ping({ client, onEnd }: SshConnection): Promise<void> {
  return new Promise((resolve, reject) => {
    const stop = onEnd(({ reason }) => reject(new Error(reason)));
    client.unforwardIn('127.0.0.1', 1, () => {
      stop();
      resolve();
    });
  });
}

function openSocket({ client }: SshConnection, { host, port }: HostAndPort, timeoutMs: number): Promise<Duplex> {
  return new Promise((resolve, reject) => {
    let isLate = false;
    const timer = setTimeout(() => {
      isLate = true;
      reject(new Error(`no answer within ${timeoutMs / 1000} s`));
    }, timeoutMs).unref();
    client.forwardOut('127.0.0.1', 0, host, port, (error, channel) => {
      clearTimeout(timer);
      if (error !== undefined) reject(error);
      else if (isLate) toSocket(channel).destroy();
      else resolve(toSocket(channel));
    });
  });
}

/** Wraps a channel, so that destroy() closes it at once, as it closes a socket. A channel waits for the jump host, which may be frozen. */
function toSocket(channel: ClientChannel): Duplex {
  const socket = new Duplex({
    read: () => void channel.resume(),
    write: (chunk, _encoding, done) => void channel.write(chunk, done),
    final: (done) => void channel.end(done),
    destroy: (error, done) => {
      channel.resume().destroy();
      done(error);
    },
  });
  channel.on('data', (chunk: Buffer) => {
    if (!socket.destroyed && !socket.push(chunk)) channel.pause();
  });
  channel.on('end', () => socket.push(null));
  channel.on('error', () => socket.destroy());
  return socket.on('end', () => socket.destroy());
}

const checkItRuns = 'Check its address, that it is on, and that its sshd runs.';

function explain(login: JumpLogin, error: SshError): JumpHostError {
  if (error instanceof HostKeyChangedError) {
    const what = `presented another host key than the pinned one (expected ${error.expected}, got ${error.got})`;
    return new JumpHostError(login, what, 'It may be impersonated. If it was reinstalled, add its hosts again with its new host key.');
  }
  if (error instanceof SshAuthenticationError) {
    const next = `Check its user, and give that user's key with --jump-key-file or the sshKeySecretRef of the pool's jumpHost.`;
    return new JumpHostError(login, `refused the SSH key (${error.reason})`, next);
  }
  const what = error instanceof SshUnreachableError ? `cannot be reached: ${explainUnreachable(error.cause)}` : 'does not answer';
  return new JumpHostError(login, what, checkItRuns);
}
