import { defineSearchAttributeKey, SearchAttributeType, type SearchAttributePair } from '@temporalio/common';

/**
 * Search attribute of all workflows that belong to a cluster. It finds the cluster workflow, its steps, and requests
 * about the cluster.
 */
export const clusterNameKey = defineSearchAttributeKey('ClusterName', SearchAttributeType.KEYWORD);

/** Search attributes of the cluster workflow. */
export const clusterPhaseKey = defineSearchAttributeKey('ClusterPhase', SearchAttributeType.KEYWORD);
export const kubernetesVersionKey = defineSearchAttributeKey('KubernetesVersion', SearchAttributeType.KEYWORD);
export const clusterHealthyKey = defineSearchAttributeKey('ClusterHealthy', SearchAttributeType.BOOL);
export const clusterBlockedKey = defineSearchAttributeKey('ClusterBlocked', SearchAttributeType.BOOL);

/**
 * Search attribute that hides read-only requests from workflow lists. Temporal leaves a workflow with this built-in attribute out of every
 * list whose filter does not name it (ADR 26).
 */
export const requestsDivision = {
  key: defineSearchAttributeKey('TemporalNamespaceDivision', SearchAttributeType.KEYWORD),
  value: 'requests',
};

/**
 * Starts a workflow with a namespace division, which hides it from Temporal's default workflow list. If the server refuses that search
 * attribute, starts the workflow without it (ADR 26).
 */
export async function startUnlisted<Handle>(
  start: (attributes: SearchAttributePair[]) => Promise<Handle>,
  onRefusal?: (details: string) => void,
): Promise<Handle> {
  try {
    return await start([requestsDivision]);
  } catch (error) {
    const details = error instanceof Error && error.cause instanceof Error ? error.cause.message : '';
    if (!details.includes(requestsDivision.key.name)) throw error;
    onRefusal?.(details);
    return start([]);
  }
}
