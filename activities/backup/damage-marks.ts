import { Readable } from 'node:stream';
import { z } from 'zod';
import type { BackupDamage } from '../../domain/backup/backup-view.ts';
import type { BackupDestination } from '../seams/backup-destination.ts';
import { parseJson } from '../store/store-json.ts';

const markSchema = z.object({ at: z.number(), reason: z.string() });

/** Maximum bytes read of the file that marks a backup as damaged. The reason in it is always shorter. */
const MARK_LIMIT_BYTES = 64 * 1024;

/** Returns the key of a backup's damage mark. Its extension keeps it out of lists of backups. */
export function damageKeyOf(backupKey: string): string {
  return `${backupKey}.damaged`;
}

/**
 * Returns why a backup is marked as damaged, or undefined if it is not. A mark that cannot be parsed counts as damage
 * too.
 */
export async function readDamage(
  destination: BackupDestination,
  backupKey: string,
  signal: AbortSignal,
): Promise<BackupDamage | undefined> {
  const mark = await destination.readBeginning(damageKeyOf(backupKey), MARK_LIMIT_BYTES, signal);
  if (mark === undefined) return undefined;
  return markSchema.safeParse(parseJson(mark)).data ?? { at: 0, reason: `the file ${damageKeyOf(backupKey)} marks it as damaged` };
}

/** Writes a damage mark. Deletes an earlier one first, because objects cannot be overwritten. */
export async function writeDamage(
  destination: BackupDestination,
  request: { readonly backupKey: string; readonly damage: BackupDamage; readonly signal: AbortSignal },
): Promise<void> {
  const { backupKey, damage, signal } = request;
  const key = damageKeyOf(backupKey);
  await destination.delete(key, signal);
  await destination.put(key, Readable.from([Buffer.from(JSON.stringify(damage))]), { signal, onProgress: () => undefined });
}
