import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { z } from 'zod';
import type { SnapshotFacts } from '../../domain/backup/backup-manifest.ts';
import type { RestoredSnapshot } from '../../domain/backup/backup-view.ts';
import { isCorruption, reasonOfEtcdutl } from '../../domain/backup/etcdutl-answer.ts';
import { lastLines } from '../ssh/last-lines.ts';
import { readEnd } from '../store/atomic-files.ts';
import { BackupDamagedError, RestoreNotTriedError } from './errors.ts';

const run = promisify(execFile);
const startTimeoutMs = 60_000;

/** Paths of one etcd release's programs on this host. */
export type EtcdTools = { readonly etcd: string; readonly etcdctl: string; readonly etcdutl: string };

/** This host does not have the etcd release that a restore needs. */
export class EtcdToolsMissingError extends Error {
  override readonly name = 'EtcdToolsMissingError';
}

const statusSchema = z.object({ hash: z.number(), revision: z.number(), totalKey: z.number() });
const endpointSchema = z.array(z.object({ Status: z.object({ version: z.string(), header: z.object({ revision: z.number() }) }) })).min(1);

type RestoreRequest = {
  readonly snapshot: string;
  /** A private, empty folder for the temporary etcd. The caller deletes it. */
  readonly folder: string;
  readonly tools: EtcdTools;
  /** Kubernetes version of the backed-up cluster. If etcd's programs are missing, the error suggests `slipway setup` with it. */
  readonly kubernetesVersion: string;
  readonly expected: SnapshotFacts;
  readonly where: string;
  readonly signal: AbortSignal;
};

/**
 * Tests a snapshot by restoring it into a temporary etcd, which is always stopped afterwards. Because the snapshot contains secrets, that
 * etcd listens only on Unix sockets in a private folder.
 * @throws EtcdToolsMissingError, BackupDamagedError if the snapshot is damaged, RestoreNotTriedError for all other problems
 */
export async function restoreThrowaway(request: RestoreRequest): Promise<RestoredSnapshot> {
  const { tools, expected, where, signal } = request;
  for (const tool of [tools.etcd, tools.etcdctl, tools.etcdutl]) {
    if (!existsSync(tool)) {
      throw new EtcdToolsMissingError(
        `${tool} is not installed on this host, so the backup cannot be restored into etcd ${expected.version}. Nothing was changed. Run: slipway setup --only tools --kubernetes-version ${request.kubernetesVersion}`,
      );
    }
  }
  try {
    return await restoreAndServe(request);
  } catch (error) {
    signal.throwIfAborted();
    throw error instanceof BackupDamagedError ? error : new RestoreNotTriedError(where, evidenceOf(error));
  }
}

async function restoreAndServe({ snapshot, folder, tools, expected, where, signal }: RestoreRequest): Promise<RestoredSnapshot> {
  const options = { cwd: folder, signal, maxBuffer: 16 * 1024 * 1024 };
  const etcdutl = async (...args: readonly string[]): Promise<string> => {
    try {
      return (await run(tools.etcdutl, ['snapshot', ...args], options)).stdout;
    } catch (error) {
      const reason = reasonOfEtcdutl(stderrOf(error));
      if (reason !== undefined && isCorruption(reason)) {
        throw new BackupDamagedError(where, `etcdutl finds the snapshot corrupt: ${lastLines(reason, 1)}`);
      }
      throw error;
    }
  };
  const startedAt = performance.now();
  const status = statusSchema.parse(JSON.parse(await etcdutl('status', snapshot, '-w', 'json')));
  const hash = status.hash.toString(16).padStart(8, '0');
  if (hash !== expected.hash || status.revision !== expected.revision) {
    throw new BackupDamagedError(
      where,
      `the snapshot has revision ${status.revision} and hash ${hash}, but the backup records ${expected.revision} and ${expected.hash}`,
    );
  }
  const member = ['--name=verify', '--data-dir=data', '--initial-cluster=verify=unix://peer:1'];
  await etcdutl('restore', snapshot, ...member, '--initial-advertise-peer-urls=unix://peer:1');
  const etcd = await startEtcd(tools.etcd, folder, member);
  try {
    const served = await untilServing(etcd, { tools, folder, signal });
    if (served.header.revision !== expected.revision) {
      throw new BackupDamagedError(where, `the restored etcd is at revision ${served.header.revision}, the backup at ${expected.revision}`);
    }
    await run(tools.etcdctl, ['--endpoints=unix://client:1', 'get', '/', '--prefix', '--keys-only', '--limit=1'], options);
    return {
      etcdVersion: served.version,
      revision: served.header.revision,
      totalKeys: status.totalKey,
      restoredInMs: Math.round(performance.now() - startedAt),
    };
  } finally {
    await stop(etcd);
  }
}

async function startEtcd(program: string, cwd: string, member: readonly string[]): Promise<ChildProcess> {
  await using log = await open(join(cwd, 'etcd.log'), 'a');
  const client = ['--listen-client-urls=unix://client:1', '--advertise-client-urls=unix://client:1'];
  const peer = ['--listen-peer-urls=unix://peer:1', '--initial-advertise-peer-urls=unix://peer:1'];
  const etcd = spawn(program, [...member, ...client, ...peer], { cwd, stdio: ['ignore', log.fd, log.fd] });
  // Waiting for 'spawn' turns a failure to start etcd into a rejection. An unhandled 'error' event would end the worker.
  await once(etcd, 'spawn');
  return etcd;
}

async function untilServing(etcd: ChildProcess, { tools, folder, signal }: Pick<RestoreRequest, 'tools' | 'folder' | 'signal'>) {
  const limit = AbortSignal.any([signal, AbortSignal.timeout(startTimeoutMs)]);
  for (;;) {
    signal.throwIfAborted();
    const ended = etcd.exitCode ?? etcd.signalCode;
    if (ended !== null || limit.aborted) {
      const said = lastLines((await readEnd(join(folder, 'etcd.log'), 64 * 1024)).toString(), 1);
      throw new Error(
        `the restored etcd ${ended === null ? `did not serve within ${startTimeoutMs / 1000} s` : `ended (${ended})`}; its last line: ${said}`,
      );
    }
    try {
      const { stdout } = await run(
        tools.etcdctl,
        ['--endpoints=unix://client:1', '--command-timeout=2s', 'endpoint', 'status', '-w', 'json'],
        { cwd: folder, signal: limit },
      );
      const [first] = endpointSchema.parse(JSON.parse(stdout));
      if (first !== undefined) return first.Status;
    } catch {
      await sleep(100);
    }
  }
}

async function stop(etcd: ChildProcess): Promise<void> {
  if (etcd.exitCode !== null || etcd.signalCode !== null) return;
  const exited = new Promise((resolve) => etcd.once('exit', resolve));
  etcd.kill('SIGKILL');
  await exited;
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
