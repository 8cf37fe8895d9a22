import { findNewest } from '../../domain/backup/newest-backup.ts';
import { BackupNotFoundError } from '../backup/errors.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { Drill, DrillReading, DrillRecord, MemberHash } from '../../domain/backup/drill.ts';
import type { Machine } from '../../domain/state/machine.ts';
import type { Services } from '../services/services.ts';
import { type ServingDeps, readEverything, serveBackup } from '../backup-server/serve-backup.ts';
import { askServing } from '../etcd/ask-serving.ts';
import { cancellationSignal, reportProgress } from '../runtime/progress.ts';
import { defined } from '../../api/defined.ts';
import { takeTurns } from '../runtime/take-turns.ts';
import { onHostQueue } from '../runtime/placement.ts';
import { checkChanges } from '../changes/check-changes.ts';
import type { LogDeps } from '../changes/read-log.ts';

export function createDrillActivities(deps: ServingDeps & LogDeps & Pick<Services, 'members' | 'drills' | 'now'>) {
  // Clusters with the same schedule would otherwise start all their API servers at once.
  const inTurn = takeTurns();
  return onHostQueue({
    async readNewestBackup({ cluster }: { readonly cluster: ClusterIdentity }): Promise<DrillReading> {
      reportProgress({ phase: 'drill', waitingFor: 'the drills of other clusters' });
      return inTurn(cancellationSignal(), async () => {
        const { backups, location } = await deps.catalog.list(cluster, cancellationSignal());
        const { id } = findNewest(backups) ?? {};
        if (id === undefined) throw new BackupNotFoundError(undefined, cluster.name, location, backups.length);
        const report = await serveBackup(deps, { cluster: cluster.name, id }, readEverything);
        const checked = await checkChanges(deps, { cluster, keys: await deps.keys.list(), signal: cancellationSignal() });
        const named = (await deps.drills.find(cluster.uid))?.last.reasons ?? [];
        return {
          id,
          ...report,
          ...(checked && { changes: { ...checked, isKnown: checked.faults.every((each) => named.includes(each)) } }),
        };
      });
    },

    /** Returns hashes that can be compared, by the name of their Machine. */
    async hashMembers(request: {
      readonly cluster: ClusterIdentity;
      readonly machines: readonly Machine[];
    }): Promise<readonly MemberHash[]> {
      const signal = cancellationSignal();
      const hashes = await askServing({ ...request, signal }, (via) => deps.members.hash(via, signal));
      if (new Set(hashes.map(({ compactRevision }) => compactRevision)).size > 1) {
        throw new Error('they are compacted to different revisions');
      }
      return hashes;
    },

    findDrill: async ({ uid }: ClusterIdentity): Promise<{ readonly record?: DrillRecord }> =>
      defined({ record: await deps.drills.find(uid) }),

    saveDrill: ({ cluster, drill }: { readonly cluster: ClusterIdentity; readonly drill: Drill }) => deps.drills.save(cluster, drill),
  });
}
