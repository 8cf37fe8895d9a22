import type { Client } from '@temporalio/client';
import { Runtime } from '@temporalio/worker';
import { createAdoptActivities } from '../activities/adopt/adopt-activities.ts';
import { createAdoptKubeadmActivities } from '../activities/adopt/adopt-kubeadm-activities.ts';
import { assertOwnHost, fenceBackups, fenceDeletion, fenceHosts } from '../activities/adopt/behind-fence.ts';
import { createFence } from '../activities/adopt/fence.ts';
import { createClusterReleaseActivities } from '../activities/adopt/release-activities.ts';
import { createAlertTaker, type AlertTaker } from '../activities/alerts/take-alerts.ts';
import { createAutoscalerActivities } from '../activities/autoscaler/autoscaler-activities.ts';
import { createAutoscaler, type Autoscaler } from '../activities/autoscaler/autoscaler.ts';
import { createLedger } from '../activities/autoscaler/ledger.ts';
import { createBackupActivities } from '../activities/backup/backup-activities.ts';
import { createBackupRequestActivities } from '../activities/backup/backup-request-activities.ts';
import { createBackupScheduleActivities } from '../activities/backup/backup-schedule-activities.ts';
import { createBootstrapActivities } from '../activities/kubeadm/bootstrap-activities.ts';
import { byProvider } from '../activities/providers/by-provider.ts';
import { createCertificateActivities } from '../activities/pki/certificate-activities.ts';
import { createReuseActivities } from '../activities/recovery/reuse-activities.ts';
import { createSurveyActivities } from '../activities/recovery/survey-activities.ts';
import { createWebhookActivities } from '../activities/recovery/webhook-activities.ts';
import { createCommandActivities } from '../activities/temporal/command-activities.ts';
import { createDefragmentActivities } from '../activities/etcd/defragment-activities.ts';
import { createDetectorActivities } from '../activities/remediation/detector-activities.ts';
import { countSubnets, listClaimedHosts } from '../activities/docker/claims.ts';
import { describeEngine, identifyEngine } from '../activities/docker/describe-engine.ts';
import { createEgressActivities } from '../activities/egress/egress-activities.ts';
import { createEtcdActivities } from '../activities/etcd/etcd-activities.ts';
import { createFleetActivities } from '../activities/fleet/fleet-activities.ts';
import { createHelmActivities } from '../activities/helm/helm-activities.ts';
import { createPreviewActivities } from '../activities/helm/preview-activities.ts';
import { createHelmRunner } from '../activities/helm/run-helm.ts';
import { createHistoryActivities } from '../activities/store/history-activities.ts';
import { createForgetNode } from '../activities/hosts/forget-node.ts';
import { findJumpAccess } from '../activities/hosts/host-of-machine.ts';
import { maintainHosts } from '../activities/hosts/maintain-hosts.ts';
import { createInfrastructureActivities } from '../activities/providers/infrastructure-activities.ts';
import { createInventoryActivities } from '../activities/hosts/inventory-activities.ts';
import { createKubernetesActivities } from '../activities/kubernetes/kubernetes-activities.ts';
import { createApiClients } from '../activities/kubernetes/api-client.ts';
import { createApiProxy } from '../activities/kubernetes/api-proxy.ts';
import { createClusterTables } from '../activities/kubernetes/cluster-tables.ts';
import { isServingOnHosts } from '../activities/kubernetes/is-serving.ts';
import { createLoginActivities } from '../activities/kubeadm/login-activities.ts';
import { createNetworkActivities } from '../activities/providers/network-activities.ts';
import { createNoticeActivities } from '../activities/webhook/notice-activities.ts';
import { createObserveActivities } from '../activities/watch/observe-activities.ts';
import { createPatchActivities } from '../activities/patch/patch-activities.ts';
import { createPatchScheduleActivities } from '../activities/patch/patch-schedule-activities.ts';
import { createCredentials } from '../activities/pki/cluster-credentials.ts';
import { createPlanActivities } from '../activities/watch/plan-activities.ts';
import { createProber } from '../activities/probes/prober.ts';
import { createJoinActivities, joinInstallation, listProviderHosts } from '../activities/provider-hosts/join.ts';
import { routeToHosts } from '../activities/provider-hosts/route.ts';
import { createProvisionerActivities } from '../activities/provisioner/provisioner-activities.ts';
import { createRecordActivities } from '../activities/store/record-activities.ts';
import { createRecoverOntoActivities } from '../activities/recovery/recover-onto-activities.ts';
import { createRecoveryActivities } from '../activities/recovery/recovery-activities.ts';
import { createRecoveryRequestActivities } from '../activities/recovery/recovery-request-activities.ts';
import { createRemediationActivities } from '../activities/remediation/remediation-activities.ts';
import { createRemovalActivities } from '../activities/providers/removal-activities.ts';
import { createRequestActivities } from '../activities/requests/request-activities.ts';
import { createSecretsKeyActivities } from '../activities/secrets-key/secrets-key-activities.ts';
import { createSeedActivities } from '../activities/recovery/seed-activities.ts';
import type { Services } from '../activities/runtime/services.ts';
import { createFlannelActivities } from '../activities/addons/flannel-activities.ts';
import { createSoftwareActivities } from '../activities/providers/software-activities.ts';
import { createClusterRecords, type ClusterRecords } from '../activities/store/cluster-records.ts';
import { createClusterSecrets } from '../activities/store/cluster-secrets.ts';
import { createClusterSeeds } from '../activities/store/cluster-seeds.ts';
import { createIssuedKubeconfigs } from '../activities/store/issued-kubeconfigs.ts';
import { unlockStore } from '../activities/store/unlock-store.ts';
import { createSupportActivities } from '../activities/support/support-activities.ts';
import { createClusterMarks } from '../activities/continuation/cluster-marks.ts';
import { createContinuationActivities } from '../activities/continuation/continuation-activities.ts';
import { createClusterLookup, createStepLookup, ifFound, isRunning, type RestingCluster } from '../activities/temporal/lookups.ts';
import { createPatchSchedules } from '../activities/temporal/patch-schedules.ts';
import type { ScheduleStart } from '../activities/temporal/schedules.ts';
import { createRunOnHost, isPolled } from '../activities/temporal/run-on-host.ts';
import type { ClusterStart } from '../activities/temporal/send-command.ts';
import { createWorkflowHistories } from '../activities/temporal/workflow-histories.ts';
import { createUpgradeActivities } from '../activities/kubeadm/upgrade-activities.ts';
import { createControlPlaneLook } from '../activities/watch/look-at-control-plane.ts';
import { createMeasureControlPlane } from '../activities/watch/measure-control-plane.ts';
import { defined } from '../api/defined.ts';
import { providerOf } from '../api/provider-name.ts';
import type { ClusterObservation } from '../domain/state/observation.ts';
import { describeEndpoint, dockerEndpoint } from '../config/docker-endpoint.mjs';
import packageJson from '../package.json' with { type: 'json' };
import { readClusterSummary } from '../workflows/contracts/cluster-summary.ts';
import { controlTaskQueue, hostTaskQueue, workflowTypes, type AutoscaleInput } from '../workflows/contracts/contracts.ts';
import { clusterQuery, clusterWorkflowId, alertsSignal, pageSignal } from '../workflows/contracts/messages.ts';
import { clusterNameKey, startUnlisted, clusterHealthyKey } from '../workflows/contracts/search-attributes.ts';
import { composeBackups, serverTools } from './backups.ts';
import type { WorkerConfig } from './config.ts';
import { connectEngine } from './connect-engine.ts';
import { findHelm } from './set-up.ts';
import { createHostAccess, usesOnlyHosts } from './hosts.ts';
import { countNotices } from './metrics.ts';
import { openStore } from './open-store.ts';
import { createProviderLookup, createProviders, etcdImageTag } from './providers.ts';
import { keepPoolsStarted, startPool } from './pools.ts';
import { composeWatch } from './watch.ts';
import { createEndpointActivities } from '../activities/hosts/endpoint-activities.ts';
import { createSettingsActivities } from '../activities/kubeadm/settings-activities.ts';
import { createDrillActivities } from '../activities/backup-server/drill-activities.ts';
import { createDrillRecords } from '../activities/store/drill-records.ts';
import { createLookActivities } from '../activities/backup-server/look-activities.ts';
import { createRehearsalActivities } from '../activities/backup-server/rehearsal-activities.ts';
import { createRiskActivities } from '../activities/watch/risk-activities.ts';
import { createUptimeActivities } from '../activities/watch/uptime-activities.ts';
import { trackUptime } from '../activities/watch/uptime.ts';
import { IDENTITY_KEY } from '../activities/store/store-identity.ts';
import { composeMirrors, connectMirrors } from './mirrors.ts';
import { createMirrorActivities } from '../activities/mirror/mirror-activities.ts';
import { composeKeeper } from './continuation.ts';
import type { ClusterRecord } from '../activities/store/cluster-record.ts';

const workerVersion: string = packageJson.version;

/** Creates all activities with their real dependencies. This is the only place that chooses the implementations. */
export async function composeActivities(
  { config, client }: { readonly config: WorkerConfig; readonly client: Client },
  reachMirrors = connectMirrors,
) {
  const now = Date.now;
  const store = await openStore(config.store);
  const box = await unlockStore(store, config.storeKey);
  const records = createClusterRecords(store);
  const secrets = createClusterSecrets({ store, box });
  const credentials = createCredentials({ secrets, now });
  // Records the Docker engine's address at connection time, because the user may switch to another Docker context later.
  const [docker, engine] = [connectEngine(), describeEndpoint(dockerEndpoint())];
  const direct = createHostAccess({ store, box, docker, onPoolSaved: (pool) => startPool(client.workflow, pool) });
  const backups = await composeBackups(config.backups, client, store, box);
  const fence = createFence({ ...direct, ...backups, store, records, secrets, now });
  const hosts = { ...direct, runner: fenceHosts(fence, direct) };
  const [findProvider, apiProxy] = [createProviderLookup(records), createApiProxy(hosts.inventory)];
  // Every call of a provider and every API client passes here, so none reaches a cluster that another installation has taken over.
  const ofCluster = (uid: string) => fence.assertOwn(uid).then(() => findProvider(uid));
  const apiClients = createApiClients({
    credentials,
    now,
    proxyFor: async (access) => ((await ofCluster(access.clusterUid)) === 'ssh' ? apiProxy.urlFor(access) : undefined),
  });
  const providers = createProviders({ config, docker, store, records, secrets, apiClients, hosts });
  const provider = fenceDeletion(fence, hosts.inventory, byProvider(providers, { ofCluster, ofSpec: providerOf }));
  const forgetNode = createForgetNode({ records, maintenance: provider.maintenance });
  const clusters = createClusterLookup(client.workflow, { workflowId: clusterWorkflowId, query: clusterQuery.name });
  const connectMirror = reachMirrors(apiClients);
  const mirrors = composeMirrors({
    client,
    start: clusterStart,
    host: config.host,
    store,
    connect: connectMirror,
    findCluster: clusters.find,
  });
  const services: Services = {
    ...provider,
    ...backups,
    destination: fenceBackups(fence, backups.destination),
    patchSchedules: createPatchSchedules({ client, start: patchStart }),
    provider,
    installation: store.id,
    host: config.host,
    // Looks for a take-over first, because pools delete a cluster's machines as soon as it has a tombstone.
    records: { ...records, markDeleted: (uid, ...rest) => fence.refresh(uid).then(() => records.markDeleted(uid, ...rest)) },
    secrets,
    credentials,
    drills: createDrillRecords(store),
    kubeconfigs: createIssuedKubeconfigs(store),
    box,
    clusters,
    withHelm: createHelmRunner(findHelm),
    isManaged: (cluster) => isRunning(client.workflow, clusterWorkflowId(cluster)),
    now,
  };

  const marks = createClusterMarks(services);
  const keeper = composeKeeper(services, { client, store, marks });
  /** True if this installation must leave a cluster alone, because it is another's or has moved on from its stored state. */
  const isHeld = async (uid: string) => (await fence.isTaken(uid)) || (await records.load(uid))?.work?.movedOn !== undefined;
  const recorded = async (record: ClusterRecord): Promise<void> => {
    keeper.recorded(record);
    if (record.work?.movedOn === undefined) await mirrors.recorded(record);
  };
  const ofPlans = createPlanActivities(services);
  const uptime = trackUptime({ now, ping: () => Promise.all([client.workflowService.getSystemInfo({}), store.get(IDENTITY_KEY)]) });
  const serving = { ...services, toolsOf: serverTools };
  const ofInventory = createInventoryActivities({ ...hosts, forgetNode, box, now });
  const { planClusterRelease, ...ofRelease } = createClusterReleaseActivities({ ...services, ...hosts });
  const local = {
    ...createRecordActivities({ ...services, recorded, continueCluster: keeper.continueCluster }, createStepLookup(client.workflow)),
    ...createRecoveryRequestActivities(services),
    ...createSurveyActivities(services),
    ...createRecoverOntoActivities({
      ...services,
      inventory: hosts.inventory,
      seeds: createClusterSeeds(store),
      isUnderWay: ({ workflowId, runId }) => isRunning(client.workflow, workflowId, runId),
    }),
    ...createSeedActivities({ ...services, ...hosts, store, fence }),
    ...createBackupRequestActivities(services, serverTools),
    ...createLookActivities({
      ...serving,
      apiClients,
      sendPage: (workflowId, ...page) => client.workflow.getHandle(workflowId).signal(pageSignal, ...page),
    }),
    ...createRiskActivities(serving),
    ...createUptimeActivities({ uptime, now }),
    ...createBackupScheduleActivities(services),
    ...createPatchScheduleActivities(services),
    ...createRequestActivities({
      ...services,
      continueCluster: keeper.continueCluster,
      findMoved: (hostKey, before) => hosts.inventory.findMoved(hostKey, before),
      findJumpHost: (target) => findJumpAccess(hosts.inventory, target),
      describe: async () => {
        const described = await describeEngine(docker);
        const isSpared = described.dockerVersion === undefined && (await usesOnlyHosts(hosts.inventory, store));
        return { ...described, ...(isSpared && { needsNoDocker: true }), dockerEndpoint: engine, workerVersion };
      },
    }),
    ...createObserveActivities(services),
    ...createHistoryActivities(services),
    ...createSupportActivities({
      ...services,
      tables: createClusterTables(apiClients),
      histories: createWorkflowHistories({ client: client.workflow, clusterWorkflowId, clusterQuery: clusterQuery.name }),
      observe: (asked): Promise<ClusterObservation> => routed.observeCluster(asked),
    }),
    ...ofPlans,
    // A cluster that did not answer when the worker started is compared with the store before the planner acts on its first answer.
    observePlanFacts: async (request: Parameters<typeof ofPlans.observePlanFacts>[0]) =>
      (await Promise.all([ofPlans.observePlanFacts(request), keeper.compare(request.cluster.uid)]))[0],
    ...createPreviewActivities({ ...services, apiClients }),
    ...createNoticeActivities({
      ...defined({ webhook: config.webhook, webUi: config.webUi }),
      namespace: client.options.namespace,
      count: countNotices(),
    }),
    ...createAdoptActivities({ ...services, ...hosts }, marks),
    planClusterRelease,
    ...ofInventory,
    runReinstall: (request: { readonly name: string }) =>
      assertOwnHost(fence, hosts.inventory, request.name).then(() => ofInventory.runReinstall(request)),
    ...createAdoptKubeadmActivities({
      ...services,
      ...hosts,
      addresses: providers.ssh.addresses,
      isServing: isServingOnHosts(hosts.inventory),
    }),
    ...createProvisionerActivities({ ...hosts, store, records, isTaken: isHeld, now }),
    ...createCommandActivities({ client: client.workflow, start: clusterStart }),
    ...createContinuationActivities(services, keeper),
  };
  // Workers on several hosts can share the store only if it is PostgreSQL.
  const isShared = config.store.kind !== 'directory';
  const runOn = createRunOnHost(client, {
    workflowType: workflowTypes.runOnHost,
    taskQueue: controlTaskQueue,
    hostQueue: hostTaskQueue,
    unlisted: startUnlisted,
  });
  const routed = routeToHosts(local, {
    ...services,
    listHosts: async () => (isShared ? listProviderHosts(store) : [config.host]),
    countClusters: (name) => countSubnets(store, name),
    runOn,
  });
  const ledger = createLedger(store);
  const autoscaler = composeAutoscaler({
    client,
    host: config.host,
    connect: async (access) => (await apiClients(access)).config,
    findCluster: clusters.find,
    records,
    listHosts: () => hosts.inventory.list(),
    listPools: () => hosts.inventory.pools.list(),
    ledger,
    uptime,
    now,
  });
  const host = {
    // This host's task queue also runs the activities that workers on other hosts forward to it.
    ...Object.fromEntries(Object.entries(local).filter(([name]) => name in routed)),
    ...createJoinActivities(services.destination),
    ...createAutoscalerActivities(autoscaler, ledger),
    ...createNetworkActivities(services),
    ...createInfrastructureActivities(services),
    ...createFlannelActivities({
      ...services,
      namesNodeAddress: async (cluster) => (await hosts.inventory.listOf(cluster)).some((entry) => entry.host.nodeAddress !== undefined),
    }),
    ...createSoftwareActivities(services),
    ...createBootstrapActivities({ ...services, etcdImageTag }),
    ...createDetectorActivities(services),
    ...createEgressActivities(services),
    ...createLoginActivities(services),
    ...createMirrorActivities(connectMirror),
    ...createSettingsActivities(services),
    ...createEndpointActivities(services),
    ...createEtcdActivities(services),
    ...createUpgradeActivities({ ...services, etcdImageTag }),
    ...createPatchActivities(services),
    ...createCertificateActivities(services),
    ...createDefragmentActivities(services),
    ...createRemediationActivities({ ...services, ...hosts }),
    ...createRemovalActivities(services),
    ...ofRelease,
    ...createKubernetesActivities(services),
    ...createHelmActivities({ ...services, apiClients }),
    ...createSecretsKeyActivities(services),
    ...createRecoveryActivities(services),
    ...createReuseActivities(services),
    ...createWebhookActivities(services),
    ...createDrillActivities(serving),
    ...createRehearsalActivities(serving),
    ...createBackupActivities({ ...services, ...hosts }, workerVersion),
  };
  const prober = createProber({ ...hosts, records, now });
  const watch = composeWatch({
    prober,
    client,
    host: config.host,
    met: (record) => [autoscaler, mirrors].forEach(({ meet }) => meet(record)),
    findCluster: clusters.find,
    records: { load: async (uid) => ((await keeper.compare(uid).then(() => isHeld(uid))) ? undefined : records.load(uid)) },
    look: createControlPlaneLook({ ...services, measure: createMeasureControlPlane(services) }),
  });
  const { logger } = Runtime.instance();
  const warn = logger.warn.bind(logger);
  return {
    control: {
      ...local,
      ...routed,
      ...createFleetActivities({ ...services, store, routed, uptime, findResting: (name) => findResting(client, name) }),
    },
    host,
    keeper,
    /** Health checks of this host's control planes. */
    watch,
    /** The providers' event sources, which report immediately when a machine of a cluster has stopped. */
    ends: Object.values(providers).flatMap(({ machines }) => machines.ends ?? []),
    /** Runs until aborted: cleans up SSH hosts that are reachable again, and starts the pools' workflows. */
    maintainHosts: async (signal: AbortSignal) => {
      await Promise.all([
        maintainHosts({
          ...hosts,
          forgetNode,
          signal,
          warn,
          mayClean: async () => (await records.list()).every(({ work }) => !work?.movedOn),
        }),
        keepPoolsStarted({
          client: client.workflow,
          pools: hosts.inventory.pools,
          signal,
          failed: (error) => warn('the workflows of pools could not be started', { reason: String(error) }),
        }),
      ]);
    },
    takeAlerts: composeAlerts({ client, records }),
    store,
    /** Provider hosts of the store's clusters. */
    clusterHosts: await listClaimedHosts(store),
    /** True if several provider hosts can share the store (PostgreSQL), and at least one is recorded in it. */
    admitsHosts: isShared && (await listProviderHosts(store)).length > 0,
    /** Records this provider host in a shared store. @throws ForeignHostError */
    join: async () => {
      if (!isShared) return;
      await joinInstallation({
        store,
        host: config.host,
        engine: await identifyEngine(docker),
        replacedEngine: config.replacedEngine,
        destination: services.destination,
        runOn,
        isPolled: (name) => isPolled(client, hostTaskQueue(name)),
        warn,
      });
    },
    close: async () => {
      prober.close();
      uptime.close();
      mirrors.close();
      await autoscaler.close();
      await provider.close();
      await hosts.runner.close();
      apiProxy.close();
      await hosts.inventory.jumpHosts.close();
      await store.close();
    },
  };
}

async function findResting(client: Client, name: string): Promise<RestingCluster | undefined> {
  const found = await ifFound(client.workflow.getHandle(clusterWorkflowId(name)).describe());
  const summary = found?.status.name === 'RUNNING' ? readClusterSummary(found.memo) : undefined;
  return summary && { summary, isHealthy: found?.typedSearchAttributes.get(clusterHealthyKey) === true };
}

const clusterStart: ClusterStart = {
  workflowType: workflowTypes.cluster,
  taskQueue: controlTaskQueue,
  workflowId: clusterWorkflowId,
  searchAttributes: (cluster) => [{ key: clusterNameKey, value: cluster }],
};

const patchStart: ScheduleStart = {
  workflowType: workflowTypes.scheduledPatch,
  taskQueue: controlTaskQueue,
  scheduleId: (cluster) => `${clusterWorkflowId(cluster)}/patch-schedule`,
  workflowId: (cluster) => `${clusterWorkflowId(cluster)}/patch/scheduled`,
  searchAttributes: (cluster) => [{ key: clusterNameKey, value: cluster }],
};

/** Timeout for signalling alerts to a cluster's workflow. Short, because Alertmanager waits for the answer and retries on failure. */
const tellWithinMs = 5_000;

/** Creates the function that signals alerts to the clusters' workflows. */
function composeAlerts({ client, records }: { readonly client: Client; readonly records: ClusterRecords }): AlertTaker {
  return createAlertTaker({
    records,
    tell: async (cluster, report) => {
      const handle = client.workflow.getHandle(clusterWorkflowId(cluster));
      const told = client.withDeadline(Date.now() + tellWithinMs, () => handle.signal(alertsSignal, report));
      return (await ifFound(told.then(() => 'told' as const))) ?? 'absent';
    },
    log: (message, facts) => Runtime.instance().logger.info(message, facts),
  });
}

type AutoscalerDependencies = Omit<Parameters<typeof createAutoscaler>[0], 'carryOut' | 'warn'> & {
  readonly client: Client;
  readonly host: string;
};

/** Creates the autoscaler for this provider host's clusters. It starts a workflow to carry out each decision. */
function composeAutoscaler({ client, ...deps }: AutoscalerDependencies): Autoscaler {
  return createAutoscaler({
    ...deps,
    async carryOut(cluster, decided) {
      const input: AutoscaleInput = { cluster, host: deps.host, decision: decided.id, decided };
      await client.workflow.start(workflowTypes.autoscale, {
        workflowId: `${clusterWorkflowId(cluster.name)}/autoscaler`,
        taskQueue: hostTaskQueue(deps.host),
        args: [input],
        // Only one autoscaler workflow runs per cluster at a time, because each decision depends on the result of the previous one.
        workflowIdConflictPolicy: 'USE_EXISTING',
        typedSearchAttributes: [{ key: clusterNameKey, value: cluster.name }],
        staticSummary: `decision ${decided.id}`,
      });
    },
    warn: (message, facts) => Runtime.instance().logger.warn(message, facts),
  });
}
