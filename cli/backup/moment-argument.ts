import { describeDateTime } from '../../api/validation/dates.ts';
import { UsageError } from '../../client/errors.ts';

/**
 * Returns the epoch milliseconds of a flag such as --at.
 * @throws UsageError if the text is no moment that has passed
 */
export async function requireMoment(flag: string, text: string): Promise<number> {
  // The parser takes longer to load than most commands to run.
  const { readMoment } = await import('./read-moment.ts');
  const now = Date.now();
  const at = readMoment(text, now);
  if (at !== undefined && at <= now) return at;
  throw new UsageError({
    what:
      at === undefined
        ? `${flag} "${text}" is not a date with a time`
        : `${flag} "${text}" is ${describeDateTime(at)}, which is still to come`,
    unchanged: 'nothing was sent',
    next: ['write for example "10m ago", "12:00", "yesterday noon" or "2027-01-09 12:00:05 UTC"; without a zone it is local time'],
  });
}

/** Reads --since or --until. Beside a moment they take a duration, as in kubectl, or a day, which stands for its beginning. */
export async function requireBound(flag: string, text: string): Promise<number> {
  const { readMoment } = await import('./read-moment.ts');
  const readings = [text, `${text} ago`, `${text} 00:00`];
  return requireMoment(flag, readings.find((each) => readMoment(each, Date.now()) !== undefined) ?? text);
}

/** Reads --at, which takes the place of a backup's ID. @throws UsageError */
export async function requireAt({ at }: { readonly at?: string }, id: string | undefined): Promise<number | undefined> {
  if (at === undefined) return undefined;
  if (id === undefined) return requireMoment('--at', at);
  throw new UsageError({ what: `--at chooses the backup itself, so it does not go with backup ${id}`, unchanged: 'nothing was sent' });
}
