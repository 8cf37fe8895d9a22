import type { BackupRetention } from '../../api/backup-schedule.ts';
import type { BackupOrigin } from './backup-manifest.ts';

/** A complete backup. Destinations list no incomplete ones. */
export type KeptBackup = { readonly id: string; readonly createdAt: number; readonly origin: BackupOrigin; readonly damaged?: unknown };

export type RetentionDecision = {
  readonly keep: readonly { readonly id: string; readonly reasons: readonly string[] }[];
  /** Backups to remove, oldest first, so that the newest still exist if the removal is interrupted. */
  readonly remove: readonly { readonly id: string; readonly reasons: readonly string[] }[];
};

const HOUR = 3_600_000;
const DAY = 24 * HOUR;

/**
 * Decides which backups are removed. Keeps the newest `last`, and the newest of each of the latest `hourly` hours and
 * `daily` days (UTC) that have a backup, so that a cluster that was off for a week keeps its history. Always keeps the
 * newest backup and all that a user requested; the latter do not count towards the limits. Damaged backups do not
 * displace good ones.
 */
export function decideRetention(backups: readonly KeptBackup[], rule: BackupRetention): RetentionDecision {
  const newestFirst = backups.toSorted((a, b) => b.createdAt - a.createdAt || (a.id < b.id ? 1 : -1));
  const scheduled = newestFirst.filter(({ origin }) => origin === 'scheduled');
  const reasons = new Map<string, string[]>(newestFirst.map(({ id }) => [id, []]));
  const keep = (chosen: readonly KeptBackup[], why: (index: number) => string): void =>
    chosen.forEach(({ id }, index) => reasons.get(id)?.push(why(index)));

  keep(
    newestFirst.filter(({ origin }) => origin === 'manual'),
    () => 'it was taken on request',
  );
  keep(newestFirst.slice(0, 1), () => 'it is the newest');
  const applyRule = (to: readonly KeptBackup[]): void => {
    keep(to.slice(0, rule.last), (index) => `one of the newest ${rule.last} (number ${index + 1})`);
    keep(newestOfEach(to, HOUR).slice(0, rule.hourly), () => 'the newest backup of its hour');
    keep(newestOfEach(to, DAY).slice(0, rule.daily), () => 'the newest backup of its day');
  };
  applyRule(scheduled);
  const good = newestFirst.filter(({ damaged }) => damaged === undefined);
  // Applies the retention rule again to the intact backups alone. Damaged backups are thus kept as long as intact ones would be, but never
  // cause an intact one to be removed.
  if (good.length < newestFirst.length) {
    keep(good.slice(0, 1), () => 'it is the newest intact backup');
    applyRule(good.filter(({ origin }) => origin === 'scheduled'));
  }

  const kept = newestFirst.filter(({ id }) => (reasons.get(id) ?? []).length > 0);
  const superseded = newestFirst.filter(({ id }) => (reasons.get(id) ?? []).length === 0).toReversed();
  return {
    keep: kept.map(({ id }) => ({ id, reasons: reasons.get(id) ?? [] })),
    remove: superseded.map(({ id }) => ({ id, reasons: [`newer ones are complete, and ${describeRule(rule)} are kept`] })),
  };
}

export function describeRule({ last, hourly, daily }: BackupRetention): string {
  return `the newest ${last}, ${hourly} hourly and ${daily} daily`;
}

function newestOfEach(newestFirst: readonly KeptBackup[], period: number): readonly KeptBackup[] {
  const seen = new Set<number>();
  return newestFirst.filter(({ createdAt }) => {
    const bucket = Math.floor(createdAt / period);
    return seen.has(bucket) ? false : seen.add(bucket);
  });
}
