import { nextForLost, type NextCommand } from '../../domain/status/lost-next.ts';
import type { Waiting } from '../../domain/status/waiting.ts';
import { findWaits } from '../../domain/status/waits.ts';
import type { Progress } from '../follow/progress.ts';
import { removalWaits } from './removal-waits.ts';

/** Returns commands for everything that does not continue by itself and that the user can resolve. */
export function nextForWaiting(progress: Progress): readonly NextCommand[] {
  return [
    ...nextForLost(progress),
    ...removalWaits(progress).flatMap(({ subject, next }) => next.map((command) => ({ subject, command }))),
  ];
}

/** Returns everything in a cluster that is waiting, including waits of running steps. */
export function allWaits(progress: Progress): readonly Waiting[] {
  return [...findWaits(progress, progress.at), ...removalWaits(progress)];
}
