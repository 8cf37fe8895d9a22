import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type Docker from 'dockerode';
import { listClaimedHosts } from '../activities/docker/claims.ts';
import { createEngineImages, type EngineImages } from '../activities/hosts/engine-images.ts';
import { createInventory, type Inventory } from '../activities/hosts/inventory.ts';
import { createInventoryRunner } from '../activities/hosts/inventory-runner.ts';
import { createHostSoftware, type HostSoftware } from '../activities/hosts/software.ts';
import { createSoftwareFiles } from '../activities/hosts/software-files.ts';
import type { CommandRunner } from '../activities/seams/command-runner.ts';
import type { Store } from '../activities/seams/store.ts';
import { createClusterRecords } from '../activities/store/cluster-records.ts';
import type { SecretBox } from '../activities/store/secret-box.ts';
import { readVariable } from '../api/environment.mjs';
import { findSoftwareFiles, sha256File } from '../config/software-files.mjs';
import { cacheDir, softwareDir } from '../config/tool-paths.mjs';
import { setUp } from './set-up.ts';

/** Access to the SSH hosts of the inventory. `runner` always logs in with the user's key, even after a host has joined a cluster. */
export type HostAccess = { readonly inventory: Inventory; readonly runner: CommandRunner; readonly software: HostSoftware & EngineImages };

export function createHostAccess(deps: {
  readonly store: Store;
  readonly box: SecretBox;
  readonly docker: Docker;
  readonly onPoolSaved?: (pool: string) => Promise<void>;
}): HostAccess {
  const { store, box, docker, onPoolSaved } = deps;
  const inventory = createInventory({ store, box, onPoolSaved });
  const runner = createInventoryRunner(inventory);
  const files = createSoftwareFiles({
    folder: softwareDir(),
    findFiles: findSoftwareFiles,
    digestOf: sha256File,
    programsOf: (version) => join(cacheDir(), 'kubernetes', version),
    setUp,
  });
  const software = createHostSoftware({
    files,
    store,
    records: createClusterRecords(store),
    isFileOnly: readVariable('SLIPWAY_SOFTWARE') === 'file',
    downloads: join(cacheDir(), 'downloads'),
    rootfs: fileURLToPath(new URL('../node-image/rootfs', import.meta.url)),
    digestOf: sha256File,
  });
  return { inventory, runner, software: { ...software, ...createEngineImages({ docker, folder: join(cacheDir(), 'hosts') }) } };
}

/** True if no cluster runs in Docker. An installation without hosts and pools still needs the engine that DOCKER_HOST names. */
export async function needsNoDocker(inventory: Inventory, store: Store): Promise<boolean> {
  const [hosts, pools, withDocker] = await Promise.all([inventory.list(), inventory.pools.list(), listClaimedHosts(store)]);
  return (hosts.length + pools.length > 0 || !process.env['DOCKER_HOST']) && withDocker.length === 0;
}
