import { sha256 } from '@noble/hashes/sha2.js';
import type { Host } from './host.ts';

/** Returns the fingerprint of a key in its binary format, as `ssh-keygen -l` prints it: "SHA256:…", base64 without padding. */
export function fingerprintOf(blob: Uint8Array): string {
  return `SHA256:${Buffer.from(sha256(blob)).toString('base64').replace(/=+$/, '')}`;
}

/** Returns the fingerprint of a public key line, "ssh-ed25519 AAAA… comment". */
export function sshFingerprint(publicKey: string): string {
  return fingerprintOf(Buffer.from(publicKey.split(' ')[1] ?? '', 'base64'));
}

/** True if a public key or fingerprint is that of the host, or was until Slipway installed the host anew. */
export function hasHadKey({ hostKey, formerHostKeys = [] }: Pick<Host, 'hostKey' | 'formerHostKeys'>, given: string): boolean {
  return [sshFingerprint(hostKey), ...formerHostKeys].includes(given.startsWith('SHA256:') ? given : sshFingerprint(given));
}
