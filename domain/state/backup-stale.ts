import type { Condition } from './conditions.ts';

/** Records that a cluster has had no sufficiently recent backup since the given time (epoch milliseconds). */
export type BackupStale = { readonly since: number; readonly reasons: readonly string[] };

/** Backup problems that trigger a notice. A backup key that was never exported triggers none; only `slipway describe` reports it. */
const worthTelling: readonly string[] = ['TooOld', 'DatedAhead', 'NoBackup', 'DestinationUnavailable'];

/** Returns what a notice says about the condition BackupsHealthy, or undefined if it needs no notice. */
export function staleOf({ status, reason, message, since }: Condition, now: number): BackupStale | undefined {
  if (status !== 'False' || !worthTelling.includes(reason)) return undefined;
  return { since: since ?? now, reasons: [`${reason}: ${message}`] };
}
