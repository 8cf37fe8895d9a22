import { z } from 'zod';
import { checkObjectName } from '../../api/validation/names.ts';
import { isBackupId } from '../../domain/backup/backup-id.ts';
import {
  BACKUP_FORMAT_VERSION,
  BACKUP_PARTS,
  type BackupHeader,
  type BackupManifest,
  type BackupSecrets,
} from '../../domain/backup/backup-manifest.ts';
import { userSettings } from './cluster-record.ts';
import { host, hostClaim, probe } from './hosts.ts';
import { keyRingSchema, pkiSchema, sshKeySchema } from './keys.ts';
import { clusterAllocation, machine } from './machines.ts';
import { exactly, flag, objectOf, texts } from './parts.ts';
import { jumpLogin, order, prepared, provisionedPool } from './pools.ts';
import { desiredCluster } from './specification.ts';

// A backup may come from outside, so these schemas also check the names that become store keys.

const count = z.int().nonnegative();
const sha256 = z.string().regex(/^[0-9a-f]{64}$/);
const backupId = z.string().refine(isBackupId);
const hasObjectName = ({ name }: { readonly name: string }): boolean => checkObjectName(name) === undefined;

const common = {
  formatVersion: z.int().positive().max(BACKUP_FORMAT_VERSION),
  id: backupId,
  cluster: z.strictObject({
    installation: z.string(),
    name: z.string().regex(/^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/),
    uid: z.string().regex(/^[a-z0-9-]{1,63}$/),
  }),
  createdAt: z.number(),
  kubernetesVersion: z.string(),
  etcd: z.object({ version: z.string(), machine: z.string(), revision: count, hash: z.string(), totalKeys: count, bytes: count, sha256 }),
};

/** Only the format version of a header, because later versions may change the other fields. */
export const headerVersionSchema = z.looseObject({ formatVersion: z.int() });

export const headerSchema = exactly<BackupHeader>()(
  z.object({
    ...common,
    origin: z.enum(['scheduled', 'manual']),
    sequence: z.number().exactOptional(),
    beforeRecovery: flag,
    moment: z.object({ of: backupId, madeAt: z.number() }).exactOptional(),
    survivor: z.object({ withoutLog: flag, behind: backupId.exactOptional() }).exactOptional(),
    writtenBy: z.string(),
    compression: z.literal('zstd'),
    recipient: z.object({ keyId: z.string().regex(/^[0-9a-f]{16}$/), sealedKey: z.string() }),
  }),
);

export const backupManifest = objectOf<BackupManifest>()({
  ...common,
  host: z.string(),
  allocation: clusterAllocation,
  endpoint: z.string(),
  machines: z.array(machine),
  desired: desiredCluster,
  revision: z.int(),
  recordVersion: z.int(),
  clusterCreatedAt: z.number(),
  sayings: userSettings.exactOptional(),
  parts: z.array(z.strictObject({ path: z.enum(BACKUP_PARTS), bytes: count, sha256 })),
});

const hostEntry = z.strictObject({ host: host.refine(hasObjectName), claim: hostClaim.exactOptional(), privateKey: z.string() });
const probes = z.array(probe).exactOptional();

const backupPool = z.strictObject({
  pool: provisionedPool.refine(hasObjectName),
  prepared: prepared.exactOptional(),
  probes,
  installation: z.string(),
  orders: z.array(z.strictObject({ order, entry: hostEntry.exactOptional() })),
});

export const backupSecrets = objectOf<BackupSecrets>()({
  pki: pkiSchema,
  keyRing: keyRingSchema.exactOptional(),
  ssh: sshKeySchema,
  hostKeys: z.record(z.string(), sshKeySchema),
  secretsKeys: z.record(z.string().regex(/^(seed(-\d+)?|[1-9]\d*)$/), z.string()).exactOptional(),
  interned: texts,
  delivered: texts,
  hosts: z.array(hostEntry.extend({ jump: jumpLogin.exactOptional(), probes })).exactOptional(),
  pools: z.array(backupPool).exactOptional(),
});
