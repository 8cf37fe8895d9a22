import { open } from 'node:fs/promises';
import { join } from 'node:path';
import type { VerifiedBackup } from '../../domain/backup/backup-view.ts';
import { NotSimulatedError } from '../simulator/errors.ts';
import { simulatedEtcdVersion } from '../simulator/etcd-snapshots.ts';
import { RestoreNotTriedError } from './errors.ts';
import type { OpenRequest } from './open-backup.ts';
import { readBackup, type ReadBackup, type ReadRequest } from './read-backup.ts';
import { restoreThrowaway, type EtcdTools, snapshotFile } from './throwaway-etcd.ts';
import { makeScratch, type Scratch } from './scratch.ts';

/**
 * Reads and checks a whole backup. With `restore`, also restores its snapshot into a temporary etcd.
 * @throws what openBackup throws, EtcdToolsMissingError, RestoreNotTriedError
 */
export async function verifyBackup(
  request: OpenRequest & {
    /** Size of the backup object in bytes. */
    readonly bytes: number;
    /** Returns the paths of etcd's programs for a Kubernetes version. If this field is undefined, the backup gets no test restore. */
    readonly restore: ((kubernetesVersion: string) => EtcdTools | Promise<EtcdTools>) | undefined;
    readonly signal: AbortSignal;
    readonly onPhase: (phase: string) => void;
  },
): Promise<VerifiedBackup> {
  const { restore, signal, onPhase, where } = request;
  const startedAt = performance.now();
  onPhase(`reading and checking ${where}`);
  if (restore === undefined) return toVerified(await readBackup(request), request.bytes, startedAt);
  await using scratch = await makeScratch().catch(notTried(request));
  const read = await unpackBackup(request, scratch);
  const verified = toVerified(read, request.bytes, startedAt);
  const { etcd: expected, kubernetesVersion } = read.manifest;
  if (expected.version === simulatedEtcdVersion) {
    throw new NotSimulatedError(expected.machine, 'the backup is intact, but it is simulated, so a real etcd cannot restore it');
  }
  onPhase(`restoring ${where} into a temporary etcd`);
  const tools = await restore(kubernetesVersion);
  return { ...verified, restored: await restoreThrowaway({ scratch, tools, kubernetesVersion, expected, where, signal }) };
}

/** Reads and checks a whole backup, and writes its snapshot into the folder. */
export async function unpackBackup(request: ReadRequest, { folder }: Scratch): Promise<ReadBackup> {
  await using file = await open(join(folder, snapshotFile), 'wx', 0o600).catch(notTried(request));
  return await readBackup({ ...request, onSnapshot: (chunk) => file.writeFile(chunk).catch(notTried(request)) });
}

/** Handles a failure of the worker's disk, for example because it is full. The backup itself may be fine. */
function notTried({ object, where }: OpenRequest) {
  return (error: unknown): never => {
    object.destroy();
    throw new RestoreNotTriedError(where, error instanceof Error ? error.message : String(error));
  };
}

function toVerified({ manifest }: ReadBackup, bytes: number, startedAt: number): VerifiedBackup {
  const { id, etcd, createdAt, parts } = manifest;
  return {
    id,
    bytes,
    etcd,
    createdAt,
    parts: parts.map(({ path, bytes: size }) => ({ path, bytes: size })),
    checkedInMs: Math.round(performance.now() - startedAt),
  };
}
