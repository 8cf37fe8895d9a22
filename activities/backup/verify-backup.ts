import { open, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { VerifiedBackup } from '../../domain/backup/backup-view.ts';
import { NotSimulatedError } from '../simulator/errors.ts';
import { simulatedEtcdVersion } from '../simulator/etcd-snapshots.ts';
import { RestoreNotTriedError } from './errors.ts';
import type { OpenRequest } from './open-backup.ts';
import { readBackup, type ReadBackup } from './read-backup.ts';
import { restoreThrowaway, type EtcdTools } from './throwaway-etcd.ts';

/**
 * Reads and checks a whole backup. With `restore`, also restores its snapshot into a temporary etcd.
 * @throws what openBackup throws, EtcdToolsMissingError, RestoreNotTriedError
 */
export async function verifyBackup(
  request: OpenRequest & {
    /** Size of the backup object in bytes. */
    readonly bytes: number;
    /** Returns the paths of etcd's programs for a Kubernetes version. If this field is undefined, the backup gets no test restore. */
    readonly restore: ((kubernetesVersion: string) => EtcdTools) | undefined;
    readonly signal: AbortSignal;
    readonly onPhase: (phase: string) => void;
  },
): Promise<VerifiedBackup> {
  const { restore, signal, onPhase, where } = request;
  const startedAt = performance.now();
  onPhase(`reading and checking ${where}`);
  if (restore === undefined) return toVerified(await readBackup(request), request.bytes, startedAt);
  // The worker's disk failed, for example because it is full. The backup itself may be fine.
  const failed = (error: unknown): never => {
    request.object.destroy();
    throw new RestoreNotTriedError(where, error instanceof Error ? error.message : String(error));
  };
  // mkdtemp gives only the worker's user access, because the snapshot contains the cluster's Secrets.
  const folder = await mkdtemp(join(tmpdir(), 'slipway-verify-')).catch(failed);
  try {
    const snapshot = join(folder, 'snapshot.db');
    await using file = await open(snapshot, 'wx', 0o600).catch(failed);
    const read = await readBackup({ ...request, onSnapshot: (chunk) => file.writeFile(chunk).catch(failed) });
    const verified = toVerified(read, request.bytes, startedAt);
    const { etcd: expected, kubernetesVersion } = read.manifest;
    if (expected.version === simulatedEtcdVersion) {
      throw new NotSimulatedError(expected.machine, 'the backup is intact, but it is simulated, so a real etcd cannot restore it');
    }
    onPhase(`restoring ${where} into a temporary etcd`);
    const tools = restore(kubernetesVersion);
    const restored = await restoreThrowaway({ snapshot, folder, tools, kubernetesVersion, expected, where, signal });
    return { ...verified, restored };
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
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
