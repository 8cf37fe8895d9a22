import { log } from '@temporalio/activity';
import { defined } from '../../api/defined.ts';
import { seal } from '../../api/secrets/sealed-box.ts';
import type { BackupRetention } from '../../api/backup-schedule.ts';
import type { BackupFacts } from '../../domain/backup/backup-health.ts';
import type { BackupKeyView, BackupList, ListedBackup, VerifiedBackup } from '../../domain/backup/backup-view.ts';
import { findBackupRefusal } from '../../domain/backup/admit-backup.ts';
import { type BackupSource, backupSourceOf } from '../../domain/steps/backup-source.ts';
import { countsAsNewest, findNewest } from '../../domain/backup/newest-backup.ts';
import { backupsToRemove } from '../../domain/backup/retention.ts';
import { findLosses } from '../../domain/loss/find-losses.ts';
import { namesOf } from '../../domain/loss/loss.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { damageKeyOf, writeDamage } from '../backup/damage-marks.ts';
import { BackupDamagedError, BackupTruncatedError } from '../backup/errors.ts';
import { observeOwnHost } from '../backup/observe-own-host.ts';
import { unsealKeys } from '../backup/backup-key.ts';
import { verifyBackup } from '../backup/verify-backup.ts';
import type { EtcdTools } from '../backup/throwaway-etcd.ts';
import { cancellationSignal, reportProgress } from '../runtime/progress.ts';
import { AdmissionRefusedError, ClusterNotFoundError } from '../runtime/request-errors.ts';
import type { Services } from '../services/services.ts';
import { findManaged } from '../temporal/find-managed.ts';
import { findLatest, findSpans } from '../../domain/backup/changes/coverage.ts';
import { keepChanges } from '../../domain/backup/changes/keep-changes.ts';
import { checkChanges } from '../changes/check-changes.ts';
import { type LogDeps, readRecent } from '../changes/read-log.ts';
import { listPieces, removePieces, usable } from '../changes/stored-pieces.ts';

/** Age after which an incomplete upload counts as abandoned, because the worker that wrote it must have died. */
const abandonedMs = 24 * 3_600_000;

/** Backup activities that need the destination, keys and schedules, but no Machine. */
export function createBackupRequestActivities(
  {
    clusters,
    catalog,
    destination,
    keys,
    retired,
    schedules,
    drills,
    copies,
    box,
    now,
    records,
    recorders,
  }: LogDeps &
    Pick<Services, 'clusters' | 'catalog' | 'destination' | 'keys' | 'retired' | 'schedules' | 'drills' | 'copies' | 'box' | 'now'> & {
      readonly records: Pick<Services['records'], 'findByName'>;
    },
  etcdTools: (kubernetesVersion: string) => Promise<EtcdTools>,
) {
  /**
   * Marks a backup as damaged at its destination. If the mark cannot be written, for example on a read-only disk, only reports that as
   * progress, so that the caller can still throw the error about the damage.
   */
  const markDamaged = async (backupKey: string, error: Error): Promise<void> => {
    const damage = { at: now(), reason: error.message };
    await writeDamage(destination, { backupKey, damage, signal: cancellationSignal() }).catch((problem: unknown) => {
      reportProgress({ phase: `the backup could not be marked as damaged: ${String(problem)}` });
    });
  };
  const uidOf = async (cluster: string) => (await records.findByName(cluster))?.identity.uid;
  const removeBackup = async (key: string, signal: AbortSignal): Promise<void> => {
    await destination.delete(key, signal);
    await destination.delete(damageKeyOf(key), signal);
  };
  const observeRecording = async (newest: ListedBackup): Promise<Pick<BackupFacts, 'recording'>> => {
    const { pieces, problem } = await readRecent({ catalog, destination, recorders }, newest, cancellationSignal());
    if (pieces.length === 0 && problem === undefined) return {};
    return { recording: { lossMs: Math.max(0, now() - findLatest(newest, pieces).until), ...defined({ problem }) } };
  };

  return {
    async findBackupSource(request: { cluster: string; uid?: string; isLast?: true }): Promise<BackupSource> {
      const state = await findManaged(clusters, request.cluster);
      const { identity } = state;
      // Refuses the backup if the cluster was deleted and recreated under the same name. The backup schedule stays, because it may now
      // belong to the new cluster.
      if (request.uid !== undefined && request.uid !== identity.uid) {
        throw new ClusterNotFoundError(
          `cluster ${request.cluster} was deleted and created again (UID ${identity.uid}, not ${request.uid}). No backup was taken. If this happens again, remove the old cluster's schedule: slipway backup schedule cluster/${request.cluster} --remove`,
        );
      }
      const refusal = findBackupRefusal(state, request);
      if (refusal !== undefined) throw new AdmissionRefusedError(`${refusal}. No backup was taken; earlier ones are unharmed.`);
      const { storedOn } = await observeOwnHost({ destination, copies }, identity.uid, state.machines);
      return { ...backupSourceOf(state), ...(storedOn !== undefined && { isOnOwnHost: true }) };
    },

    async listBackups(request: { cluster: string }): Promise<BackupList> {
      const [cluster, signal, { open }] = [{ name: request.cluster }, cancellationSignal(), await recorders.observe(request.cluster)];
      const [list, pieces] = await Promise.all([catalog.list(cluster, signal), listPieces({ destination, signal }, cluster)]);
      const spans = findSpans(list.backups, [...usable(pieces), ...open]);
      const uid = (await uidOf(request.cluster)) ?? list.backups[0]?.cluster.uid;
      return {
        ...list,
        ...(spans.length > 0 && { spans }),
        backups: list.backups.map((backup) => (backup.cluster.uid === uid ? backup : { ...backup, ofFormerCluster: true })),
      };
    },

    /**
     * Returns what `slipway describe` shows about a cluster's backups. If the destination does not answer, its error
     * becomes a part of the answer.
     */
    async observeBackups(request: { cluster: string; uid: string }): Promise<BackupFacts> {
      const { cluster, uid } = request;
      const [[own], schedule, failure] = await Promise.all([keys.view(), schedules.find(cluster), schedules.findFailure(cluster)]);
      const common = defined({
        key: own && defined({ keyId: own.keyId, exportedAt: own.exported?.at }),
        failure,
        drill: await drills.find(uid),
        schedule: schedule && {
          ...defined({ cron: schedule.cron, timeZone: schedule.timeZone, drillEveryMs: schedule.drillEveryMs }),
          maxAgeMs: schedule.maxAgeMs,
          paused: schedule.pausedNow,
          since: schedule.createdAt,
        },
      });
      try {
        const { backups } = await catalog.list({ name: cluster, uid }, cancellationSignal());
        const good = backups.filter(({ damaged }) => damaged === undefined);
        const newest = findNewest(backups);
        const damaged = backups.filter(({ damaged: damage }) => damage !== undefined).map(({ id }) => id);
        const { machines = [] } = (await records.findByName(cluster)) ?? {};
        return {
          ...common,
          ...(await observeOwnHost({ destination, copies }, uid, machines)),
          ...(newest && (await observeRecording(newest))),
          count: good.length,
          ...(damaged.length === 0 ? {} : { damaged }),
          ...(newest === undefined
            ? {}
            : { newest: { id: newest.id, createdAt: newest.createdAt, kubernetesVersion: newest.kubernetesVersion } }),
        };
      } catch (error) {
        if (!(error instanceof Error)) throw error;
        return { ...common, count: 0, problem: error.message };
      }
    },

    async describeBackup(request: { cluster: string; id: string }): Promise<{ readonly backup: ListedBackup; readonly location: string }> {
      const { backup } = await catalog.find(request.cluster, request.id, cancellationSignal());
      return { backup, location: destination.location };
    },

    /**
     * Verifies a backup, and sets or clears its damage mark. Decrypts it with the user's exported key file (`key`, encrypted by the CLI) if
     * there is one, else with the keys in the store. Also reads the changes up to the next snapshot, or with `allChanges` all that are kept.
     */
    async verifyBackup(request: {
      cluster: string;
      id: string;
      restore: boolean;
      key?: string;
      allChanges?: true;
    }): Promise<VerifiedBackup> {
      const { cluster, id, restore } = request;
      const signal = cancellationSignal();
      const { key: backupKey, backup } = await catalog.find(cluster, id, signal);
      const given = request.key === undefined ? await keys.list() : unsealKeys(box, request.key);
      const verified = await verifyBackup({
        ...(await catalog.open({ name: cluster, uid: backup.cluster.uid, id }, given, signal)),
        bytes: backup.bytes,
        restore: restore ? etcdTools : undefined,
        signal,
        onPhase: (phase) => reportProgress({ phase }),
      }).catch(async (error: unknown) => {
        if (error instanceof BackupDamagedError || error instanceof BackupTruncatedError) await markDamaged(backupKey, error);
        throw error;
      });
      if (backup.damaged !== undefined) await destination.delete(damageKeyOf(backupKey), signal);
      const uid = await uidOf(cluster);
      const next = (await catalog.list(backup.cluster, signal)).backups.findLast(
        (each) => each.createdAt > backup.createdAt && countsAsNewest(each),
      );
      const within = request.allChanges ? undefined : { since: backup.createdAt, until: next?.createdAt ?? Infinity };
      const changes = await checkChanges(
        { catalog, destination, recorders, now },
        { cluster: backup.cluster, keys: given, signal },
        within,
      );
      return { ...verified, ...defined({ changes }), ...(uid !== undefined && uid !== backup.cluster.uid && { ofFormerCluster: true }) };
    },

    async deleteBackup(request: { cluster: string; id: string }): Promise<void> {
      const access = { destination, signal: cancellationSignal() };
      const { key, backup } = await catalog.find(request.cluster, request.id, access.signal);
      const { backups, unreadable } = await catalog.list(backup.cluster, access.signal);
      // The changes go first, because nothing would remove them once a deleted cluster's last backup is gone.
      if (backups.length + unreadable.length === 1) await removePieces(access, await listPieces(access, backup.cluster));
      await removeBackup(key, access.signal);
      recorders.lookAgain(backup.cluster.uid);
    },

    /** Returns a backup's file path or download URL, encrypted for the CLI because anyone with the URL can download the backup. */
    async locateBackup(request: { cluster: string; id: string; recipient: string }): Promise<{ sealed: string }> {
      const { key, backup } = await catalog.find(request.cluster, request.id, cancellationSignal());
      return {
        sealed: seal(request.recipient, JSON.stringify({ ...(await destination.locate(key)), bytes: backup.bytes }), 'backup-location'),
      };
    },

    /**
     * Deletes backups beyond the retention limits, oldest first, so that an interruption leaves the newer ones. Callers must wait until a
     * new backup is complete.
     */
    async pruneBackups(request: { cluster: ClusterIdentity; keep: BackupRetention }): Promise<readonly string[]> {
      const signal = cancellationSignal();
      const { backups } = await catalog.list(request.cluster, signal);
      const expired = backupsToRemove(backups, request.keep, now()).map(({ id }) => id);
      const changes = keepChanges(backups, await listPieces({ destination, signal }, request.cluster), now());
      const needed = [...changes.needed, ...namesOf(findLosses({ action: 'remove backups', backups, ids: expired }))];
      const remove = expired.filter((id) => !needed.includes(id));
      for (const id of remove) {
        reportProgress({ phase: `removing backup ${id}` });
        const { key } = await catalog.find(request.cluster.name, id, signal);
        await removeBackup(key, signal);
      }
      await removePieces({ destination, signal }, changes.expired);
      // Removing incomplete uploads needs extra permissions and only frees space, so a failure is only logged.
      await destination.removeAbandoned(now() - abandonedMs, signal).catch((error: unknown) => {
        signal.throwIfAborted();
        log.warn('unfinished uploads could not be removed from the backup destination', { error: String(error) });
      });
      return remove;
    },

    async listBackupKeys(): Promise<readonly BackupKeyView[]> {
      return keys.view();
    },

    async exportBackupKeys(request: { recipient: string }): Promise<{ sealed: string }> {
      return { sealed: seal(request.recipient, JSON.stringify(await keys.export()), 'backup-keys') };
    },

    async confirmBackupKeyExport(request: { keyIds: readonly string[]; actor: string }): Promise<void> {
      await keys.markExported(request.keyIds, request.actor);
    },

    async rotateBackupKey(): Promise<readonly BackupKeyView[]> {
      await keys.rotate();
      await retired.exchange();
      return keys.view();
    },
  };
}
