import type { BackupHeader } from './backup-manifest.ts';

type Dated = Pick<BackupHeader, 'id' | 'createdAt' | 'sequence'>;

/** How far the clocks of two computers may differ before one of them counts as wrong. */
const CLOCK_TOLERANCE_MS = 5 * 60_000;

/** True if the backup's date has not come yet: the clock was ahead when the worker took it, or is behind now. */
export function isDatedAhead({ createdAt }: Pick<BackupHeader, 'createdAt'>, now: number): boolean {
  return createdAt > now + CLOCK_TOLERANCE_MS;
}

/** Returns the `sequence` of a new backup, which places it after the stored ones even if the clock has gone back. */
export function nextSequence(stored: readonly Dated[], createdAt: number, now: number): number {
  // A backup that began later and ended sooner has the newer data.
  const earlier = stored.filter((other) => other.createdAt <= createdAt || other.createdAt > now);
  return earlier.reduce((next, other) => Math.max(next, (other.sequence ?? other.createdAt) + 1), createdAt);
}

/** Sorts backups by the order in which they were taken, newest first. Where only dates tell that, a date in the future counts as oldest. */
export function sortNewestFirst<Backup extends Dated>(backups: readonly Backup[], now: number): readonly Backup[] {
  const dateOf = (backup: Dated) => (isDatedAhead(backup, now) ? -1 : backup.createdAt);
  const placeOf = (backup: Dated) => backup.sequence ?? dateOf(backup);
  return backups.toSorted(
    (a, b) => placeOf(b) - placeOf(a) || dateOf(b) - dateOf(a) || b.createdAt - a.createdAt || (a.id < b.id ? 1 : -1),
  );
}
