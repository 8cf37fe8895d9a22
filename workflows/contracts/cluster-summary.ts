import type { ClusterSummary } from '../../domain/status/summarize-cluster.ts';

/** Memo key of the cluster's summary, which `slipway get` reads without querying the workflow. Present only while the cluster is idle. */
export const clusterSummaryKey = 'ClusterSummary';

/** @param memo memo of the workflow, as Temporal returns it */
export function readClusterSummary(memo: Readonly<Record<string, unknown>> | undefined): ClusterSummary | undefined {
  const summary = memo?.[clusterSummaryKey];
  return isSummary(summary) ? summary : undefined;
}

/** True if a memo's value is a cluster summary. Checking the top-level keys is enough, because only Slipway's workflows write it. */
function isSummary(value: unknown): value is ClusterSummary {
  return typeof value === 'object' && value !== null && 'cluster' in value && 'machines' in value && 'operations' in value;
}
