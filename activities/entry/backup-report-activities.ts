import { defined } from '../../api/defined.ts';
import type { BackupFacts } from '../../domain/backup/backup-health.ts';
import { judgeBackups, type BackupReport } from '../../domain/backup/judge-backups.ts';
import { isBackupExpected, needsBackups } from '../../domain/backup/wanted-schedule.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { cancellationSignal } from '../runtime/progress.ts';
import type { Services } from '../services/services.ts';
import { inBatches } from '../runtime/until-all-ended.ts';
import { stateOf } from '../../stored/cluster-record.ts';
import { observeOwnHost } from '../backup/observe-own-host.ts';

const PARALLEL_CLUSTERS = 32;

type Deps = Pick<Services, 'catalog' | 'copies' | 'destination' | 'drills' | 'keys' | 'now'> & {
  readonly records: Pick<Services['records'], 'list'>;
};

export function createBackupReportActivities(deps: Deps) {
  const { catalog, drills, keys, now, records } = deps;
  return {
    /** Judges the backups of all clusters on hosts or in a cloud. Asks no workflow, and mostly reads one header for each cluster. */
    async reportBackups(): Promise<BackupReport> {
      const [stored, known] = await Promise.all([records.list(), keys.view()]);
      const states = stored.filter(({ desired }) => needsBackups(desired)).flatMap((record) => stateOf(record) ?? []);
      const observe = async ({ identity, machines }: ClusterState): Promise<BackupFacts> => {
        const [newest, drill] = await Promise.all([catalog.findRecent(identity, cancellationSignal()), drills.find(identity.uid)]);
        if (newest === undefined) return { count: 0 };
        const key = known.find(({ keyId }) => keyId === newest.keyId);
        return { count: 1, newest, ...defined({ key, drill }), ...(await observeOwnHost(deps, identity.uid, machines)) };
      };
      const findings = await inBatches(states.filter(isBackupExpected), PARALLEL_CLUSTERS, async (state) => {
        const facts = await observe(state).catch((error: unknown) => ({
          count: 0,
          problem: error instanceof Error ? error.message : String(error),
        }));
        return judgeBackups(state, facts, now()) ?? [];
      });
      return { clusters: states.length, findings: findings.flat(), isKeyExported: known[0]?.exported !== undefined };
    },
  };
}
