import { createHash } from 'node:crypto';
import { defined } from '../../api/defined.ts';
import { COPIES, listCopyHolders, receiveCopyScript } from '../../domain/backup/copy-backup.ts';
import { scrub } from '../../domain/secrets/scrub.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { onHostQueue } from '../runtime/placement.ts';
import { cancellationSignal, reportProgress } from '../runtime/progress.ts';
import type { Services } from '../services/services.ts';
import { lastLines } from '../ssh/last-lines.ts';
import { sshTarget } from '../ssh/ssh-target.ts';
import { backupKeyOf } from '../backup/backup-catalog.ts';

/** Number of hosts after which the worker stops trying, because each silent one delays the end of the backup. */
const MOST_TRIED = 5;

type Deps = Pick<Services, 'catalog' | 'copies' | 'destination'> & {
  readonly records: Pick<Services['records'], 'load'>;
  readonly runner: Pick<Services['runner'], 'send'>;
};

export function createBackupCopyActivities({ catalog, copies, destination, records, runner }: Deps) {
  async function* read(key: string, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    yield* (await destination.open(key, signal)) ?? [];
  }
  return onHostQueue({
    /** Copies the cluster's newest backup, encrypted as it is, to other hosts of the cluster. Records a failure for `status`. */
    async copyNewestBackup({ cluster }: { readonly cluster: ClusterIdentity }): Promise<void> {
      const signal = cancellationSignal();
      const [newest, record] = await Promise.all([catalog.findRecent(cluster, signal), records.load(cluster.uid)]);
      const holders = listCopyHolders(record?.machines ?? []);
      if (newest === undefined || holders.length === 0) return;
      const [key, digest] = [backupKeyOf(cluster, newest.id), createHash('sha256')];
      for await (const chunk of read(key, signal)) digest.update(chunk);
      const script = receiveCopyScript({ key, sha256: digest.digest('hex') });
      const machines: string[] = [];
      const problems: string[] = [];
      for (const machine of holders.slice(0, MOST_TRIED)) {
        if (machines.length === COPIES) break;
        reportProgress({ phase: `copy of backup ${newest.id} to ${machine.name}` });
        const { exitCode, stderr } = await runner
          .send(sshTarget({ cluster, machine }), script, { signal, input: read(key, signal) })
          .catch((error: unknown) => ({ exitCode: -1, stderr: error instanceof Error ? error.message : String(error) }));
        signal.throwIfAborted();
        if (exitCode === 0) machines.push(machine.name);
        else problems.push(`${machine.name}: ${lastLines(scrub(stderr), 1)}`);
      }
      await copies.save(cluster.uid, { id: newest.id, machines, ...defined({ problem: problems.join('; ') || undefined }) });
    },
  });
}
