import { z } from 'zod';
import type { BackupCopy } from '../../domain/backup/backup-health.ts';
import type { Drill } from '../../domain/backup/drill.ts';
import { flag, lines, objectOf } from './parts.ts';

export const tombstone = z.strictObject({ deletedAt: z.number(), isReleased: flag });

export const seed = z.strictObject({
  uid: z.string(),
  name: z.string(),
  attempt: z.strictObject({ workflowId: z.string(), runId: z.string() }),
});

export const drill = z.strictObject({
  cluster: z.strictObject({ name: z.string(), uid: z.string() }),
  last: objectOf<Drill>()({ at: z.number(), action: z.enum(['pass', 'fail']), reasons: lines }),
  passedAt: z.number().exactOptional(),
});

export const backupCopy = objectOf<BackupCopy>()({ id: z.string(), machines: lines, problem: z.string().exactOptional() });

export const backupKeyExport = z.strictObject({ at: z.number(), actor: z.string() });

/** A claimed subnet or port. `name` distinguishes a cluster's claims of the same kind: a Machine's name, or "apiServer". */
export const addressClaim = z.strictObject({ value: z.string(), clusterUid: z.string(), cluster: z.string(), name: z.string() });

/** The installation that manages a cluster, and since when. */
export const manager = z.strictObject({ installation: z.string(), at: z.number() });

export const providerHost = z.strictObject({ engine: z.string().exactOptional() });

export const fleetWatched = z.strictObject({ at: z.number() });
