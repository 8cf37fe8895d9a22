import { existsSync } from 'node:fs';
import { access, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { runProgram } from '../../config/run-program.mjs';
import type { SnapshotFacts } from '../../domain/backup/backup-manifest.ts';
import type { RestoredSnapshot } from '../../domain/backup/backup-view.ts';
import { isCorruption, reasonOfEtcdutl } from '../../domain/backup/etcdutl-answer.ts';
import { lastLines } from '../ssh/last-lines.ts';
import { BackupDamagedError, RestoreNotTriedError } from './errors.ts';
import type { Scratch } from './scratch.ts';

/** Socket of the temporary etcd, in its folder. */
export const etcdSocket = 'unix://client:1';
export const snapshotFile = 'snapshot.db';

const member = [
  '--name=verify',
  '--data-dir=data',
  '--initial-cluster=verify=unix://peer:1',
  '--initial-advertise-peer-urls=unix://peer:1',
];
const serving = [
  `--listen-client-urls=${etcdSocket}`,
  `--advertise-client-urls=${etcdSocket}`,
  '--listen-peer-urls=unix://peer:1',
  // A lone member need not wait for an election, and its data is thrown away.
  '--heartbeat-interval=10',
  '--election-timeout=50',
  '--unsafe-no-fsync',
  '--quota-backend-bytes=-1',
];

/** Paths of one etcd release's programs on this host. */
export type EtcdTools = { readonly etcd: string; readonly etcdctl: string; readonly etcdutl: string };

/** This host does not have the etcd release that a restore needs. */
export class EtcdToolsMissingError extends Error {
  override readonly name = 'EtcdToolsMissingError';
}

const statusSchema = z.object({ hash: z.number(), revision: z.number(), totalKey: z.number() });
const endpointSchema = z.tuple([
  z.object({ Status: z.object({ version: z.string(), errors: z.unknown().optional(), header: z.object({ revision: z.number() }) }) }),
]);

type RestoreRequest = {
  /** Has the `snapshotFile`, and ends the temporary etcd. */
  readonly scratch: Scratch;
  readonly tools: EtcdTools;
  /** Kubernetes version of the backed-up cluster. If etcd's programs are missing, the error suggests `slipway setup` with it. */
  readonly kubernetesVersion: string;
  readonly expected: SnapshotFacts;
  readonly where: string;
  readonly signal: AbortSignal;
};

/**
 * Tests a snapshot by restoring it into a temporary etcd. Because the snapshot contains secrets, that etcd
 * listens only on Unix sockets in a private folder.
 * @throws EtcdToolsMissingError, BackupDamagedError if the snapshot is damaged, RestoreNotTriedError for all other problems
 */
export async function restoreThrowaway(request: RestoreRequest): Promise<RestoredSnapshot> {
  const { tools, expected, where, signal } = request;
  requireEtcd(tools, { ...request, ...expected });
  try {
    return await restoreAndServe(request);
  } catch (error) {
    signal.throwIfAborted();
    throw error instanceof BackupDamagedError ? error : new RestoreNotTriedError(where, evidenceOf(error));
  }
}

/** @throws EtcdToolsMissingError */
export function requireEtcd(tools: EtcdTools, { version, kubernetesVersion }: Record<'version' | 'kubernetesVersion', string>): void {
  const missing = [tools.etcd, tools.etcdctl, tools.etcdutl].find((tool) => !existsSync(tool));
  if (missing === undefined) return;
  throw new EtcdToolsMissingError(
    `${missing} is not installed on this host, so the backup cannot be restored into etcd ${version}. Nothing was changed. Run: slipway setup --only tools --kubernetes-version ${kubernetesVersion}`,
  );
}

async function restoreAndServe(request: RestoreRequest): Promise<RestoredSnapshot> {
  const { expected, where } = request;
  const startedAt = performance.now();
  const { hash, ...status } = await readStatus(request);
  if (hash !== expected.hash || status.revision !== expected.revision) {
    throw new BackupDamagedError(
      where,
      `the snapshot has revision ${status.revision} and hash ${hash}, but the backup records ${expected.revision} and ${expected.hash}`,
    );
  }
  const { version, header } = await startEtcd(request);
  if (header.revision !== expected.revision) {
    throw new BackupDamagedError(where, `the restored etcd is at revision ${header.revision}, the backup at ${expected.revision}`);
  }
  await etcdctl(request, 'get', '/', '--prefix', '--keys-only', '--limit=1');
  return {
    etcdVersion: version,
    revision: header.revision,
    totalKeys: status.totalKeys,
    restoredInMs: Math.round(performance.now() - startedAt),
  };
}

type EtcdRequest = Pick<RestoreRequest, 'scratch' | 'tools' | 'where' | 'signal'>;

async function readStatus(request: EtcdRequest): Promise<Pick<SnapshotFacts, 'revision' | 'hash' | 'totalKeys'>> {
  const { revision, hash, totalKey } = statusSchema.parse(JSON.parse(await etcdutl(request, 'status', snapshotFile, '-w', 'json')));
  return { revision, hash: hash.toString(16).padStart(8, '0'), totalKeys: totalKey };
}

/** Writes the temporary etcd's data to the `snapshotFile`. */
export async function saveSnapshot(request: EtcdRequest): ReturnType<typeof readStatus> {
  await etcdctl(request, 'snapshot', 'save', snapshotFile);
  return readStatus(request);
}

/** Restores the snapshot, with its revision raised by `bump`, and starts etcd on it. Returns its status once it answers at `etcdSocket`. */
export async function startEtcd(request: EtcdRequest & { readonly bump?: number }, flags: readonly string[] = []) {
  const { scratch, tools, bump } = request;
  await etcdutl(
    request,
    'restore',
    snapshotFile,
    ...member,
    ...(bump === undefined ? [] : [`--bump-revision=${bump}`, '--mark-compacted']),
  );
  await rm(join(scratch.folder, snapshotFile), { force: true });
  const etcd = await scratch.start('etcd', [tools.etcd, ...flags, ...member, ...serving]);
  const ask = async (signal: AbortSignal) => {
    // etcdctl would wait a second before it tried the socket again.
    await access(join(scratch.folder, new URL(etcdSocket).host));
    return endpointSchema.parse(
      JSON.parse(await etcdctl({ ...request, signal }, '--command-timeout=2s', 'endpoint', 'status', '-w', 'json')),
    );
  };
  const [{ Status }] = await etcd.untilServing(ask, 60, request.signal);
  // The snapshot of a full etcd has its alarm, under which no API server can start.
  if (Status.errors !== undefined) await etcdctl(request, 'alarm', 'disarm');
  return Status;
}

async function run({ scratch, signal }: EtcdRequest, program: string, args: readonly string[]): Promise<string> {
  const { stdout, stderr, problem } = await runProgram(program, args, { cwd: scratch.folder, env: {}, signal, onStart: scratch.adopt });
  if (problem === undefined) return stdout.toString();
  throw Object.assign(new Error(`${program} ${problem}: ${lastLines(stderr, 3)}`), { stderr });
}

function etcdctl(request: EtcdRequest, ...args: readonly string[]): Promise<string> {
  return run(request, request.tools.etcdctl, [`--endpoints=${etcdSocket}`, ...args]);
}

async function etcdutl(request: EtcdRequest, ...args: readonly string[]): Promise<string> {
  try {
    return await run(request, request.tools.etcdutl, ['snapshot', ...args]);
  } catch (error) {
    const reason = reasonOfEtcdutl(stderrOf(error));
    if (reason === undefined || !isCorruption(reason)) throw new Error(evidenceOf(error), { cause: error });
    throw new BackupDamagedError(request.where, `etcdutl finds the snapshot corrupt: ${lastLines(reason, 1)}`);
  }
}

function stderrOf(error: unknown): string {
  return error instanceof Error && 'stderr' in error && typeof error.stderr === 'string' ? error.stderr : '';
}

/** Returns the last lines that a failed program printed, or the error's message if it was killed before it printed any. */
function evidenceOf(error: unknown): string {
  const stderr = stderrOf(error);
  const message = error instanceof Error ? error.message : String(error);
  return lastLines(reasonOfEtcdutl(stderr) ?? (stderr === '' ? message : stderr), 3);
}
