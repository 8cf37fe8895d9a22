import { connect as connectTcp } from 'node:net';
import type { Duplex } from 'node:stream';
import { Client, type ClientErrorExtensions } from 'ssh2';
import type { HostAndPort } from '../../domain/network/reach.ts';
import type { SshTarget } from '../seams/command-runner.ts';
import { HostKeyChangedError, SshAuthenticationError, SshTimeoutError, SshUnreachableError } from './errors.ts';
import { fingerprintOf } from '../../domain/hosts/ssh-fingerprint.ts';
import { HOST_KEY_TYPE, type PinnedHostKey } from './host-key.ts';

/** Limits of SSH connections. Fields ending in Ms are milliseconds. */
export type ConnectionLimits = {
  /** Timeout for the TCP connection, handshake and authentication together. */
  readonly connectTimeoutMs: number;
  readonly keepaliveIntervalMs: number;
  /** Number of unanswered keep-alives after which the connection counts as lost. */
  readonly keepaliveCountMax: number;
};

/** Why an established SSH connection ended. `isSilent`: the Machine no longer answered keep-alives. */
export type ConnectionEnd = { readonly isSilent: boolean; readonly reason: string };

export type SshConnection = {
  readonly client: Client;
  readonly limits: ConnectionLimits;
  /**
   * Calls `listener` once when the connection ends, or immediately if it has ended. Returns a function that removes the
   * listener.
   */
  readonly onEnd: (listener: (end: ConnectionEnd) => void) => () => void;
  readonly close: (reason: string) => void;
};

/** The way through a jump host. */
export type Jump = {
  /** Opens a TCP connection from the jump host. @throws JumpHostError; any other error means that `to` cannot be reached from there */
  readonly forward: (to: HostAndPort, timeoutMs: number) => Promise<Duplex>;
  /** Resolves if the jump host answers now. @throws JumpHostError */
  readonly check: (timeoutMs: number) => Promise<void>;
};

/** Timeout for checking a jump host after a host behind it has not answered. It is short, because it adds to the host's timeout. */
export const jumpCheckMs = 2_000;

type ConnectRequest = {
  readonly target: SshTarget;
  /** SSH private key: text of an OpenSSH key file. */
  readonly privateKey: string;
  readonly pinned: PinnedHostKey;
  readonly limits: ConnectionLimits;
  /** Connection to the target that a jump host has opened. Undefined: connects directly. */
  readonly forwarded?: Duplex | undefined;
};

/**
 * Connects and authenticates with the cluster's key only: no password, no SSH agent, and no host key except the pinned
 * one. Rejects with HostKeyChangedError, SshAuthenticationError, SshTimeoutError or SshUnreachableError; no command has
 * run then.
 */
export function openConnection({ target, privateKey, pinned, limits, forwarded }: ConnectRequest): Promise<SshConnection> {
  const client = new Client();
  const endListeners = new Set<(end: ConnectionEnd) => void>();
  let ready = false;
  let presented: Buffer | undefined;
  let firstError: (Error & ClientErrorExtensions) | undefined;
  let end: ConnectionEnd | undefined;
  let droppedHere: string | undefined;

  const { promise, resolve, reject } = Promise.withResolvers<SshConnection>();

  const explainRefusal = (): Error => {
    const error: Error & ClientErrorExtensions = firstError ?? new Error('the connection was closed during the handshake');
    if (presented !== undefined && !presented.equals(pinned.blob)) {
      return new HostKeyChangedError({ target, expected: pinned.fingerprint, got: fingerprintOf(presented) });
    }
    if (error.message.includes('no matching host key format')) {
      return new HostKeyChangedError({ target, expected: pinned.fingerprint, got: `no key of type ${HOST_KEY_TYPE}` });
    }
    if (error.level === 'client-authentication') {
      return new SshAuthenticationError(target, error.message);
    }
    if (error.level === 'client-timeout') {
      const waitedFor = 'the SSH handshake';
      return new SshTimeoutError({ target, waitedFor, timeoutMs: limits.connectTimeoutMs, outcome: 'unchanged' });
    }
    return new SshUnreachableError(target, error);
  };

  const connection: SshConnection = {
    client,
    limits,
    onEnd: (listener) => {
      if (end === undefined) {
        endListeners.add(listener);
      } else {
        listener(end);
      }
      return () => endListeners.delete(listener);
    },
    close: (reason) => {
      droppedHere ??= reason;
      client.destroy();
    },
  };

  // The error listener stays registered, because ssh2 can report several errors, and an error without a listener ends the process.
  client.on('error', (error) => {
    firstError ??= error;
    if (!ready) {
      reject(explainRefusal());
      client.destroy();
    }
  });
  client.on('close', () => {
    reject(explainRefusal());
    const isSilent = droppedHere === undefined && firstError?.level === 'client-timeout';
    end ??= { isSilent, reason: droppedHere ?? firstError?.message ?? 'closed by the Machine' };
    for (const listener of endListeners) {
      listener(end);
    }
    endListeners.clear();
  });
  client.on('ready', () => {
    ready = true;
    resolve(connection);
  });

  const socket = forwarded ?? openSocket(target);
  try {
    client.connect({
      sock: socket,
      username: target.user,
      privateKey,
      authHandler: ['publickey'],
      agentForward: false,
      algorithms: { serverHostKey: [HOST_KEY_TYPE] },
      hostVerifier: (key: Buffer) => {
        presented = Buffer.from(key);
        return key.equals(pinned.blob);
      },
      readyTimeout: limits.connectTimeoutMs,
      keepaliveInterval: limits.keepaliveIntervalMs,
      keepaliveCountMax: limits.keepaliveCountMax,
    });
  } catch {
    // connect() only throws if the private key is unusable. Its message is dropped because it could quote the key.
    socket.destroy();
    reject(new SshAuthenticationError(target, 'the stored private key for it cannot be read'));
  }
  return promise;
}

/**
 * Opens a TCP connection without Nagle's algorithm, which ssh2 leaves on and which adds 40 ms to exchanges of small packets. Batches the
 * writes of one tick instead, because ssh2 writes each packet in three pieces, and each would cost a system call and a TCP segment.
 */
function openSocket({ host, port }: HostAndPort): Duplex {
  const socket = connectTcp({ host, port, noDelay: true });
  const write = socket.write.bind(socket);
  socket.write = (piece: Uint8Array) => {
    socket.cork();
    process.nextTick(() => socket.uncork());
    return write(piece);
  };
  return socket;
}
