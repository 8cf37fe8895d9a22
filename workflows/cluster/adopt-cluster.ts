import { proxyActivities } from '@temporalio/workflow';
import type { createAdoptActivities } from '../../activities/entry/adopt-activities.ts';
import type { createContinuationActivities } from '../../activities/entry/continuation-activities.ts';
import type { createCommandActivities } from '../../activities/entry/command-activities.ts';
import { quick, transfer } from '../contracts/activity-options.ts';
import type { AdoptInput, AdoptResult } from '../contracts/request-contracts.ts';

type Activities = ReturnType<typeof createAdoptActivities> &
  ReturnType<typeof createContinuationActivities> &
  ReturnType<typeof createCommandActivities>;
const { continueCluster, sendCommand } = proxyActivities<Activities>(quick);
// It may have to read a whole backup.
const { findMovedCluster } = proxyActivities<Activities>(transfer);

/** Continues a cluster from the store at once. If it has moved on since, takes it as it is. No Machine is changed. */
export async function adoptCluster({ name, leavesUnknown = false, ...caller }: AdoptInput): Promise<AdoptResult> {
  const { identity, machines, hasMovedOn } = await continueCluster({ name, ...caller });
  if (!hasMovedOn) return { identity, machines };
  const running = await findMovedCluster({ name, leavesUnknown });
  await sendCommand({ cluster: name, command: 'adopt', request: { running, ...caller } });
  return { identity, machines: running.machines.length, changes: running.changes };
}
