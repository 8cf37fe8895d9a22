import { Client } from 'ssh2';
import { describeAddress, type HostAndPort } from '../../domain/network/reach.ts';
import { fingerprintOf } from '../../domain/hosts/ssh-fingerprint.ts';
import type { Jump } from '../ssh/connection.ts';
import { JumpHostError } from '../ssh/errors.ts';
import { HOST_KEY_TYPE } from '../ssh/host-key.ts';
import { explainUnreachable } from '../ssh/explain-unreachable.ts';

/** An SSH host key: its public key line, and its fingerprint as `ssh-keygen -l` prints it. */
export type FoundHostKey = { readonly publicLine: string; readonly fingerprint: string };

/** No host key could be read at this address. Nothing was changed there. */
export class NoHostKeyError extends Error {
  override readonly name = 'NoHostKeyError';

  constructor(address: HostAndPort, reason: string, next: string) {
    super(`${describeAddress(address)}: its host key could not be read: ${reason}. Nothing was changed. ${next}`);
  }
}

/**
 * Reads the host key that a server presents. Disconnects before logging in, because the server is not trusted yet.
 * @throws NoHostKeyError
 */
export async function readHostKey({
  host,
  port,
  timeoutMs,
  jump,
}: HostAndPort & { readonly timeoutMs: number; readonly jump?: Jump | undefined }): Promise<FoundHostKey> {
  const client = new Client();
  const { promise, resolve, reject } = Promise.withResolvers<Buffer>();
  // The error listener stays registered, because rejecting the host key below also emits an error, which would otherwise end the process.
  client.on('error', reject);
  client.on('close', () => reject(new Error('the connection was closed during the handshake')));
  try {
    client.connect({
      ...(jump === undefined ? { host, port } : { sock: await jump.forward({ host, port }, timeoutMs) }),
      username: 'root',
      algorithms: { serverHostKey: [HOST_KEY_TYPE] },
      hostVerifier: (key: Buffer) => {
        resolve(Buffer.from(key));
        return false;
      },
      readyTimeout: timeoutMs,
    });
    const key = await promise;
    return { publicLine: `${HOST_KEY_TYPE} ${key.toString('base64')}`, fingerprint: fingerprintOf(key) };
  } catch (error) {
    throw explain({ host, port }, error, timeoutMs);
  } finally {
    client.destroy();
  }
}

function explain(address: HostAndPort, error: unknown, timeoutMs: number): NoHostKeyError {
  if (error instanceof JumpHostError) return new NoHostKeyError(address, `its ${error.problem}`, error.next);
  if (error instanceof Error && error.message.includes('no matching host key format')) {
    return new NoHostKeyError(address, 'the host has no ed25519 key', 'Make one there (sudo ssh-keygen -A), and restart its sshd.');
  }
  const reason =
    error instanceof Error && 'level' in error && error.level === 'client-timeout'
      ? `no answer within ${timeoutMs / 1000} s`
      : explainUnreachable(error);
  return new NoHostKeyError(address, reason, 'Check the address and the port, that the host is on, and that its sshd runs.');
}
