import { z } from 'zod';
import type { KeyRing } from '../../domain/backup/backup-manifest.ts';

const certificate = z.object({ certificatePem: z.string(), privateKeyPem: z.string() });

/** A cluster's certificate authorities, in the store and in backups. */
export const pkiSchema = z.object({
  ca: certificate,
  frontProxyCa: certificate,
  etcdCa: certificate,
  serviceAccount: z.object({ privateKeyPem: z.string(), publicKeyPem: z.string() }),
});

export const sshKeySchema = z.object({ privateKey: z.string(), publicKey: z.string() });

const clusterKeys = pkiSchema.extend({ ssh: sshKeySchema });

export const keyRingSchema = z.object({
  changedAt: z.number(),
  settled: clusterKeys,
  next: z.object({ keys: clusterKeys, crossCertificatePem: z.string(), isInUse: z.boolean() }).exactOptional(),
  retiredSsh: z.array(z.string()),
}) satisfies z.ZodType<KeyRing>;

export const backupKeySchema = z.object({
  /** First 16 hex digits of the public key's SHA-256. */
  keyId: z.string(),
  /** Public X25519 key: 32 bytes in base64url. */
  publicKey: z.string(),
  /** Private key as PKCS #8 in base64. */
  privateKey: z.string(),
  /** When the key was created, in epoch milliseconds. */
  createdAt: z.number(),
});

/** Identifies the store's key without revealing it. `fingerprint` detects a damaged key with the right ID. */
export const keyMarkSchema = z.object({ keyId: z.string(), fingerprint: z.string() });
