import { existsSync } from 'node:fs';
import { hostname } from 'node:os';
import type { Unread, ApiResource, ReadReport } from '../../domain/backup/objects/api-resource.ts';
import { findLackOfRoom, makeScratch } from '../backup/scratch.ts';
import { NotReadError, type Api, discover, listObjects } from '../kubernetes/read-api.ts';
import { readFiles, settingsOfBackup, type Files, type ServerSettings } from './server-settings.ts';
import { type EtcdTools, startEtcd } from '../backup/throwaway-etcd.ts';
import type { ListedBackup } from '../../domain/backup/backup-view.ts';
import { NotSimulatedError } from '../simulator/errors.ts';
import type { ReadBackup } from '../backup/read-backup.ts';
import type { Services } from '../services/services.ts';
import { cancellationSignal, reportProgress } from '../runtime/progress.ts';
import { simulatedEtcdVersion } from '../simulator/etcd-snapshots.ts';
import { startApiServer } from './start-api-server.ts';
import { unpackBackup } from '../backup/verify-backup.ts';
import { unsealKeys } from '../backup/backup-key.ts';
import { supportedMinors } from '../../api/versions.mjs';
import { FinalError } from '../runtime/final-error.ts';
import { connectEtcd, type EtcdClient, flagsForWriting } from '../backup/etcd-client.ts';
import { contentsAt, type Moment } from '../changes/reach-moment.ts';

/** Paths of one Kubernetes version's programs on this host. */
export type ServerTools = EtcdTools & { readonly 'kube-apiserver': string };

/** Gets etcd's programs, or those and the API server. */
export type ToolDownloads = {
  readonly isOffered: (program: 'etcd' | 'kube-apiserver', kubernetesVersion: string) => Promise<boolean>;
  readonly download: (program: 'etcd' | 'kube-apiserver', kubernetesVersion: string) => Promise<unknown>;
};

type Tools = { readonly toolsOf: (kubernetesVersion: string) => ServerTools; readonly toolDownloads?: ToolDownloads };
export type ServingDeps = Pick<Services, 'catalog' | 'keys' | 'box'> & Tools;

/** Returns the programs of a version. First downloads `program` if it is missing and its site offers it. */
export async function provideTools(
  { toolsOf, toolDownloads }: Tools,
  program: 'etcd' | 'kube-apiserver',
  version: string,
): Promise<ServerTools> {
  const tools = toolsOf(version);
  if (![tools.etcd, tools[program]].every(existsSync) && (await toolDownloads?.isOffered(program, version))) {
    reportProgress({ phase: `downloading ${program}` });
    await toolDownloads?.download(program, version);
  }
  return tools;
}

/** `key` is an exported key file, sealed by the CLI. Undefined: the store's keys. */
export type BackupReference = { readonly cluster: string; readonly id: string; readonly key?: string };

/** The worker's host lacks a program or disk space. Nothing was started. */
export class BackupNotOpenedError extends FinalError {
  override readonly name = 'BackupNotOpenedError';
}

const isSupported = (version: string): boolean => supportedMinors().includes(version.replace(/\.\d+$/, ''));

/** Returns why this host cannot run the servers of a version. Undefined: it can. */
export async function findObstacle({ toolsOf, toolDownloads }: Tools, version: string, snapshotBytes = 0): Promise<string | undefined> {
  if (!isSupported(version)) return `this Slipway has no programs for Kubernetes ${version}`;
  const missing = Object.entries(toolsOf(version)).flatMap(([name, path]) => (existsSync(path) ? [] : name));
  const obstacle =
    missing.length === 0 || (await toolDownloads?.isOffered('kube-apiserver', version))
      ? await findLackOfRoom(snapshotBytes)
      : `Kubernetes ${version} lacks ${missing.join(', ')}. Run there: slipway setup --only kube-apiserver --kubernetes-version ${version}`;
  return obstacle && `on the worker's host ${hostname()}, ${obstacle}`;
}

export type ServedBackup = Api & {
  readonly kubeconfig: string;
  readonly port: number;
  readonly etcd: EtcdClient;
  /** Calls `read` with each resource, and returns those for which an API server has answered with an error. */
  readonly readEach: (resources: readonly ApiResource[], read: (resource: ApiResource) => Promise<void>) => Promise<readonly Unread[]>;
  readonly requireRunning: () => Promise<void>;
};

/** Another version and other settings than the backup's own. */
type Instead = { readonly version: string; readonly settingsOf: (backup: ReadBackup, files: Files) => ServerSettings };

/**
 * Runs `use` while an API server on this host serves a backup, or a moment that follows it.
 * @throws BackupNotOpenedError, TemporaryServerError, and what `readBackup` throws
 */
export async function serveBackup<T>(
  deps: ServingDeps,
  { cluster, id, key, instead, moment }: BackupReference & { readonly instead?: Instead; readonly moment?: Moment },
  use: (served: ServedBackup, backup: ListedBackup) => Promise<T>,
): Promise<T> {
  const [signal, where] = [cancellationSignal(), `backup ${id} of cluster ${cluster}`];
  const { backup } = await deps.catalog.find(cluster, id, signal);
  if (backup.etcd.version === simulatedEtcdVersion) {
    throw new NotSimulatedError(backup.etcd.machine, 'no real API server can read its backup');
  }
  const { version, settingsOf } = instead ?? {
    version: (moment?.state?.manifest ?? backup).kubernetesVersion,
    settingsOf: settingsOfBackup,
  };
  if (isSupported(version)) await provideTools(deps, 'kube-apiserver', version);
  const obstacle = await findObstacle({ toolsOf: deps.toolsOf }, version, backup.etcd.bytes);
  if (obstacle !== undefined) throw new BackupNotOpenedError(obstacle);
  const keys = key === undefined ? await deps.keys.list() : unsealKeys(deps.box, key);

  reportProgress({ phase: `reading ${where}` });
  await using scratch = await makeScratch();
  let files: Files = new Map();
  const onFiles = async (archive: AsyncIterable<Buffer>): Promise<void> => void (files = await readFiles(archive));
  const read = await unpackBackup({ ...(await deps.catalog.open({ ...backup.cluster, id }, keys, signal)), onFiles }, scratch);

  reportProgress({ phase: `starting etcd and kube-apiserver ${version} on ${where}` });
  const [tools, settings] = [deps.toolsOf(version), settingsOf(moment ? contentsAt(read, moment) : read, files)];
  await startEtcd({ scratch, tools, where, signal }, moment ? flagsForWriting : settings.etcdFlags);
  using etcd = connectEtcd(scratch, signal);
  if (moment) await etcd.write(moment.values);
  const server = await startApiServer({
    scratch,
    program: tools['kube-apiserver'],
    settings,
    name: `slipway-${cluster}-backup-${id}`,
    signal,
  });
  try {
    return await use({ ...server, etcd, signal, readEach: (...args) => readEach(settings, ...args) }, backup);
  } catch (error) {
    await server.requireRunning();
    throw error;
  }
}

async function readEach(
  { whyNoKey }: ServerSettings,
  ...[resources, read]: Parameters<ServedBackup['readEach']>
): Promise<readonly Unread[]> {
  const unread: Unread[] = [];
  for (const resource of resources) {
    reportProgress({ phase: `reading ${resource.name}` });
    try {
      await read(resource);
    } catch (error) {
      if (!(error instanceof NotReadError)) throw error;
      const excuse = resource.mayNeedWebhook === true ? 'they need their conversion webhook' : whyNoKey(resource.name);
      const reason = excuse === undefined ? error.message : `${excuse} (${error.message})`;
      unread.push({ resource: resource.name, reason, isExpected: excuse !== undefined });
    }
  }
  return unread;
}

/** Reads every object, and counts them. */
export async function readEverything(served: ServedBackup): Promise<ReadReport> {
  let objects = 0;
  const unread = await served.readEach((await discover(served)).resources, async (resource) => {
    for await (const _ of listObjects(served, resource)) objects += 1;
  });
  return { objects, unread };
}
