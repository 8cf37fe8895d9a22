import type { BackupSchedule } from '../../api/backup-schedule.ts';

type Paused = Pick<BackupSchedule, 'paused'>;

/**
 * Returns whether an update of a Temporal backup schedule must keep its current paused flag. True if a user has paused or resumed the
 * schedule since Slipway last set it, and the update does not itself change `paused`.
 */
export function isPauseOfPerson(last: Paused, wanted: Paused, pausedNow: boolean): boolean {
  return last.paused === wanted.paused && pausedNow !== (wanted.paused === true);
}
