import { dirname, join } from 'node:path';
import type { Client } from '@temporalio/client';
import { createBackupActivities } from '../activities/backup-activities.ts';
import { createBackupRequestActivities } from '../activities/backup-request-activities.ts';
import { createBackupScheduleActivities } from '../activities/backup-schedule-activities.ts';
import { createBackupCatalog } from '../activities/backup/backup-catalog.ts';
import { createBackupKeys } from '../activities/backup/backup-keys.ts';
import type { DestinationConfig } from '../activities/backup/destination-config.ts';
import { createDirectoryDestination } from '../activities/backup/directory-destination.ts';
import type { EtcdTools } from '../activities/backup/throwaway-etcd.ts';
import { createRecoverOntoActivities } from '../activities/recover-onto-activities.ts';
import { createBackupReader, createRecoveryRequestActivities } from '../activities/recovery-request-activities.ts';
import type { BackupDestination } from '../activities/seams/backup-destination.ts';
import type { ClusterLookup } from '../activities/seams/cluster-lookup.ts';
import type { EtcdMembers } from '../activities/seams/etcd-members.ts';
import type { EtcdSnapshots } from '../activities/seams/etcd-snapshots.ts';
import type { Provider } from '../activities/seams/provider.ts';
import type { Store } from '../activities/seams/store.ts';
import { createSeedActivities } from '../activities/seed-activities.ts';
import type { ClusterRecords } from '../activities/store/cluster-records.ts';
import type { ClusterSecrets } from '../activities/store/cluster-secrets.ts';
import type { SecretBox } from '../activities/store/secret-box.ts';
import { createClusterSeeds } from '../activities/store/cluster-seeds.ts';
import { createAttemptLookup } from '../activities/temporal/attempt-lookup.ts';
import { createBackupSchedules } from '../activities/temporal/backup-schedules.ts';
import { toolPath } from '../node-image/tool-paths.mjs';
import { backupScheduleId } from '../workflows/contracts/backup-contracts.ts';
import { controlTaskQueue, workflowTypes } from '../workflows/contracts/contracts.ts';
import { clusterWorkflowId } from '../workflows/contracts/messages.ts';
import { clusterNameKey } from '../workflows/contracts/search-attributes.ts';
import type { WorkerConfig } from './config.ts';
import { workerVersion } from './version.ts';

/** Creates everything that concerns backups: destination, catalog, keys, schedules and activities. */
export async function composeBackups(deps: {
  readonly config: WorkerConfig;
  readonly client: Client;
  readonly store: Store;
  readonly box: SecretBox;
  readonly records: ClusterRecords;
  readonly secrets: ClusterSecrets;
  readonly clusters: ClusterLookup;
  readonly provider: Pick<Provider, 'machines' | 'addresses' | 'images'>;
  readonly members: EtcdMembers;
  readonly snapshots: EtcdSnapshots;
  readonly now: () => number;
}) {
  const { config, client, store, box, records, secrets, now } = deps;
  const destination = await createDestination(config.backups);
  const catalog = createBackupCatalog(destination);
  const keys = createBackupKeys({ store, box, now });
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
  return {
    destination,
    catalog,
    keys,
    schedules,
    readBackup: createBackupReader({ catalog, keys }),
    control: {
      ...createRecoveryRequestActivities({ catalog, destination, keys, box }),
      ...createRecoverOntoActivities({
        catalog,
        destination,
        keys,
        box,
        installation: store.id,
        host: config.host,
        clusters: deps.clusters,
        attempts: createAttemptLookup(client.workflow),
        seeds: createClusterSeeds(store),
        records,
        secrets,
        provider: deps.provider,
        now,
      }),
      ...createSeedActivities({ host: config.host, catalog, keys, records, secrets, provider: deps.provider }),
      ...createBackupRequestActivities({ clusters: deps.clusters, catalog, destination, keys, schedules, box, etcdTools, now }),
      ...createBackupScheduleActivities({ clusters: deps.clusters, schedules, now }),
    },
    host: createBackupActivities({
      members: deps.members,
      snapshots: deps.snapshots,
      destination,
      keys,
      records,
      secrets,
      version: workerVersion,
    }),
  };
}

async function createDestination(config: DestinationConfig): Promise<BackupDestination> {
  if (config.kind !== 's3') return createDirectoryDestination(config);
  // Imports the S3 destination only if backups go to a bucket, because the AWS SDK takes much memory.
  const { createS3Destination } = await import('../activities/backup/s3-destination.ts');
  return createS3Destination(config);
}

/** Returns the etcd programs that `slipway setup` installed on this host for a Kubernetes version. */
function etcdTools(kubernetesVersion: string): EtcdTools {
  const [etcdctl, etcdutl] = [toolPath('etcdctl', { kubernetesVersion }), toolPath('etcdutl', { kubernetesVersion })];
  return { etcd: join(dirname(etcdutl), 'etcd'), etcdctl, etcdutl };
}
