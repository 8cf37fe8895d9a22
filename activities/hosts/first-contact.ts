import { replaceHostKeyScript } from '../../domain/hosts/first-contact.ts';
import type { Host } from '../../domain/hosts/host.ts';
import { sshFingerprint } from '../../domain/hosts/ssh-fingerprint.ts';
import { scrub } from '../../domain/secrets/scrub.ts';
import type { Jump } from '../ssh/connection.ts';
import { SshError } from '../ssh/errors.ts';
import { lastLines } from '../ssh/last-lines.ts';
import { withKey } from './add-host.ts';
import { hostTarget } from './host-target.ts';
import type { NewHostKeys } from './inventory.ts';
import { NoHostKeyError, readHostKey } from './read-host-key.ts';
import { keysOnlyScript } from '../../domain/hosts/cloud-login-scripts.ts';

type NewSystem = NewHostKeys & {
  readonly host: Pick<Host, 'name' | 'address' | 'port' | 'user'>;
  readonly privateKey: string;
  readonly jump: Jump | undefined;
  readonly timeoutMs: number;
  /** True if a provisioner has made the machine. Slipway then switches off passwords in its sshd. */
  readonly isOrdered?: true;
};

/**
 * Tries once to replace the SSH host key that a new system got from its user data, which others may be able to read. Returns `replaced`
 * if it did, `final` if the system shows the final key already, and otherwise the reason.
 */
export async function replaceFirstHostKey(
  { host, firstHostKey, hostKey, privateKey, jump, timeoutMs, isOrdered }: NewSystem,
  signal: AbortSignal,
): Promise<'replaced' | 'final' | { readonly reason: string }> {
  try {
    const { fingerprint } = await readHostKey({ host: host.address, port: host.port, timeoutMs: 10_000, jump });
    if (fingerprint === sshFingerprint(hostKey.publicKey)) return 'final';
    if (fingerprint !== sshFingerprint(firstHostKey.publicKey)) {
      return {
        reason: `it shows the host key ${fingerprint}, not the one that Slipway put into its user data; check that its image runs cloud-init`,
      };
    }
    const target = hostTarget({ ...host, hostKey: firstHostKey.publicKey });
    const script = isOrdered ? `${replaceHostKeyScript}${keysOnlyScript}` : replaceHostKeyScript;
    const { exitCode, stdout, stderr } = await withKey({ privateKey, hostKey: firstHostKey.publicKey, jump }, (runner) =>
      runner.run(target, script, { signal, timeoutMs, input: hostKey.privateKey }),
    );
    return exitCode === 0 ? 'replaced' : { reason: `replacing its host key failed: ${lastLines(scrub(stderr || stdout), 1)}` };
  } catch (error) {
    if (error instanceof NoHostKeyError || error instanceof SshError) return { reason: error.message };
    throw error;
  }
}
