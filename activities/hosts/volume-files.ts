import { isDeepStrictEqual } from 'node:util';
import { defined } from '../../api/defined.ts';
import type { Host, VolumeFiles } from '../../domain/hosts/host.ts';
import {
  belongTo,
  findLeftFiles,
  forgetVolumeFilesScript,
  lookForVolumeFilesScript,
  readVolumeFiles,
  wipeVolumeFilesScript,
  withFolders,
} from '../../domain/hosts/volume-files.ts';
import { apiAccess } from '../kubernetes/api-access.ts';
import { readFolders } from '../kubernetes/read-data.ts';
import { withinTime } from '../runtime/within-time.ts';
import type { ClusterScope } from '../seams/cluster-scope.ts';
import type { WorkloadCluster } from '../seams/workload-cluster.ts';
import { HostInUseError } from './errors.ts';
import type { HostDeps, Inventory } from './inventory.ts';
import { switchOn } from './restart-host.ts';
import { createRunOnHost } from './run-on-host.ts';

type Reader = { readonly inventory: Inventory; readonly workload: Pick<WorkloadCluster, 'readObjects' | 'readNodes'> };

const readTimeoutMs = 10_000;

/** Records where a cluster's volumes are on its hosts. Does nothing if the API does not answer, because a dead cluster must be removable. */
export async function noteVolumeFolders({ inventory, workload }: Reader, scope: ClusterScope, signal: AbortSignal): Promise<void> {
  const own = (await inventory.listOf(scope.cluster)).filter(({ host, claim }) => host.ordered === undefined && claim?.made !== undefined);
  if (own.length === 0) return;
  const found = await withinTime(signal, readTimeoutMs, (limit) => readFolders(workload, apiAccess(scope), limit)).catch(() => []);
  for (const { host, claim } of own) {
    const paths = found.filter(({ nodes }) => nodes.includes(claim?.machine ?? '')).map(({ path }) => path);
    const note = (before: Host): Host => ({ ...before, volumeFiles: withFolders(before.volumeFiles, scope.cluster, paths) });
    if (paths.length > 0 && !isDeepStrictEqual(note(host), host)) await inventory.update(host.name, note);
  }
}

/**
 * Finds out which files of volumes are left on a host, and stores that.
 * @param left the cluster whose Machine has just left the host
 * @throws SshError, CommandFailedError
 */
export async function lookForVolumeFiles(
  { inventory, runner }: HostDeps,
  { name, left }: { readonly name: string; readonly left?: VolumeFiles['cluster'] | undefined },
  signal: AbortSignal,
): Promise<void> {
  const { host } = await inventory.find(name);
  const { volumeFiles: before, formerUses = [] } = host;
  if (host.ordered !== undefined || (left === undefined && before?.folders.length === 0)) return;
  // Earlier releases did not look when a Machine left.
  const cluster = left ?? (before === undefined ? formerUses.findLast(({ role }) => role !== 'load-balancer')?.cluster : undefined);
  const script = lookForVolumeFilesScript(cluster === undefined ? before : withFolders(before, cluster, []));
  const { stdout } = await createRunOnHost(runner)(host, 'looking for files of volumes', script, { signal, timeoutMs: 60_000 });
  const found = readVolumeFiles(stdout);
  const heirs = before?.cluster.uid === found?.cluster.uid ? before?.heirs : undefined;
  if (found !== undefined) await inventory.update(name, (now) => ({ ...now, volumeFiles: { ...found, ...defined({ heirs }) } }));
}

/** Lets the cluster that replaces another one get the hosts with that one's files. */
export async function bequeathVolumeFiles(inventory: Inventory, from: string, to: string): Promise<void> {
  for (const { host } of await inventory.list()) {
    const files = host.volumeFiles;
    if (files === undefined || !belongTo(files, from) || belongTo(files, to)) continue;
    await inventory.update(host.name, (now) => ({ ...now, volumeFiles: { ...files, heirs: [...(files.heirs ?? []), to] } }));
  }
}

/** `wipe` names the folders that a user has agreed to empty. Without it, the files stay. */
export type FreeRequest = { readonly name: string; readonly wipe?: readonly string[] };

/** Frees a host that has files of a former cluster's volumes. Returns the folders that a wipe could not empty. @throws HostInUseError */
export async function freeHost(deps: HostDeps & { readonly now: () => number }, { name, wipe }: FreeRequest, signal: AbortSignal) {
  const { inventory, runner } = deps;
  const runOn = createRunOnHost(runner);
  const { host, claim } = await inventory.find(name);
  if (claim !== undefined) throw new HostInUseError(name, claim);
  await switchOn(deps, host, signal);
  if (wipe === undefined) {
    await runOn(host, 'freeing it', forgetVolumeFilesScript, { signal, timeoutMs: 30_000 });
    await inventory.update(name, (now) => ({ ...now, ...(now.volumeFiles && { volumeFiles: { ...now.volumeFiles, folders: [] } }) }));
  } else {
    const agreed = host.volumeFiles?.folders.filter((folder) => wipe.includes(folder)) ?? [];
    await runOn(host, 'wiping the files of volumes', wipeVolumeFilesScript(host, agreed), { signal, timeoutMs: 15 * 60_000 });
    await lookForVolumeFiles(deps, { name }, signal);
  }
  return findLeftFiles(await inventory.find(name))?.folders ?? [];
}
