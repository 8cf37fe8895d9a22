import type { BackupSchedule } from '../../api/backup-schedule.ts';

type Paused = Pick<BackupSchedule, 'paused'>;

/**
 * Returns whether a user has paused or resumed a backup schedule since Slipway last set it. An update of the schedule keeps the user's
 * choice, unless it changes `paused` as well.
 */
export function isPauseOfPerson(last: Paused, wanted: Paused, pausedNow: boolean): boolean {
  return last.paused === wanted.paused && pausedNow !== (wanted.paused === true);
}
