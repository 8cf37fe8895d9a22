import { generateKeyPairSync } from 'node:crypto';
import { encodeOpenSshKey } from '../../api/secrets/openssh-key.ts';

export type SshKey = {
  /** An OpenSSH private key file ("BEGIN OPENSSH PRIVATE KEY"), as ssh2 and sshd read it. */
  readonly privateKey: string;
  /** One line "ssh-ed25519 AAAA… comment", for authorized_keys or known_hosts. */
  readonly publicKey: string;
};

export type SshHostKey = SshKey & {
  /** Fingerprint of the key as `ssh-keygen -l` prints it, "SHA256:…". */
  readonly fingerprint: string;
};

/**
 * Generates an ed25519 key in OpenSSH's file format.
 *
 * generateKeyPairSync of ssh2 1.17 is not used, because it drops leading zero bytes of the public key
 * (mscdex/ssh2#1513). About one key in 250 would be unreadable, and its Machine unreachable.
 */
export function createSshKey(comment: string): SshKey {
  const { privateKey } = generateKeyPairSync('ed25519');
  return encodeOpenSshKey(privateKey.export({ format: 'jwk' }), comment);
}
