import type { Client } from '@temporalio/client';
import { defaultPayloadConverter } from '@temporalio/common';
import { Runtime } from '@temporalio/worker';
import { defined } from '../api/defined.ts';
import { createControlPlaneWatch, type ControlPlaneWatch, type ListedCluster } from '../activities/watch/watch-control-planes.ts';
import { hostTaskQueue, workflowTypes } from '../workflows/contracts/contracts.ts';
import { clusterWorkflowId, fenceSignal, healthSignal } from '../workflows/contracts/messages.ts';
import { clusterHealthyKey, clusterNameKey, clusterPhaseKey } from '../workflows/contracts/search-attributes.ts';
import type { Services } from '../activities/services/services.ts';
import { ifFound } from '../activities/temporal/lookups.ts';
import { createLeaseWatch } from '../activities/fencing/watch-leases.ts';
import type { FenceReport } from '../domain/state/fence.ts';

type Watched = Omit<Parameters<typeof createControlPlaneWatch>[0], 'listClusters' | 'tell' | 'warn'>;

/** Creates the health checks of this host's control planes. They report to the clusters' workflows. */
export function composeWatch({ client, ...deps }: Watched & { readonly client: Client }): ControlPlaneWatch {
  const query = `WorkflowType='${workflowTypes.cluster}' AND ExecutionStatus='Running' AND ${clusterPhaseKey.name}='Provisioned'`;
  return createControlPlaneWatch({
    ...deps,
    listClusters: () => listClusters(client, query),
    tell: (cluster, report) => client.workflow.getHandle(clusterWorkflowId(cluster)).signal(healthSignal, report),
    warn: (message, facts) => Runtime.instance().logger.warn(message, facts),
  });
}

/** Creates the loop that watches the Nodes' Leases, and `tell`, which sends a `FenceReport` to a cluster's workflow. */
export function composeFencing(client: Client, services: Services) {
  const tell = async (cluster: string, report: FenceReport): Promise<void> =>
    ifFound(client.workflow.getHandle(clusterWorkflowId(cluster)).signal(fenceSignal, report));
  const leases = createLeaseWatch({
    ...services,
    tell,
    async startFence(task) {
      await client.workflow.start(workflowTypes.fence, {
        workflowId: `${clusterWorkflowId(task.cluster.name)}/machine/${task.machine}/fence`,
        taskQueue: hostTaskQueue(task.host),
        args: [task],
        workflowIdConflictPolicy: 'USE_EXISTING',
        typedSearchAttributes: [{ key: clusterNameKey, value: task.cluster.name }],
      });
    },
    warn: (message, facts) => Runtime.instance().logger.warn(message, facts),
  });
  return { tell, leases };
}

/**
 * Lists clusters through the service's API, because the SDK's client would also decode the memo of each workflow, every
 * few seconds.
 */
async function listClusters({ workflowService, options: { namespace } }: Client, query: string): Promise<readonly ListedCluster[]> {
  const listed: ListedCluster[] = [];
  let nextPageToken: Uint8Array | null | undefined;
  do {
    const page = await workflowService.listWorkflowExecutions({ namespace, query, ...defined({ nextPageToken }) });
    for (const { execution, searchAttributes } of page.executions) {
      const healthy = searchAttributes?.indexedFields?.[clusterHealthyKey.name];
      listed.push({
        name: (execution?.workflowId ?? '').slice(clusterWorkflowId('').length),
        healthy: healthy != null && defaultPayloadConverter.fromPayload(healthy) === true,
      });
    }
    ({ nextPageToken } = page);
  } while (nextPageToken != null && nextPageToken.length > 0);
  return listed;
}
