import { nextForLost, type NextCommand } from '../../domain/status/lost-next.ts';
import type { Waiting } from '../../domain/status/waiting.ts';
import { findWaits } from '../../domain/status/waits.ts';
import type { Progress } from '../follow/progress.ts';
import { removalWaits } from './removal-waits.ts';

/** Returns the commands to suggest for problems of a cluster that need the user, such as an unreachable provider host or a stuck drain. */
export function nextForWaiting(progress: Progress): readonly NextCommand[] {
  return [
    ...nextForLost(progress),
    ...[...hostWaits(progress), ...removalWaits(progress)].flatMap(({ subject, next }) => next.map((command) => ({ subject, command }))),
  ];
}

/** Returns all reasons why work on a cluster waits, including an unreachable provider host and stuck drains. */
export function allWaits(progress: Progress): readonly Waiting[] {
  return [...hostWaits(progress), ...findWaits(progress, progress.at), ...removalWaits(progress)];
}

export function hostWaits({ awayHost: host }: Progress): readonly Waiting[] {
  if (host === undefined) return [];
  return [
    {
      kind: 'HostAway',
      subject: `host/${host}`,
      what: "everything that needs the cluster's machines",
      why: [`provider host ${host} is away: none of its workers is connected to Temporal`],
      next: [`slipway up   (on provider host ${host})`],
    },
  ];
}
