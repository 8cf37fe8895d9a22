import type { ClusterSummary } from '../../domain/status/summarize-cluster.ts';
import type { ClusterView } from '../../domain/status/cluster-view.ts';

/**
 * Memo key of the cluster's summary, which `slipway get` reads without querying the workflow. Present only while the cluster is idle.
 * That of a large cluster has only the field `cluster`.
 */
export const clusterSummaryKey = 'ClusterSummary';

/** @param memo memo of the workflow, as Temporal returns it */
export function readClusterSummary(memo: Readonly<Record<string, unknown>> | undefined): ClusterSummary | undefined {
  const summary = memo?.[clusterSummaryKey];
  return isSummary(summary) ? summary : undefined;
}

/** Returns the part of the summary that `get clusters` shows. */
export function readClusterView(memo: Readonly<Record<string, unknown>> | undefined): ClusterView | undefined {
  const summary = memo?.[clusterSummaryKey];
  return hasView(summary) ? summary.cluster : undefined;
}

function hasView(value: unknown): value is Pick<ClusterSummary, 'cluster'> {
  return typeof value === 'object' && value !== null && 'cluster' in value;
}

/** Memo key of the UID and version of an idle cluster's state. A starting worker compares it with the store without reading the history. */
export const restsAtKey = 'RestsAt';

/** Memo key of the IDs of the operations that are at work. Clients poll it, because reading it needs no worker. */
export const operationsAtWorkKey = 'OperationsAtWork';

/** True if a memo's value is a cluster summary. Checking the top-level keys is enough, because only Slipway's workflows write it. */
function isSummary(value: unknown): value is ClusterSummary {
  return hasView(value) && 'machines' in value && 'operations' in value;
}
