import type { Condition } from './conditions.ts';

/**
 * Record that a cluster has no recent backup. `since` (epoch milliseconds): from then on a recovery would be impossible, or would lose more
 * data than the backup schedule allows.
 */
export type BackupStale = { readonly since: number; readonly reasons: readonly string[] };

/**
 * Reasons of the condition BackupsHealthy for which Slipway notifies people. A backup key that was never exported is not among them: only
 * `describe` shows it.
 */
const worthTelling: readonly string[] = ['TooOld', 'NoBackup', 'DestinationUnavailable'];

/** Returns what a notice says about the condition BackupsHealthy, or undefined if it needs no notice. */
export function staleOf({ status, reason, message, since }: Condition, now: number): BackupStale | undefined {
  if (status !== 'False' || !worthTelling.includes(reason)) return undefined;
  return { since: since ?? now, reasons: [`${reason}: ${message}`] };
}
