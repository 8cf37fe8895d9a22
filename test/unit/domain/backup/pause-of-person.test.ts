import { expect, test } from 'vitest';
import { isPauseOfPerson } from '../../../../domain/backup/pause-of-person.ts';

const [paused, running] = [{ paused: true }, {}] as const;

test.for([
  ['a user\'s pause stays while the manifest does not change its field "paused"', running, running, true, true],
  ['a user\'s resume stays while the manifest keeps "paused: true"', paused, paused, false, true],
  ["without a user's pause, the manifest decides", running, running, false, false],
  ['a manifest that newly pauses the schedule takes effect', running, paused, false, false],
  ['a manifest that no longer pauses the schedule resumes it', paused, running, true, false],
] as const)('a user\'s pause of backups lasts until the manifest changes "paused": %s', ([, last, wanted, pausedNow, expected]) => {
  expect(isPauseOfPerson(last, wanted, pausedNow)).toBe(expected);
});
