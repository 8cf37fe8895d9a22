import { defined } from '../../api/defined.ts';
import { chooseSnapshotMember } from '../../domain/backup/choose-member.ts';
import type { BackupOrigin, BackupHeader } from '../../domain/backup/backup-manifest.ts';
import { nextSequence } from '../../domain/backup/backup-order.ts';
import type { BackupSource } from '../../domain/steps/backup-source.ts';
import type { ListedBackup } from '../../domain/backup/backup-view.ts';
import { findAhead } from '../../domain/backup/newest-backup.ts';
import { type SnapshotCandidate, chooseSurvivors } from '../../domain/backup/survivor.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { Machine } from '../../domain/state/machine.ts';
import { backupKeyOf, toListed } from '../backup/backup-catalog.ts';
import { collectCluster, encodeContents } from '../backup/collect-contents.ts';
import { NoSnapshotMemberError } from '../backup/errors.ts';
import { inspectMembers } from '../backup/inspect-members.ts';
import { decodeHeader, HEADER_LIMIT_BYTES } from '../backup/object-header.ts';
import { packBackup, type PackedBackup, type PartSource, whole } from '../backup/pack-backup.ts';
import { askServing } from '../etcd/ask-serving.ts';
import type { Inventory } from '../hosts/inventory.ts';
import { cancellationSignal, currentAttempt, reportProgress, reportOutput } from '../runtime/progress.ts';
import type { SnapshotPart, TakenSnapshot } from '../seams/etcd-snapshots.ts';
import type { Services } from '../services/services.ts';
import { sshTarget } from '../ssh/ssh-target.ts';
import { onHostQueue } from '../runtime/placement.ts';
import { findSetback } from '../../domain/backup/changes/recording.ts';
import { type LogDeps, readRecent } from '../changes/read-log.ts';
import { AdmissionRefusedError } from '../runtime/request-errors.ts';

export type SnapshotTask = { readonly cluster: ClusterIdentity; readonly machine: Machine; readonly id: string };
export type UploadTask = SnapshotTask & {
  readonly taken: TakenSnapshot;
  readonly createdAt: number;
  readonly origin: BackupOrigin;
  readonly beforeRecovery?: true;
  /** Set if etcd had no majority. */
  readonly survivor?: Pick<BackupSource, 'recoveredAt'>;
};

/** The Machine that takes the snapshot, or without a majority all that can. Neither is set if no backup is wanted. */
type ChosenMembers = { readonly machine?: string; readonly survivors?: readonly SnapshotCandidate[]; readonly reasons: readonly string[] };

/** Steps of a backup that need the Machines. Each is idempotent. */
export function createBackupActivities(deps: Services & LogDeps & { readonly inventory: Inventory }, workerVersion: string) {
  const { members, snapshots, destination, keys } = deps;
  const describeSurvivor = async ({ cluster, taken, survivor }: UploadTask): Promise<BackupHeader['survivor']> => {
    if (survivor === undefined) return undefined;
    const { backups } = await deps.catalog.list(cluster, cancellationSignal());
    return defined({ withoutLog: taken.withoutLog, behind: findAhead(backups, { ...survivor, revision: taken.etcd.revision }) });
  };
  /** Throws if etcd's revision has gone back. Skips the check if the destination cannot be read, so that this prevents no backup. */
  const requireNoSetback = async (cluster: ClusterIdentity, signal: AbortSignal): Promise<void> => {
    const newest = await deps.catalog.findRecent(cluster, signal).catch(() => undefined);
    const { pieces = [] } = (newest && (await readRecent(deps, newest, signal).catch(() => undefined))) ?? {};
    const setback = newest && findSetback(newest, pieces, deps.now());
    if (setback !== undefined) throw new AdmissionRefusedError(`no backup was taken, and earlier ones are unharmed: ${setback}`);
  };
  const pack = async (task: UploadTask): Promise<PackedBackup> => {
    const { id, createdAt, taken, origin } = task;
    const contents = encodeContents(await collectCluster(deps, task.cluster), { id, createdAt, taken });
    const { manifest } = contents;
    const { formatVersion, cluster, kubernetesVersion, etcd } = manifest;
    const header = { formatVersion, id, origin, cluster, createdAt, kubernetesVersion, etcd, writtenBy: workerVersion };
    const marks = defined({ beforeRecovery: task.beforeRecovery, survivor: await describeSurvivor(task) });
    // Earlier backups that cannot be read must not prevent a new one. If the destination itself fails, the upload reports that.
    const stored = await deps.catalog.list({ name: cluster.name }, cancellationSignal()).catch(() => undefined);
    const sequence = nextSequence(stored?.backups ?? [], createdAt, deps.now());
    await deps.retired.exchange();
    const recipient = await keys.ensureCurrent();
    const sources = {
      'revisions.json': whole(contents.revisions),
      'secrets.json': whole(contents.secrets),
      'control-plane-files.tar': fromMachine(task, 'control-plane-files.tar'),
      'etcd-snapshot.db': fromMachine(task, 'etcd-snapshot.db'),
    };
    return packBackup({ header: { ...header, ...marks, sequence, compression: 'zstd' }, recipient, manifest, sources });
  };
  const fromMachine =
    (task: SnapshotTask, part: SnapshotPart): PartSource =>
    (onChunk) =>
      snapshots.read(sshTarget(task), { id: task.id, part }, { signal: cancellationSignal(), onChunk });

  return onHostQueue({
    /** @throws NoSnapshotMemberError */
    async chooseSnapshotMember(request: {
      cluster: ClusterIdentity;
      machines: readonly Machine[];
      leaving: readonly string[];
      lost?: readonly string[];
      withoutMajority?: 'also' | 'only';
    }): Promise<ChosenMembers> {
      const { cluster, machines, leaving, lost = [], withoutMajority } = request;
      const signal = cancellationSignal();
      const found = withoutMajority && chooseSurvivors(await inspectMembers(snapshots, { cluster, machines, lost }, signal));
      if (found?.action === 'refuse') throw new NoSnapshotMemberError(cluster.name, found.reasons);
      if (found?.action === 'snapshot') return { survivors: found.survivors, reasons: found.reasons };
      if (withoutMajority === 'only') return { reasons: ['etcd has a majority'] };
      const asked = machines.toSorted((a, b) => Number(b.name === found?.via) - Number(a.name === found?.via));
      const listed = await askServing({ cluster, machines: asked, signal }, (via) => members.observe(via, signal));
      const choice = chooseSnapshotMember({ machines, members: listed, leaving });
      if (choice.action === 'refuse') throw new NoSnapshotMemberError(cluster.name, choice.reasons);
      return { machine: choice.machine.name, reasons: choice.reasons };
    },

    /** @throws SnapshotFailedError */
    async takeSnapshot(task: SnapshotTask & { files: readonly string[]; fromFiles?: true }): Promise<TakenSnapshot> {
      const { id, files, fromFiles } = task;
      const phase = `etcd snapshot on ${task.machine.name}`;
      reportProgress({ phase });
      const onOutput = reportOutput(phase);
      return snapshots.take(
        sshTarget(task),
        { id, attempt: currentAttempt(), files, ...defined({ fromFiles }) },
        { signal: cancellationSignal(), onOutput },
      );
    },

    /**
     * Streams a backup to its destination, or returns the existing backup with the same ID. If both packing and uploading fail, throws the
     * earlier error, which caused the later one.
     */
    async uploadBackup(task: UploadTask): Promise<ListedBackup> {
      const key = backupKeyOf(task.cluster, task.id);
      const signal = cancellationSignal();
      if (task.origin === 'scheduled') await requireNoSetback(task.cluster, signal);
      const packed = await pack(task);
      let first: unknown;
      const watched = <T>(work: Promise<T>): Promise<T> =>
        work.catch((error: unknown) => {
          first ??= error;
          throw error;
        });
      const onProgress = (bytes: number): void =>
        reportProgress({
          phase: `backup to ${destination.location}: ${megabytes(bytes)} of at most ${megabytes(task.taken.etcd.bytes)} written`,
        });
      const [put] = await Promise.allSettled([watched(destination.put(key, packed.body, { signal, onProgress })), watched(packed.done)]);
      // If the backup already exists, the upload may return without reading the stream. Packing the backup then fails, which is harmless.
      if (put.status === 'rejected') throw first instanceof Error ? first : put.reason;
      return findListed(key, signal);
    },

    async discardSnapshot(task: SnapshotTask): Promise<void> {
      await snapshots.discard(sshTarget(task), { id: task.id }, cancellationSignal());
    },
  });

  async function findListed(key: string, signal: AbortSignal): Promise<ListedBackup> {
    const beginning = await destination.readBeginning(key, HEADER_LIMIT_BYTES, signal);
    const object = (await destination.list(key.slice(0, key.lastIndexOf('/') + 1), signal)).find((listed) => listed.key === key);
    if (beginning === undefined || object === undefined) {
      throw new Error(`the backup ${key} is not in ${destination.location}, although it was written there`);
    }
    return toListed(decodeHeader(beginning, key).header, object.bytes);
  }
}

function megabytes(bytes: number): string {
  return `${(bytes / 1_000_000).toFixed(1)} MB`;
}
