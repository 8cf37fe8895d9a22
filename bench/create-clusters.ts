import { setTimeout as delay } from 'node:timers/promises';
import { ServiceError, WithStartWorkflowOperation, type Client } from '@temporalio/client';
import type { DesiredCluster } from '../api/desired-cluster.ts';
import { parseManifest } from '../api/read/parse-manifest.ts';
import { controlTaskQueue, workflowTypes } from '../workflows/contracts/contracts.ts';
import { clusterWorkflowId, commandUpdate } from '../workflows/contracts/messages.ts';
import type { ResultOf } from '../client/temporal/run-workflow.ts';
import { simulatedManifest } from './simulated-manifest.ts';

/** Clusters that are being created, by workflow ID, oldest first. */
const underWay = new Map<string, { readonly since: Date; readonly isProvisioned: () => void }>();

export type Send = <T>(request: () => Promise<T>) => Promise<T>;

type Wanted = {
  readonly names: readonly string[];
  /** Number of clusters created at the same time. */ readonly parallel: number;
  /** Number of worker Machines in each cluster. Default: 3. */ readonly workers?: number;
  /** Wraps each request to Temporal, for example to retry it. Default: no retries. */ readonly send?: Send;
};

/** Creates simulated clusters with one control-plane Machine each. Resolves when all are provisioned. */
export async function createClusters(
  client: Client,
  { names, parallel, workers = 3, send = (request) => request() }: Wanted,
): Promise<void> {
  await Promise.all([inLanes(names, parallel, (name) => create(client, describe(name, workers), send)), watchProvisioned(client)]);
}

/** Calls `work` for each item, with at most `lanes` calls at a time. */
export async function inLanes(items: readonly string[], lanes: number, work: (item: string) => Promise<unknown>): Promise<void> {
  const next = items.values();
  await Promise.all(
    Array.from({ length: lanes }, async () => {
      for (const item of next) await work(item);
    }),
  );
}

function describe(name: string, workers: number): DesiredCluster {
  const parsed = parseManifest(simulatedManifest(name, { controlPlanes: 1, workers: 1 }));
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  const { machineDeployments, network, ...rest } = parsed.cluster;
  return {
    ...rest,
    // A /14 Pod network is large enough to give each of a thousand Nodes a /24.
    network: { ...network, podCIDR: '10.244.0.0/14' },
    machineDeployments: machineDeployments.map((deployment) => ({ ...deployment, replicas: workers })),
  };
}

async function create(client: Client, desired: DesiredCluster, send: Send): Promise<void> {
  const workflowId = clusterWorkflowId(desired.name);
  const provisioned = Promise.withResolvers<void>();
  underWay.set(workflowId, { since: new Date(), isProvisioned: provisioned.resolve });
  const common = { taskQueue: controlTaskQueue };
  const admitted: ResultOf<'admitCluster'> = await send(() =>
    client.workflow.execute('admitCluster', {
      ...common,
      workflowId: `${workflowId}/admission`,
      workflowIdConflictPolicy: 'USE_EXISTING',
      args: [{ desired }],
    }),
  );
  const startOperation = () =>
    new WithStartWorkflowOperation(workflowTypes.cluster, {
      ...common,
      workflowId,
      args: [{ name: desired.name }],
      workflowIdConflictPolicy: 'USE_EXISTING',
    });
  await send(() =>
    client.workflow.executeUpdateWithStart(commandUpdate('apply'), {
      startWorkflowOperation: startOperation(),
      updateId: 'create',
      args: [{ ...admitted, actor: 'bench', onFailure: 'block' }],
    }),
  );
  await provisioned.promise;
}

/** Lists the finished clusters with one query, because a query for each cluster would add to the measured load. */
async function watchProvisioned(client: Client): Promise<void> {
  for (let [oldest] = underWay.values(); oldest !== undefined; [oldest] = underWay.values()) {
    if (Date.now() - oldest.since.getTime() > 10 * 60_000) {
      throw new Error(`not provisioned within ten minutes: ${[...underWay.keys()].join(', ')}`);
    }
    try {
      for await (const { workflowId } of client.workflow.list({
        query: `ClusterPhase = "Provisioned" AND StartTime >= "${oldest.since.toISOString()}"`,
      })) {
        underWay.get(workflowId)?.isProvisioned();
        underWay.delete(workflowId);
      }
    } catch (error) {
      // Ignores errors of Temporal's server, because it may time out on this query when the CPU is overloaded.
      if (!(error instanceof ServiceError)) throw error;
    }
    await delay(500);
  }
}
