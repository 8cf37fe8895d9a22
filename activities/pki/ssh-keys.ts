import { createPrivateKey, randomBytes } from 'node:crypto';
import { encodeOpenSshKey } from '../../api/secrets/openssh-key.ts';
import ssh2 from 'ssh2';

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

/** What precedes the 32 bytes of an ed25519 private key in PKCS #8 (RFC 8410). */
const PKCS8_PREFIX = Buffer.from('302e020100300506032b657004220420', 'hex');

/** Returns the ed25519 key of a 32-byte seed in OpenSSH's file format. ssh2's generator takes no seed. */
export function createSshKey(comment: string, seed: Uint8Array = randomBytes(32)): SshKey {
  const privateKey = createPrivateKey({ key: Buffer.concat([PKCS8_PREFIX, seed]), format: 'der', type: 'pkcs8' });
  return encodeOpenSshKey(privateKey.export({ format: 'jwk' }), comment);
}

/** Returns the line of authorized_keys for a private key file, without a comment. */
export function publicKeyOf(privateKey: string): string {
  const key = ssh2.utils.parseKey(privateKey);
  if (key instanceof Error) throw new Error('the stored SSH key cannot be read');
  return `${key.type} ${key.getPublicSSH().toString('base64')}`;
}
