import { createHash, hash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { makeBackupId } from '../../domain/backup/backup-id.ts';
import { revisionAt } from '../../domain/kubeadm/restore-data.ts';
import { backupKeyOf } from '../backup/backup-catalog.ts';
import type { BackupKey } from '../backup/backup-key.ts';
import { encodeContents } from '../backup/collect-contents.ts';
import { RestoreNotTriedError } from '../backup/errors.ts';
import { connectEtcd, flagsForWriting } from '../backup/etcd-client.ts';
import { packBackup, type PartSource, whole } from '../backup/pack-backup.ts';
import { findLackOfRoom, makeScratch } from '../backup/scratch.ts';
import { type EtcdTools, requireEtcd, saveSnapshot, snapshotFile, startEtcd } from '../backup/throwaway-etcd.ts';
import { unpackBackup } from '../backup/verify-backup.ts';
import type { Services } from '../services/services.ts';
import { contentsAt, type Moment } from './reach-moment.ts';

export type SaveDeps = Pick<Services, 'catalog' | 'destination' | 'now'> & {
  readonly etcdTools: (kubernetesVersion: string) => Promise<EtcdTools>;
  readonly workerVersion: string;
};

type Keys = {
  readonly keys: readonly BackupKey[];
  /** Called once the snapshot has been read, which proves that `keys` are the cluster's. */
  readonly recipient: () => Promise<BackupKey>;
};

const minorOf = (version: string): number => Number(version.split('.')[1]);

/** Stores a moment as a backup of its own, so that a recovery treats it like any other. Returns its ID. */
export async function saveMoment(deps: SaveDeps, moment: Moment, { keys, recipient }: Keys, signal: AbortSignal): Promise<string> {
  const { backup: base, at: createdAt, values, state } = moment;
  if (values.size === 0 && state === undefined) return base.id;
  const where = `backup ${base.id} of cluster ${base.cluster.name}`;
  const lack = await findLackOfRoom(base.etcd.bytes + values.values().reduce((sum, value) => sum + (value?.length ?? 0), 0));
  if (lack !== undefined) throw new RestoreNotTriedError(where, lack);

  await using scratch = await makeScratch();
  const [filesPath, snapshotPath] = [join(scratch.folder, 'files.tar'), join(scratch.folder, snapshotFile)];
  const onFiles = (archive: AsyncIterable<Buffer>) => writeFile(filesPath, archive, { mode: 0o600 });
  const opened = await deps.catalog.open({ ...base.cluster, id: base.id }, keys, signal);
  const contents = contentsAt(await unpackBackup({ ...opened, onFiles }, scratch), moment);
  const { kubernetesVersion } = contents.manifest;
  const request = { scratch, tools: await deps.etcdTools(kubernetesVersion), where, signal };
  requireEtcd(request.tools, { kubernetesVersion, version: base.etcd.version });

  // Clients have seen the revisions after the snapshot with other contents, so the changes must not get them again.
  const { version } = await startEtcd({ ...request, bump: Math.max(1, revisionAt(deps.now()) - base.etcd.revision) }, flagsForWriting);
  if (kubernetesVersion === base.kubernetesVersion && minorOf(version) > minorOf(base.etcd.version)) {
    throw new RestoreNotTriedError(where, `it has etcd ${version}, whose data the cluster's etcd ${base.etcd.version} could not read`);
  }
  using client = connectEtcd(scratch, signal);
  await client.write(values);
  const etcd = { ...(await saveSnapshot(request)), ...(await measure(snapshotPath)), version, machine: base.etcd.machine };

  const id = makeBackupId({ at: createdAt, random: hash('sha256', `${base.id} ${moment.revision} ${contents.manifest.recordVersion}`) });
  const { manifest, revisions, secrets } = encodeContents(contents, { id, createdAt, taken: { etcd, files: await measure(filesPath) } });
  const { formatVersion, cluster } = manifest;
  const { body, done } = packBackup({
    header: {
      formatVersion,
      id,
      cluster,
      createdAt,
      kubernetesVersion,
      etcd,
      origin: 'manual',
      moment: { of: base.id, madeAt: deps.now() },
      sequence: (base.sequence ?? base.createdAt) + Math.max(1, createdAt - base.createdAt),
      writtenBy: deps.workerVersion,
      compression: 'zstd',
    },
    recipient: await recipient(),
    manifest,
    sources: {
      'revisions.json': whole(revisions),
      'secrets.json': whole(secrets),
      'control-plane-files.tar': fromFile(filesPath),
      'etcd-snapshot.db': fromFile(snapshotPath),
    },
  });
  // A failure of the packing also fails the upload. If the same moment was saved before, nothing is read.
  const packed = done.catch(() => undefined);
  await deps.destination.put(backupKeyOf(cluster, id), body, { signal, onProgress: () => undefined }).finally(() => packed);
  return id;
}

const fromFile =
  (path: string): PartSource =>
  async (onChunk) => {
    for await (const chunk of createReadStream(path, { highWaterMark: 1024 * 1024 })) await onChunk(chunk);
  };

async function measure(path: string): Promise<{ readonly bytes: number; readonly sha256: string }> {
  const digest = createHash('sha256');
  let bytes = 0;
  await fromFile(path)(async (chunk) => {
    digest.update(chunk);
    bytes += chunk.length;
  });
  return { bytes, sha256: digest.digest('hex') };
}
