import type { BackupCatalog } from '../backup/backup-catalog.ts';
import type { BackupKeys } from '../backup/backup-keys.ts';
import type { RetiredKeys } from '../backup/retired-keys.ts';
import type { WithHelm } from '../helm/run-helm.ts';
import type { ClusterCredentials } from '../pki/cluster-credentials.ts';
import type { BackupDestination } from '../seams/backup-destination.ts';
import type { Infrastructure, Provider } from '../seams/provider.ts';
import type { BackupCopies } from '../store/backup-copies.ts';
import type { ClusterRecords } from '../store/cluster-records.ts';
import type { ClusterSecrets } from '../store/cluster-secrets.ts';
import type { KubeconfigSyncDeps } from '../kubernetes/sync-access.ts';
import type { SecretBox } from '../store/secret-box.ts';
import type { BackupSchedules } from '../temporal/backup-schedules.ts';
import type { ClusterLookup } from '../temporal/lookups.ts';
import type { PatchSchedules } from '../temporal/patch-schedules.ts';
import type { DrillRecords } from '../store/drill-records.ts';

/**
 * Dependencies of a worker's activities, built in workers/dependencies.ts. Each call about a cluster is routed to that cluster's provider.
 */
export type Services = Omit<Provider, keyof Infrastructure | 'close'> &
  Pick<KubeconfigSyncDeps, 'kubeconfigs' | 'grantHistory' | 'marks' | 'backUpRevocation'> & {
    readonly provider: Infrastructure;
    /** ID of this Slipway installation, which is the ID of its store. */
    readonly installation: string;
    /** Name of the provider host on which this worker runs. */
    readonly host: string;
    readonly records: ClusterRecords;
    readonly secrets: ClusterSecrets;
    readonly credentials: ClusterCredentials;
    /** Returns when the running activity's workflow was started, and the user whom Temporal has authenticated for it, if any. */
    readonly findRequester: () => Promise<{ readonly at: number; readonly user?: string }>;
    readonly box: SecretBox;
    readonly clusters: ClusterLookup;
    /** True if a workflow manages a cluster of this name. Unlike `clusters.find`, needs no answer from that workflow. */
    readonly isManaged: (cluster: string) => Promise<boolean>;
    readonly destination: BackupDestination;
    readonly catalog: BackupCatalog;
    readonly keys: BackupKeys;
    readonly retired: RetiredKeys;
    readonly schedules: BackupSchedules;
    readonly copies: BackupCopies;
    readonly drills: DrillRecords;
    readonly patchSchedules: PatchSchedules;
    readonly withHelm: WithHelm;
    readonly now: () => number;
  };
