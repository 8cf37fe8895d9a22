import { InvalidArgumentError } from 'commander';
import { DEFAULT_BACKUP_SCHEDULE, RETENTION_LIMITS, type BackupRetention } from '../../api/backup-schedule.ts';

const expected = 'use for example 3, which keeps the newest three, or "last=4,hourly=24,daily=7".';

/** Parses --keep. "3" keeps only the newest three backups. In the form "last=4,hourly=24,daily=7", an omitted count gets its default. */
export function keepArgument(text: string): BackupRetention {
  if (/^\s*\d+\s*$/.test(text)) return { last: within('last', Number(text)), hourly: 0, daily: 0 };
  const keep: Record<keyof BackupRetention, number> = { ...DEFAULT_BACKUP_SCHEDULE.keep };
  for (const part of text.split(',')) {
    const [, name, count] = /^(last|hourly|daily)=(\d{1,5})$/.exec(part.trim()) ?? [];
    if (name !== 'last' && name !== 'hourly' && name !== 'daily') throw new InvalidArgumentError(expected);
    keep[name] = within(name, Number(count));
  }
  return keep;
}

function within(name: keyof BackupRetention, value: number): number {
  const least = name === 'last' ? 1 : 0;
  if (value >= least && value <= RETENTION_LIMITS[name]) return value;
  throw new InvalidArgumentError(`${name} is a number from ${least} to ${RETENTION_LIMITS[name]}.`);
}
