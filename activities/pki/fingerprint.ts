import { createHash } from 'node:crypto';
import type { ClusterKeys } from '../../domain/backup/backup-manifest.ts';

/** Names a key without revealing it. `text` is a certificate, a public key, or a key for Secrets. */
export function fingerprint(text: string): string {
  return createHash('sha256').update(text.trim()).digest('hex').slice(0, 32);
}

export function fingerprintOf(key: ClusterKeys[keyof ClusterKeys]): string {
  return fingerprint('certificatePem' in key ? key.certificatePem : 'publicKeyPem' in key ? key.publicKeyPem : key.publicKey);
}
