import { expect, test } from 'vitest';
import { isPauseOfPerson } from '../../../../domain/backup/pause-of-person.ts';

const [paused, running] = [{ paused: true }, {}] as const;

test.for([
  ['the pause stays while the manifest does not change its field "paused"', running, running, true, true],
  ['a resume also stays while the manifest has the schedule paused', paused, paused, false, true],
  ["without a user's pause, the manifest decides", running, running, false, false],
  ['a manifest that newly pauses the schedule overrides it', running, paused, false, false],
  ['a manifest that no longer pauses the schedule overrides it', paused, running, true, false],
] as const)("a user's pause of a backup schedule: %s", ([, last, wanted, pausedNow, expected]) => {
  expect(isPauseOfPerson(last, wanted, pausedNow)).toBe(expected);
});
