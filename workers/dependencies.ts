import { log } from '@temporalio/activity';
import { type Client, WorkflowNotFoundError } from '@temporalio/client';
import { Runtime } from '@temporalio/worker';
import { createAlertTaker, type AlertTaker } from '../activities/alerts/take-alerts.ts';
import { createAutoscaler, type Autoscaler } from '../activities/autoscaler/autoscaler.ts';
import { defined } from '../api/defined.ts';
import { knownReleases } from '../api/kubernetes-releases.mjs';
import { providerOf } from '../api/provider-name.ts';
import { createAdoptActivities } from '../activities/adopt-activities.ts';
import { createAdoptKubeadmActivities } from '../activities/adopt-kubeadm-activities.ts';
import { createAutoscalerActivities } from '../activities/autoscaler-activities.ts';
import { createLedger } from '../activities/autoscaler/ledger.ts';
import { createBootstrapActivities } from '../activities/bootstrap-activities.ts';
import { countSubnets, listClaimedHosts } from '../activities/docker/claims.ts';
import { describeEngine, identifyEngine } from '../activities/docker/describe-engine.ts';
import { byProvider } from '../activities/by-provider.ts';
import { createDetectorActivities } from '../activities/detector-activities.ts';
import { createEtcdActivities } from '../activities/etcd-activities.ts';
import { createForgetNode } from '../activities/hosts/forget-node.ts';
import { tendHosts } from '../activities/hosts/tend-hosts.ts';
import { createHistoryActivities } from '../activities/history-activities.ts';
import { createInfrastructureActivities } from '../activities/infrastructure-activities.ts';
import { createInventoryActivities } from '../activities/inventory-activities.ts';
import { createSecretsKeyActivities } from '../activities/secrets-key-activities.ts';
import { createKubernetesActivities } from '../activities/kubernetes-activities.ts';
import { createApiClients } from '../activities/kubernetes/api-client.ts';
import { isServing } from '../activities/kubernetes/is-serving.ts';
import { createClusterTables } from '../activities/kubernetes/cluster-tables.ts';
import { createCertificateEnds } from '../activities/watch/certificate-ends.ts';
import { createControlPlaneLook } from '../activities/watch/look-at-control-plane.ts';
import { createNoticeActivities } from '../activities/notice-activities.ts';
import { createObserveActivities } from '../activities/observe-activities.ts';
import { createCredentials } from '../activities/pki/cluster-credentials.ts';
import { createPlanActivities } from '../activities/plan-activities.ts';
import { createJoinActivities, joinInstallation, listProviderHosts } from '../activities/provider-hosts/join.ts';
import { routeToHosts } from '../activities/provider-hosts/route.ts';
import { tendPools } from '../activities/provisioner/tend-pools.ts';
import { createRecordActivities } from '../activities/record-activities.ts';
import { createRecoveryActivities } from '../activities/recovery-activities.ts';
import { createRemovalActivities } from '../activities/removal-activities.ts';
import { createPatchActivities } from '../activities/patch-activities.ts';
import { createRemediationActivities } from '../activities/remediation-activities.ts';
import { createRequestActivities } from '../activities/request-activities.ts';
import { createSupportActivities } from '../activities/support-activities.ts';
import { createTakeOverActivities } from '../activities/take-over-activities.ts';
import { createUpgradeActivities } from '../activities/upgrade-activities.ts';
import { createClusterRecords, type ClusterRecords } from '../activities/store/cluster-records.ts';
import { createClusterSecrets } from '../activities/store/cluster-secrets.ts';
import { unlockStore } from '../activities/store/unlock-store.ts';
import { createClusterLookup } from '../activities/temporal/cluster-lookup.ts';
import { createOlderWorkflows, type TakeOverStart } from '../activities/temporal/older-workflows.ts';
import { createRunOnHost, isPolled } from '../activities/temporal/run-on-host.ts';
import { createStepLookup } from '../activities/temporal/step-lookup.ts';
import { createWorkflowHistories } from '../activities/temporal/workflow-histories.ts';
import type { ClusterObservation } from '../domain/state/observation.ts';
import { describeEndpoint, dockerEndpoint } from '../node-image/docker-endpoint.mjs';
import { flannelImage, networkPoliciesImage, releaseOf, supportedMinors } from '../node-image/versions.mjs';
import {
  controlTaskQueue,
  generationOf,
  workflowGeneration,
  hostTaskQueue,
  workflowTypes,
  type AutoscaleInput,
} from '../workflows/contracts/contracts.ts';
import { clusterQuery, clusterWorkflowId, alertsSignal } from '../workflows/contracts/messages.ts';
import { clusterNameKey, startUnlisted } from '../workflows/contracts/search-attributes.ts';
import type { WorkerConfig } from './config.ts';
import { connectEngine } from './connect-engine.ts';
import { createHostAccess } from './hosts.ts';
import { countNotices } from './metrics.ts';
import { composeBackups } from './backups.ts';
import { openStore } from './open-store.ts';
import { createProviderLookup, createProviders } from './providers.ts';
import { composeWatch } from './watch.ts';
import { workerVersion } from './version.ts';

/** Creates all activities with their real dependencies. This is the only place that chooses the implementations. */
export async function composeActivities(request: { readonly config: WorkerConfig; readonly client: Client }) {
  const { config, client } = request;
  const now = Date.now;
  const store = await openStore(config.store);
  const box = await unlockStore(store, config.storeKey);
  const records = createClusterRecords(store);
  const secrets = createClusterSecrets({ store, box });
  const credentials = createCredentials({ secrets, now });
  // Notes the Docker engine's address when connecting, because the user may switch to another Docker context later.
  const [docker, engine] = [connectEngine(), describeEndpoint(dockerEndpoint())];
  const apiClients = createApiClients({ credentials, now });
  const hosts = createHostAccess({ store, box, docker });
  const providers = createProviders({ config, docker, store, records, secrets, apiClients, hosts });
  const outside = byProvider(providers, { ofCluster: createProviderLookup(records), ofSpec: providerOf });
  const forgetNode = createForgetNode({ records, maintenance: outside.maintenance });
  const { runner, members, workload } = outside;
  const observing = createObserveActivities({ provider: outside, workload, now });
  const clusters = createClusterLookup(client.workflow, { workflowId: clusterWorkflowId, query: clusterQuery.name });
  const backups = await composeBackups({
    config,
    client,
    store,
    box,
    records,
    secrets,
    clusters,
    provider: outside,
    members,
    snapshots: outside.snapshots,
    now,
  });

  const local = {
    ...createRecordActivities({
      records,
      secrets,
      steps: createStepLookup(client.workflow),
      schedules: backups.schedules,
      now,
      log: (message, facts) => log.info(message, facts),
    }),
    ...backups.control,
    ...createRequestActivities({
      findMoved: (hostKey, before) => hosts.inventory.findMoved(hostKey, before),
      installation: store.id,
      host: config.host,
      provider: outside,
      records,
      secrets,
      credentials,
      runner,
      box,
      isManaged: (cluster) => isRunning(client, clusterWorkflowId(cluster)),
      describe: async () => ({ ...(await describeEngine(docker)), dockerEndpoint: engine, workerVersion }),
    }),
    ...observing,
    ...createHistoryActivities({ records }),
    ...createSupportActivities({
      records,
      secrets,
      runner,
      members,
      tables: createClusterTables(apiClients),
      histories: createWorkflowHistories({
        client: client.workflow,
        clusterWorkflowId,
        clusterQuery: clusterQuery.name,
      }),
      observe: (asked): Promise<ClusterObservation> => routed.observeCluster(asked),
    }),
    ...createPlanActivities({
      clusters,
      provider: outside,
      workload,
      members,
      bootstrapper: outside.bootstrapper,
      secrets,
      box,
      now,
    }),
    ...createNoticeActivities({ ...noticeFacts(config), namespace: client.options.namespace, count: countNotices() }),
    ...createAdoptActivities({ host: config.host, records, provider: outside, workload }),
    ...createInventoryActivities({ ...hosts, forgetNode, box, now }),
    ...createAdoptKubeadmActivities({
      ...hosts,
      installation: store.id,
      records,
      secrets,
      addresses: providers.ssh.addresses,
      isServing,
      isManaged: (cluster) => isRunning(client, clusterWorkflowId(cluster)),
      versions: knownReleases,
    }),
    ...createTakeOverActivities({ older: createOlderWorkflows({ client, start: takeOverStart }) }),
  };
  // Only PostgreSQL can be shared by several provider hosts.
  const isShared = config.store.kind !== 'directory';
  const runOn = createRunOnHost(client, {
    workflowType: workflowTypes.runOnHost,
    taskQueue: controlTaskQueue,
    hostQueue: hostTaskQueue,
    unlisted: startUnlisted,
  });
  const routed = routeToHosts(local, {
    host: config.host,
    listHosts: async () => (isShared ? listProviderHosts(store) : [config.host]),
    countClusters: (name) => countSubnets(store, name),
    runOn,
    records,
    clusters,
    backups,
  });
  const ledger = createLedger(store);
  const autoscaler = composeAutoscaler({
    client,
    host: config.host,
    connect: async (access) => (await apiClients(access)).config,
    findCluster: (name) => clusters.find(name),
    records,
    listHosts: () => hosts.inventory.list(),
    listPools: () => hosts.inventory.pools.list(),
    ledger,
    now,
  });
  const host = {
    // The host queue also serves the activities that workers of other provider hosts forward to this host.
    ...Object.fromEntries(Object.entries(local).filter(([name]) => name in routed)),
    ...createJoinActivities(backups.destination),
    ...createAutoscalerActivities({ autoscaler, ledger }),
    ...createInfrastructureActivities({ provider: outside, secrets, runner, waitForSsh: outside.waitForSsh }),
    ...createBootstrapActivities({ bootstrapper: outside.bootstrapper, secrets, credentials, etcdImageTag }),
    ...createDetectorActivities({ bootstrapper: outside.bootstrapper, workload }),
    ...createEtcdActivities({ members }),
    ...createUpgradeActivities({
      bootstrapper: outside.bootstrapper,
      credentials,
      workload,
      maintenance: outside.maintenance,
      etcdImageTag,
    }),
    ...createPatchActivities({ bootstrapper: outside.bootstrapper }),
    ...createRemediationActivities({ provider: outside, workload, bootstrapper: outside.bootstrapper }),
    ...createRemovalActivities({ maintenance: outside.maintenance, workload, provider: outside, bootstrapper: outside.bootstrapper, now }),
    ...createKubernetesActivities({ workload, bootstrapper: outside.bootstrapper, flannelImage, networkPoliciesImage, secrets }),
    ...createSecretsKeyActivities({ bootstrapper: outside.bootstrapper, workload, secrets }),
    ...createRecoveryActivities({
      readBackup: backups.readBackup,
      snapshots: outside.snapshots,
      bootstrapper: outside.bootstrapper,
      maintenance: outside.maintenance,
      workload,
    }),
    ...backups.host,
  };
  const certificateEnds = createCertificateEnds({ secrets, bootstrapper: outside.bootstrapper, now });
  const watch = composeWatch({
    client,
    host: config.host,
    met: autoscaler.meet,
    findCluster: (name) => clusters.find(name),
    records,
    look: createControlPlaneLook({ provider: outside, workload, members, certificateEnds, now }),
  });
  const ends = Object.values(providers).flatMap(({ machines }) => machines.ends ?? []);
  return {
    control: { ...local, ...routed },
    host,
    watch,
    ends,
    tendHosts: async (signal: AbortSignal) => {
      const { logger } = Runtime.instance();
      await Promise.all([
        tendHosts({ ...hosts, forgetNode, signal, warn: (message, facts) => logger.warn(message, facts) }),
        tendPools({ ...hosts, store, records, signal, now, log: (level, message, facts) => logger[level](message, facts) }),
      ]);
    },
    takeAlerts: composeAlerts({ client, records }),
    store,
    clusterHosts: await listClaimedHosts(store),
    admitsHosts: isShared && (await listProviderHosts(store)).length > 0,
    join: async () => {
      if (!isShared) return;
      const { logger } = Runtime.instance();
      await joinInstallation({
        store,
        host: config.host,
        engine: await identifyEngine(docker),
        replacedEngine: config.replacedEngine,
        destination: backups.destination,
        runOn,
        isPolled: (name) => isPolled(client, hostTaskQueue(name)),
        warn: (message, facts) => logger.warn(message, facts),
      });
    },
    close: async () => {
      await autoscaler.close();
      await outside.close();
      await hosts.runner.close();
      await store.close();
    },
  };
}

const takeOverStart: TakeOverStart = {
  isOlder: (taskQueue) => (generationOf(taskQueue) ?? workflowGeneration) < workflowGeneration,
  taskQueue: controlTaskQueue,
  searchAttributes: (workflowId) => {
    const [kind, cluster] = workflowId.split('/');
    return kind === 'cluster' && cluster !== undefined ? [{ key: clusterNameKey, value: cluster }] : [];
  },
};

function noticeFacts({ webhook, webUi }: WorkerConfig): Pick<Parameters<typeof createNoticeActivities>[0], 'webhook' | 'webUi'> {
  return defined({ webhook, webUi });
}

function etcdImageTag(kubernetesVersion: string): string | undefined {
  // Simulated clusters and a customImage may use versions for which Slipway knows no etcd image.
  if (!supportedMinors().some((minor) => kubernetesVersion.startsWith(`${minor}.`))) return undefined;
  const release = releaseOf(kubernetesVersion);
  return release.etcdImageTagIsDefault ? undefined : release.etcdImageTag;
}

async function isRunning(client: Client, workflowId: string): Promise<boolean> {
  try {
    return (await client.workflow.getHandle(workflowId).describe()).status.name === 'RUNNING';
  } catch (error) {
    if (error instanceof WorkflowNotFoundError) return false;
    throw error;
  }
}

/** Timeout for signalling alerts to a cluster's workflow. Short, because Alertmanager waits for the answer and retries on failure. */
const tellWithinMs = 5_000;

/** Creates the function that signals alerts to the clusters' workflows. */
function composeAlerts({ client, records }: { readonly client: Client; readonly records: ClusterRecords }): AlertTaker {
  return createAlertTaker({
    records,
    tell: async (cluster, report) => {
      try {
        await client.withDeadline(Date.now() + tellWithinMs, () =>
          client.workflow.getHandle(clusterWorkflowId(cluster)).signal(alertsSignal, report),
        );
        return 'told';
      } catch (error) {
        if (error instanceof WorkflowNotFoundError) return 'absent';
        throw error;
      }
    },
    log: (message, facts) => Runtime.instance().logger.info(message, facts),
  });
}

type AutoscalerDependencies = Omit<Parameters<typeof createAutoscaler>[0], 'carryOut' | 'warn'> & {
  readonly client: Client;
  readonly host: string;
};

/** Creates the autoscaler of this host's clusters, which carries out its decisions by workflows. */
function composeAutoscaler({ client, ...deps }: AutoscalerDependencies): Autoscaler {
  return createAutoscaler({
    ...deps,
    async carryOut(cluster, decided) {
      const input: AutoscaleInput = { cluster, host: deps.host, decision: decided.id, decided };
      await client.workflow.start(workflowTypes.autoscale, {
        workflowId: `${clusterWorkflowId(cluster.name)}/autoscaler`,
        taskQueue: hostTaskQueue(deps.host),
        args: [input],
        // A cluster carries out one autoscaler decision at a time, because each changes the input of the next.
        workflowIdConflictPolicy: 'USE_EXISTING',
        typedSearchAttributes: [{ key: clusterNameKey, value: cluster.name }],
        staticSummary: `decision ${decided.id}`,
      });
    },
    warn: (message, facts) => Runtime.instance().logger.warn(message, facts),
  });
}
