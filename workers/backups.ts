import type { Client } from '@temporalio/client';
import { createBackupCatalog } from '../activities/backup/backup-catalog.ts';
import { createBackupKeys } from '../activities/backup/backup-keys.ts';
import type { DestinationConfig } from '../activities/backup/destination-config.ts';
import { createDirectoryDestination } from '../activities/backup/directory-destination.ts';
import { createRetiredKeys } from '../activities/backup/retired-keys.ts';
import type { BackupDestination } from '../activities/seams/backup-destination.ts';
import type { Store } from '../activities/seams/store.ts';
import { createBackupCopies } from '../activities/store/backup-copies.ts';
import type { SecretBox } from '../activities/store/secret-box.ts';
import { createBackupSchedules } from '../activities/temporal/backup-schedules.ts';
import { platformOf, slipwayHome, toolPath } from '../config/tool-paths.mjs';
import { backupScheduleId } from '../workflows/contracts/backup-contracts.ts';
import { controlTaskQueue, workflowTypes } from '../workflows/contracts/contracts.ts';
import { clusterWorkflowId } from '../workflows/contracts/messages.ts';
import { clusterNameKey } from '../workflows/contracts/search-attributes.ts';
import { etcdRelease, kubernetesRelease } from '../api/upstream.mjs';
import { releaseOf } from '../api/versions.mjs';
import { readChecksum } from '../config/upstream.mjs';
import { setUp } from './set-up.ts';
import type { ServerTools, ToolDownloads } from '../activities/backup-server/serve-backup.ts';
import { join } from 'node:path';
import { Runtime } from '@temporalio/worker';
import { createOutbox } from '../activities/changes/outbox.ts';
import { createRecorders } from '../activities/changes/recorders.ts';
import type { Services } from '../activities/services/services.ts';
import { collectCluster } from '../activities/backup/collect-contents.ts';
import type { Inventory } from '../activities/hosts/inventory.ts';

export async function composeBackups(config: DestinationConfig, client: Client, store: Store, box: SecretBox) {
  const destination = await createDestination(config, store);
  const schedules = createBackupSchedules({
    client,
    start: {
      workflowType: workflowTypes.backup,
      taskQueue: controlTaskQueue,
      scheduleId: backupScheduleId,
      workflowId: (cluster) => `${clusterWorkflowId(cluster)}/backup/scheduled`,
      searchAttributes: (cluster) => [{ key: clusterNameKey, value: cluster }],
    },
  });
  const retired = createRetiredKeys(store, destination);
  const keys = createBackupKeys({ store, box, now: Date.now });
  return {
    destination,
    catalog: createBackupCatalog(destination),
    keys,
    retired,
    schedules,
    copies: createBackupCopies(store),
    toolDownloads,
  };
}

export function composeRecorders(deps: Services & { readonly inventory: Inventory; readonly isHeld: (uid: string) => Promise<boolean> }) {
  const { schedules } = deps;
  return createRecorders({
    ...deps,
    collect: (cluster) => collectCluster(deps, cluster),
    requestSnapshot: async (cluster) => (await schedules.find(cluster))?.pausedNow === false && schedules.trigger(cluster),
    // A home may serve several stores, each with its own destination.
    outbox: createOutbox(join(slipwayHome(process.env), 'outbox', deps.installation), deps.destination),
    warn: (message, facts) => Runtime.instance().logger.warn(message, facts),
  });
}

async function createDestination(config: DestinationConfig, store: Store): Promise<BackupDestination> {
  if (config.kind !== 's3') return createDirectoryDestination({ ...config, store });
  // Imports the S3 destination only if backups go to a bucket, because the AWS SDK takes much memory.
  const { createS3Destination } = await import('../activities/backup/s3-destination.ts');
  return createS3Destination(config);
}

/** Returns the programs that `slipway setup` installed on this host for a Kubernetes version. */
export function serverTools(kubernetesVersion: string): ServerTools {
  const path = (name: keyof ServerTools): string => toolPath(name, { kubernetesVersion });
  return { etcd: path('etcd'), etcdctl: path('etcdctl'), etcdutl: path('etcdutl'), 'kube-apiserver': path('kube-apiserver') };
}

/** Downloads those programs when a backup is first verified or opened. It starts no build, which could take a quarter of an hour. */
const toolDownloads: ToolDownloads = {
  async isOffered(program, version) {
    const file =
      program === 'etcd' ? etcdRelease(releaseOf(version).etcd, platformOf()) : kubernetesRelease(version, platformOf(), program);
    return readChecksum(file, { triesOnce: true }).then(Boolean, () => false);
  },
  download: (program, version) => setUp(['--only', program, '--kubernetes-version', version]),
};
