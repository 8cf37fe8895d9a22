import type { WorkloadCluster } from '../seams/workload-cluster.ts';
import type { ClusterRecords } from '../store/cluster-records.ts';
import type { ClusterSecrets } from '../store/cluster-secrets.ts';
import type { SecretBox } from '../store/secret-box.ts';
import type { WithHelm } from './run-helm.ts';

export type HelmDeps = {
  readonly withHelm: WithHelm;
  readonly workload: WorkloadCluster;
  readonly records: ClusterRecords;
  readonly secrets: ClusterSecrets;
  readonly box: SecretBox;
};
