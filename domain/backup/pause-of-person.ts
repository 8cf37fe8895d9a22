import type { BackupSchedule } from '../../api/backup-schedule.ts';

type Paused = Pick<BackupSchedule, 'paused'>;

/**
 * True if a user has paused or resumed the backup schedule directly in Temporal, and Slipway's update of the schedule must keep that
 * choice. False if the update itself pauses or resumes the schedule.
 */
export function isPauseOfPerson(last: Paused, wanted: Paused, pausedNow: boolean): boolean {
  return last.paused === wanted.paused && pausedNow !== (wanted.paused === true);
}
