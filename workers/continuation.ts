import type { Client } from '@temporalio/client';
import { Runtime } from '@temporalio/worker';
import { findAdoptable } from '../activities/entry/adopt-activities.ts';
import type { ClusterMarks } from '../activities/continuation/cluster-marks.ts';
import { createWorkflowKeeper, type WorkflowKeeper } from '../activities/continuation/workflow-keeper.ts';
import type { Inventory } from '../activities/hosts/inventory.ts';
import { runsSlipway } from '../activities/hosts/own-host.ts';
import type { Services } from '../activities/services/services.ts';
import type { Store } from '../activities/seams/store.ts';
import { createWorkflowRuns, type RunStart } from '../activities/temporal/workflow-runs.ts';
import type { DesiredCluster } from '../api/desired-cluster.ts';
import { anyHost, servingHost } from '../domain/state/serving-host.ts';
import { allStepKinds, stepKinds } from '../domain/steps/step-kinds.ts';
import { storedVersion, versionOfGeneration } from '../stored/migrate.ts';
import { controlTaskQueue, generationOf, workflowGeneration, workflowTypes } from '../workflows/contracts/contracts.ts';
import { clusterWorkflowId, fleetWorkflowId } from '../workflows/contracts/messages.ts';
import { clusterNameKey } from '../workflows/contracts/search-attributes.ts';
import { acceptReaders } from './readers.ts';
import { findNewestGeneration } from '../activities/store/store-identity.ts';
import { restsAtKey } from '../workflows/contracts/cluster-summary.ts';

const start: RunStart = {
  taskQueue: controlTaskQueue,
  restsAtKey,
  generationOf: (taskQueue) => {
    const generation = generationOf(taskQueue);
    if (generation === undefined) return undefined;
    return generation === workflowGeneration ? 'same' : generation < workflowGeneration ? 'older' : 'newer';
  },
  dataVersionOf: (taskQueue) => {
    const generation = generationOf(taskQueue) ?? workflowGeneration;
    return generation < workflowGeneration ? versionOfGeneration(generation) : storedVersion;
  },
  searchAttributes: (workflowId) => {
    const [kind, cluster] = workflowId.split('/');
    return kind === 'cluster' && cluster !== undefined ? [{ key: clusterNameKey, value: cluster }] : [];
  },
};

/** An older version's workflows of these types are started again, because nothing else would do that. Each skips what is done already. */
const repeated = [
  workflowTypes.pool,
  workflowTypes.backup,
  workflowTypes.recoverLost,
  workflowTypes.recoverOnto,
  'tellPeople',
  'reinstallHost',
];

const adoptionMs = 30_000;

/** Creates what continues this installation's clusters and fleets from the store. */
export function composeKeeper(
  services: Services,
  {
    client,
    store,
    marks,
    inventory,
    isShared,
  }: { client: Client; store: Store; marks: ClusterMarks; inventory: Inventory; isShared: boolean },
): WorkflowKeeper {
  const { host: own, records, secrets, schedules, patchSchedules, now } = services;
  const runs = createWorkflowRuns({ client, start });
  const serves = (cluster: { readonly host: string; readonly desired: DesiredCluster }) => [own, anyHost].includes(servingHost(cluster));
  return createWorkflowKeeper({
    store,
    records,
    now,
    runs,
    marks,
    serves,
    repeated,
    isSuperseded: async () => (await findNewestGeneration(store)) > workflowGeneration,
    listDamaged: async () => [
      ...(await inventory.listDamaged()).map(({ name, problem }) => ({ subject: `host/${name}`, reason: problem })),
      ...(await inventory.pools.listDamaged()).map(({ name, problem }) => ({ subject: `pool/${name}`, reason: problem })),
    ],
    startOwn: () => acceptReaders(client.workflow),
    workflow: { type: workflowTypes.cluster, idOf: clusterWorkflowId, steps: allStepKinds.map((kind) => stepKinds[kind].workflow) },
    fleets: { store, runs, workflow: { type: workflowTypes.fleet, idOf: fleetWorkflowId } },
    findAdoptable: async (record) =>
      serves({ ...record, host: record.allocation?.host ?? own })
        ? findAdoptable(services, record, AbortSignal.timeout(adoptionMs))
        : undefined,
    findOwnHosts: isShared
      ? undefined
      : async (cluster) =>
          new Map((await inventory.listOf(cluster)).map(({ host, claim }) => [claim?.machine ?? '', !!runsSlipway(host.facts)])),
    async forget({ name, uid }, how) {
      await Promise.all([schedules.remove(name), patchSchedules.remove(name)]);
      await records.markDeleted(uid, now(), how);
      await secrets.deleteAll(uid);
    },
    warn: (message, facts) => Runtime.instance().logger.warn(message, facts),
  });
}
