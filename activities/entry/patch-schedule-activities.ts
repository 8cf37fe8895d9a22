import { setTimeout as sleep } from 'node:timers/promises';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { PatchSchedule } from '../../domain/state/schedules.ts';
import { findManaged } from '../temporal/find-managed.ts';
import { activityStartedAt, cancellationSignal } from '../runtime/progress.ts';
import type { Services } from '../services/services.ts';
import type { PatchRuns } from '../temporal/patch-schedules.ts';

const pollMs = 200;
/** Milliseconds to wait for the cluster workflow to write a changed patch schedule to Temporal. A user is waiting at a terminal. */
const patienceMs = 10_000;

/** Manages Temporal's schedule of a cluster's patches. The cluster workflow decides what it should be; see PatchScheduleKeeper. */
export function createPatchScheduleActivities({ clusters, patchSchedules, now }: Services) {
  return {
    /** Creates or updates the Temporal schedule, or removes it if `schedule` is undefined. */
    async syncPatchSchedule({
      cluster,
      schedule,
    }: {
      readonly cluster: ClusterIdentity;
      readonly schedule?: PatchSchedule;
    }): Promise<void> {
      await (schedule === undefined ? patchSchedules.remove(cluster.name) : patchSchedules.ensure(cluster, schedule));
    },

    /** Returns the next runs of the cluster's patch schedule. Undefined: the cluster has none, or Temporal does not have it yet. */
    async showPatchSchedule({ cluster }: { readonly cluster: string }): Promise<PatchRuns | undefined> {
      const { identity, patchSchedule } = await findManaged(clusters, cluster);
      if (patchSchedule === undefined) return undefined;
      for (;;) {
        const runs = await patchSchedules.find(identity, patchSchedule);
        if (runs !== undefined || now() - activityStartedAt() > patienceMs) return runs;
        await sleep(pollMs, undefined, { signal: cancellationSignal() });
      }
    },
  };
}
