import { z } from 'zod';
import { checkObjectName } from '../../api/validation/names.ts';
import { isBackupId } from '../../domain/backup/backup-id.ts';
import {
  BACKUP_FORMAT_VERSION,
  BACKUP_PARTS,
  type BackupHeader,
  type BackupManifest,
  type BackupPool,
  type BackupSecrets,
  type BackupHost,
} from '../../domain/backup/backup-manifest.ts';
import { revisionSchema } from '../store/cluster-revisions.ts';
import { pkiSchema, sshKeySchema, keyRingSchema } from '../store/secret-values.ts';

/** These schemas check what is read from a backup, because it may come from outside or from another Slipway version. */

const sha256 = z.string().regex(/^[0-9a-f]{64}$/);
const identity = z.object({
  installation: z.string(),
  name: z.string().regex(/^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/),
  uid: z.string().regex(/^[a-z0-9-]{1,63}$/),
});
const snapshot = z.object({
  version: z.string(),
  machine: z.string(),
  revision: z.number().int().nonnegative(),
  hash: z.string(),
  totalKeys: z.number().int().nonnegative(),
  bytes: z.number().int().nonnegative(),
  sha256,
});
const common = {
  formatVersion: z.literal(BACKUP_FORMAT_VERSION),
  id: z.string().refine(isBackupId),
  cluster: identity,
  createdAt: z.number(),
  kubernetesVersion: z.string(),
  etcd: snapshot,
};

/** Schema of only the format version in a backup's header, because later versions may change the other fields. */
export const headerVersionSchema = z.looseObject({ formatVersion: z.number().int() });

export const headerSchema: z.ZodType<BackupHeader> = z.object({
  ...common,
  origin: z.enum(['scheduled', 'manual']),
  sequence: z.number().exactOptional(),
  beforeRecovery: z.literal(true).exactOptional(),
  survivor: z
    .object({ withoutLog: z.literal(true).exactOptional(), behind: z.string().refine(isBackupId).exactOptional() })
    .exactOptional(),
  writtenBy: z.string(),
  compression: z.literal('zstd'),
  recipient: z.object({ keyId: z.string().regex(/^[0-9a-f]{16}$/), sealedKey: z.string() }),
});

/**
 * Checks only the top-level fields of a backup's manifest. The specification and the Machines in it were validated when Slipway accepted
 * the cluster's manifest.
 */
const manifestEnvelope = z.looseObject({
  ...common,
  host: z.string(),
  allocation: z.looseObject({
    host: z.string(),
    subnet: z.string().exactOptional(),
    gateway: z.string().exactOptional(),
    loadBalancerAddress: z.string(),
    apiServerHostPort: z.number(),
  }),
  endpoint: z.string(),
  machines: z.array(z.looseObject({ name: z.string(), uid: z.string(), address: z.string(), sshPort: z.number() })),
  desired: z.looseObject({ name: z.string() }),
  revision: z.number().int(),
  recordVersion: z.number().int(),
  clusterCreatedAt: z.number(),
  sayings: z.looseObject({}).exactOptional(),
  parts: z.array(z.object({ path: z.enum(BACKUP_PARTS), bytes: z.number().int().nonnegative(), sha256 })),
});

export function isBackupManifest(value: unknown): value is BackupManifest {
  return manifestEnvelope.safeParse(value).success;
}

const texts = z.record(z.string(), z.string());

const objectName = z.string().refine((name) => checkObjectName(name) === undefined);

const hostEnvelope = z.looseObject({ host: z.looseObject({ name: objectName }), privateKey: z.string() });

/** Checks the outer fields of a pool, and the names that become store keys. The rest was checked before the store took it. */
const poolEnvelope = z.looseObject({
  pool: z.looseObject({ name: objectName, provisioner: z.looseObject({ command: z.string() }) }),
  installation: z.string(),
  orders: z.array(
    z.looseObject({
      order: z.looseObject({ id: z.string() }),
      entry: hostEnvelope.exactOptional(),
    }),
  ),
});

export const secretsSchema: z.ZodType<BackupSecrets> = z.object({
  pki: pkiSchema,
  keyRing: keyRingSchema.exactOptional(),
  ssh: sshKeySchema,
  hostKeys: z.record(z.string(), sshKeySchema),
  secretsKeys: z.record(z.string().regex(/^(seed(-\d+)?|[1-9]\d*)$/), z.string()).exactOptional(),
  interned: texts,
  delivered: texts,
  hosts: z.array(z.custom<BackupHost>((value) => hostEnvelope.safeParse(value).success)).exactOptional(),
  pools: z.array(z.custom<BackupPool>((value) => poolEnvelope.safeParse(value).success)).exactOptional(),
});

export const revisionsSchema = z.array(revisionSchema);
