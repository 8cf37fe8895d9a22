import type { SearchAttributePair } from '@temporalio/common';
import { clusterNameKey } from '../../workflows/contracts/search-attributes.ts';
import { currentActor } from '../actor.ts';

type Metadata = { readonly staticSummary: string; readonly typedSearchAttributes?: SearchAttributePair[] };

/**
 * Returns the summary and search attributes that the Web UI shows for a workflow: what was requested, for which
 * cluster, and by whom. The ID of the workflow, such as "cluster/demo/kubeconfig", contains the first two.
 */
export function requestMetadata(workflowId: string): Metadata {
  const [kind, cluster, ...what] = workflowId.split('/');
  const asked = `asked for by ${currentActor()}`;
  if (kind !== 'cluster' || cluster === undefined) return { staticSummary: `${workflowId.replaceAll('/', ' ')}, ${asked}` };
  return {
    staticSummary: `${cluster}: ${what.length === 0 ? 'Kubernetes cluster' : what.join(' ')}, ${asked}`,
    typedSearchAttributes: [{ key: clusterNameKey, value: cluster }],
  };
}
